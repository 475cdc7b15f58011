package archive

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math/bits"
)

// A JSON document ends with the member checksum, which covers all bytes before it. A flipped bit often leaves valid
// JSON, and nothing else would show it. Releases up to 0.7.0 write no checksum, and ignore it.
const (
	checksumStart  = `,"checksum":"`
	checksumEnd    = "\"}\n"
	checksumDigits = 8
)

var errWrongChecksum = errors.New("its content does not match its checksum")

// encodeJSON returns the content of a document, and the content that earlier releases would give it.
func encodeJSON[T any](document T) (content, withoutChecksum []byte, err error) {
	object, err := json.Marshal(document)
	if err != nil {
		return nil, nil, err
	}

	members := string(object[:len(object)-len("}")])

	return fmt.Append(nil, members, checksumStart, shortHash(members, checksumDigits), checksumEnd),
		append(object, '\n'), nil
}

// cutChecksum splits the content of a document. One that a tool has reformatted counts as having no checksum.
func cutChecksum(content []byte) (members []byte, checksum string, found bool) {
	rest, hasEnd := bytes.CutSuffix(content, []byte(checksumEnd))
	if !hasEnd || len(rest) < checksumDigits {
		return nil, "", false
	}

	digitsStart := len(rest) - checksumDigits
	members, found = bytes.CutSuffix(rest[:digitsStart], []byte(checksumStart))

	return members, string(rest[digitsStart:]), found
}

func hasWrongChecksum(content []byte) bool {
	members, checksum, found := cutChecksum(content)
	return found && checksum != shortHash(string(members), checksumDigits)
}

// DifferInOneBit reports whether a flipped bit would turn one text into the other. That is the only sign of damage in a
// document without a checksum.
func DifferInOneBit(a, b string) bool {
	if len(a) != len(b) {
		return false
	}

	count := 0
	for i := range len(a) {
		count += bits.OnesCount8(a[i] ^ b[i])
	}

	return count == 1
}
