package upload

import "regexp"

// HeadBytes is how much of each file is sent first, so that SQL Server can read its header before the rest is sent.
const HeadBytes = 1 << 20

// File is one file of an upload.
type File struct {
	// Name is the name on the user's machine. It is for messages, and never part of a path on the server.
	Name  string `json:"name"`
	Bytes int64  `json:"bytes"`
}

var idPattern = regexp.MustCompile(`^[0-9a-f]{32}$`)

// ValidID reports whether text has the form of an upload's ID. An ID is derived from the files, so only
// their holder knows it.
func ValidID(text string) bool { return idPattern.MatchString(text) }
