package cmdline

import (
	"regexp"
	"strings"
)

var plain = regexp.MustCompile(`^[A-Za-z0-9_.:/@%+=-]+$`)

// Quote quotes an argument, if necessary, so that a POSIX shell passes it on unchanged.
func Quote(s string) string {
	if plain.MatchString(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
