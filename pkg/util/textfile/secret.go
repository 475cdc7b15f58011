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
	const noFileName, defaultEncoding = "", ""

	text, err := Decode(noFileName, content, defaultEncoding)

	switch {
	case err == nil && !strings.ContainsRune(text, 0):
		return text, nil
	case bytes.ContainsRune(content, 0) && !HasUTF16Mark(content):
		return "", ErrSecretUnmarked
	default:
		return "", ErrSecretEncoding
	}
}

// SecretLine decodes a one-line password or key from UTF-8 or UTF-16, and drops the line breaks at its end. Blanks and
// quotes stay, because they can be part of a password.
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

// SecretToken decodes a token, such as a product key, from UTF-8 or UTF-16. It removes all blanks and pairs of quotes
// around the token, because they cannot be part of it.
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

// removeQuotes removes one pair of straight or typographic quotes around a text, and reports whether there was one.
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

// SecretASCII cleans up a text that should be pure ASCII, such as PEM or a recovery key. It drops all other characters,
// and the blanks around each line. So comments may have any encoding, even a different one in each of several joined
// files. Use it only for formats that detect damage themselves.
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

// keepASCII is a mapping for strings.Map that drops zero bytes and all characters outside ASCII.
func keepASCII(r rune) rune {
	if r == 0 || r > unicode.MaxASCII {
		return -1
	}

	return r
}

// SecretPEM cleans up PEM text so that each block begins its own line. encoding/pem silently skips any other block,
// such as one after a byte order mark, or in files that were joined without a line break. Binary content is an error.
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

// SharedPassword returns the password in a value of a Secret that applications read too. It only drops one line break
// at the end, such as echo leaves. It does no other cleanup, because every release must find the same password in the
// same Secret.
func SharedPassword(content []byte) string {
	return strings.TrimSuffix(strings.TrimSuffix(string(content), "\n"), "\r")
}

// HasUTF16Mark reports whether content begins with a byte order mark of UTF-16.
func HasUTF16Mark(content []byte) bool {
	return bytes.HasPrefix(content, []byte{0xff, 0xfe}) || bytes.HasPrefix(content, []byte{0xfe, 0xff})
}
