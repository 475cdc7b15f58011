package events

import "strings"

// Shorten truncates a text so that it fits into the note of an event, which the API server limits to 1024 bytes.
func Shorten(s string) string {
	const most = 1000
	if len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most], "") + " …"
}
