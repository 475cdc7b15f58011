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
	ErrSecretBinary       = errors.New("is binary, as DER and PKCS #12 are: convert it to PEM with openssl")
)

// SecretText decodes a key or certificate that only this program reads, from a file or a Secret. The text is UTF-8,
// with or without a byte order mark, or UTF-16 with one.
func SecretText(content []byte) (string, error) {
	text, err := Decode("", content, "")

	switch {
	case err == nil && !strings.ContainsRune(text, 0):
		return text, nil
	case bytes.ContainsRune(content, 0) && !HasUTF16Mark(content):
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

// SecretToken decodes a key that never has blanks or quotes at its ends, as [SecretText] does, and drops those.
func SecretToken(content []byte) (string, error) {
	token, err := SecretText(content)
	if err != nil {
		return "", err
	}

	for quoted := true; quoted; {
		token, quoted = removeQuotes(strings.TrimFunc(token, isPadding))
	}

	return token, nil
}

func isPadding(r rune) bool { return unicode.IsSpace(r) || r == '\ufeff' || r == '\u200b' }

func removeQuotes(text string) (_ string, quoted bool) {
	for _, quotes := range [][2]string{{`"`, `"`}, {`'`, `'`}, {"“", "”"}, {"‘", "’"}, {"„", "“"}, {"«", "»"}} {
		rest, opened := strings.CutPrefix(text, quotes[0])
		inner, closed := strings.CutSuffix(rest, quotes[1])

		if opened && closed {
			return inner, true
		}
	}

	return text, false
}

// SecretASCII returns the lines of a format that is ASCII and has its own check against damage, such as PEM or a
// recovery key. It drops all other characters and the blanks around each line. The encoding of comments therefore does
// not matter, and joined files can each have their own.
func SecretASCII(content []byte) string {
	text, err := SecretText(content)
	if err != nil {
		text = string(content)
	}

	lines := strings.Split(strings.Map(keepASCII, text), "\n")
	for i, line := range lines {
		lines[i] = strings.TrimSpace(line)
	}

	return strings.Join(lines, "\n")
}

func keepASCII(r rune) rune {
	if r == 0 || r > unicode.MaxASCII {
		return -1
	}

	return r
}

// SecretPEM returns certificates or keys in the form that encoding/pem needs. That package silently skips a block
// that does not begin its line, as after a byte order mark or in files that were joined without a line break.
func SecretPEM(content []byte) ([]byte, error) {
	const begin = "-----BEGIN "

	text := SecretASCII(content)
	if startsAsASN1(content) && !strings.Contains(text, begin) {
		return nil, ErrSecretBinary
	}

	return []byte(strings.ReplaceAll(text, "-----"+begin, "-----\n"+begin)), nil
}

// startsAsASN1 reports whether content begins with a SEQUENCE that is longer than 127 bytes.
func startsAsASN1(content []byte) bool {
	return len(content) > 1 && content[0] == 0x30 && content[1] >= 0x80
}

// SharedPassword returns a password that applications read too. It drops one line break at the end, such as echo
// leaves, and decodes nothing: every release must find the same password in the same Secret.
func SharedPassword(content []byte) string {
	return strings.TrimSuffix(strings.TrimSuffix(string(content), "\n"), "\r")
}

// HasUTF16Mark reports whether content begins with a byte order mark of UTF-16.
func HasUTF16Mark(content []byte) bool {
	return bytes.HasPrefix(content, []byte{0xff, 0xfe}) || bytes.HasPrefix(content, []byte{0xfe, 0xff})
}
