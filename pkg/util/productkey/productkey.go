// Package productkey recognizes product keys of SQL Server, and removes them from text.
package productkey

import (
	"bufio"
	"errors"
	"io"
	"regexp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// Form describes a product key, for messages.
const Form = "five groups of five letters or digits, joined by hyphens"

var keyPattern = regexp.MustCompile(`[A-Za-z0-9]{5}(?:-[A-Za-z0-9]{5}){4}`)

// Parse returns the key in the value of a Secret, or "" if the value is not a product key.
func Parse(value []byte) string {
	key, _ := Read(value)

	return key
}

// Read returns the product key in the value of a Secret, without blanks or quotes around it. The error never quotes the
// value, and is worded to follow the name of the Secret's key.
func Read(value []byte) (string, error) {
	key, err := textfile.SecretToken(value)
	if err != nil {
		return "", err
	}

	if key == "" || keyPattern.FindString(key) != key {
		return "", errors.New("is not a product key, which has " + Form)
	}

	return key, nil
}

// Redact replaces everything that has the form of a product key.
func Redact(text string) string { return keyPattern.ReplaceAllString(text, "[redacted]") }

// Copy copies source to destination line by line, and redacts product keys. It keeps reading after a write error, so
// that the process that writes to source never blocks.
func Copy(destination io.Writer, source io.Reader) {
	const longestLine = 1 << 20

	lines := bufio.NewReaderSize(source, longestLine)
	for {
		line, err := lines.ReadSlice('\n')
		_, _ = io.WriteString(destination, Redact(string(line)))

		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return
		}
	}
}
