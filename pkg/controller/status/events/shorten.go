package events

import "github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"

// Shorten truncates a text so that it fits into the note of an event, which the API server limits to 1024 bytes.
func Shorten(s string) string { return humanize.Shorten(s, 1000) }
