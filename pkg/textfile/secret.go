package textfile

import (
	"bytes"
	"errors"
	"strings"
	"unicode"
)

// These errors say why bytes are no secret. They never quote the content, and complete a sentence that begins with
// the name of the file or of the Secret's key.
var (
	ErrSecretEmpty        = errors.New("is empty")
	ErrSecretUnmarked     = errors.New("has zero bytes, as UTF-16 without a byte order mark does: save it as UTF-8")
	ErrSecretEncoding     = errors.New("is neither UTF-8 nor UTF-16 with a byte order mark: save it as UTF-8")
	ErrSecretLines        = errors.New("has more than one line")
	ErrSecretControlCodes = errors.New("has a control character, such as a tab")
)

// SecretText decodes a key or certificate that only this program reads, from a file or a Secret. The text is UTF-8,
// with or without a byte order mark, or UTF-16 with one.
func SecretText(content []byte) (string, error) {
	text, err := Decode("", content, "")

	switch {
	case err == nil && !strings.ContainsRune(text, 0):
		return text, nil
	case bytes.ContainsRune(content, 0) && !hasUTF16Mark(content):
		return "", ErrSecretUnmarked
	default:
		return "", ErrSecretEncoding
	}
}

// SecretLine decodes a password or key of one line as [SecretText] does, and drops the line breaks at its end.
// Blanks and quotes stay, because they can be part of a password.
func SecretLine(content []byte) (string, error) {
	text, err := SecretText(content)
	if err != nil {
		return "", err
	}

	line := strings.TrimRight(text, "\r\n")

	switch {
	case line == "":
		return "", ErrSecretEmpty
	case strings.ContainsAny(line, "\r\n"):
		return "", ErrSecretLines
	case strings.ContainsFunc(line, unicode.IsControl):
		return "", ErrSecretControlCodes
	}

	return line, nil
}

func hasUTF16Mark(content []byte) bool {
	return bytes.HasPrefix(content, []byte{0xff, 0xfe}) || bytes.HasPrefix(content, []byte{0xfe, 0xff})
}
