package archivetest

import "regexp"

var checksumMember = regexp.MustCompile(`,"checksum":"[0-9a-f]+"`)

// WithoutChecksum returns a JSON document of an archive as the releases up to 0.7.0 wrote it, so that a test can edit it.
func WithoutChecksum(content []byte) []byte { return checksumMember.ReplaceAll(content, nil) }
