package events

import "strings"

// Shorten keeps a note below the API server's limit of 1024 bytes.
func Shorten(s string) string {
	const most = 1000
	if len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most], "") + " …"
}
