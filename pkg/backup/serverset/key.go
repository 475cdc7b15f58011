package serverset

import (
	"errors"
	"fmt"
	"iter"
	"strings"

	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

const (
	privatePrefix = "AGE-SECRET-KEY-"
	publicPrefix  = "age1"

	notAKey = "it is not a recovery key, which is one line that begins with AGE-SECRET-KEY-1"
)

// ParseKey parses the private recovery keys in the content of a file or Secret, one key on each line. It tolerates the
// comments, quotes and encodings that tools and editors add. Its errors never quote the content, which is secret.
func ParseKey(content string) (Key, error) {
	var key Key

	for number, line := range keyLines(content) {
		identities, err := age.ParseIdentities(strings.NewReader(line))

		switch {
		case err == nil:
			key = append(key, identities...)
		case strings.HasPrefix(line, publicPrefix):
			return nil, fmt.Errorf("line %d is only the public half of a recovery key; "+
				"the private half begins with AGE-SECRET-KEY-1", number)
		case strings.HasPrefix(line, privatePrefix):
			return nil, fmt.Errorf("it is not a recovery key: line %d is cut short or has a wrong character", number)
		default:
			return nil, fmt.Errorf("%s: line %d is neither that nor a comment with #", notAKey, number)
		}
	}

	if len(key) == 0 {
		return nil, errors.New(notAKey + ": it is empty, or has only comments")
	}

	return key, nil
}

// ParsePublicKey parses the public half of one recovery key. It ignores comments, blank lines and quotes.
func ParsePublicKey(content string) (string, error) {
	var lines []string
	for _, line := range keyLines(content) {
		lines = append(lines, line)
	}

	recipient, err := age.ParseX25519Recipient(strings.Join(lines, "\n"))
	if err != nil { // The parser's error can quote a private key.
		return "", errors.New("it is not the public half of a recovery key, which is one line that begins with age1")
	}

	return recipient.String(), nil
}

// keyLines yields the lines that are not empty, with their numbers, and without comments, blanks and quotes.
func keyLines(content string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for i, line := range strings.Split(textfile.SecretASCII([]byte(content)), "\n") {
			line, _, _ = strings.Cut(line, "#")
			line = strings.Trim(line, " \t\"'")

			if line != "" && !yield(i+1, line) {
				return
			}
		}
	}
}
