//go:build !linux

package stores

import "os/exec"

func dieWithParent(*exec.Cmd) {}
