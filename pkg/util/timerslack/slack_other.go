//go:build !linux

package timerslack

// Relax does nothing, because only Linux has a timer slack.
func Relax() error { return nil }
