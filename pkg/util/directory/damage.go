package directory

import (
	"bytes"
	"errors"
	"unicode/utf8"
)

// These errors continue a sentence about the keytab, and never quote it.
var (
	errDamaged = errors.New("is not a whole keytab file; " +
		"create the Secret with --from-file, from a file that klist -k can read")
	errSavedAsText = errors.New("was saved as text, as PowerShell's > and Out-File do, which destroys the keys; " +
		"create the Secret with --from-file from the file that ktpass or adutil wrote, and copy that only as binary")
	errBase64 = errors.New("is a keytab in base64; decode it, or put that text under data instead of stringData")
	errJoined = errors.New("has several keytabs one after the other, of which Kerberos reads only the first; " +
		"merge them with ktutil (rkt for each file, then wkt)")
)

// keytabMagic begins each keytab. keytabMagicInBase64 is the same in base64, with the first bits of an entry's size.
const (
	keytabMagic         = "\x05\x02"
	keytabMagicInBase64 = "BQI"
)

// textualDamage returns an error if a keytab, which is binary, was encoded in base64 or saved as text. The error tells
// the user how to repair it.
func textualDamage(file []byte) error {
	isUTF16 := bytes.HasPrefix(file, []byte("\xff\xfe")) || bytes.HasPrefix(file, []byte("\xfe\xff"))
	hasUTF8Mark := bytes.HasPrefix(file, []byte("\ufeff"))

	// Keys are random bytes, so a real keytab is not valid UTF-8.
	hasReplacedBytes := utf8.Valid(file) && bytes.Contains(file, []byte("\ufffd"))

	switch {
	case isBase64(file):
		return errBase64
	case isUTF16, hasUTF8Mark, hasReplacedBytes:
		return errSavedAsText
	}

	return nil
}

// isBase64 reports whether a file is a keytab that was encoded in base64. The text may be UTF-8 or UTF-16, and may
// begin with the "-----BEGIN" line that certutil adds.
func isBase64(file []byte) bool {
	// Without its invalid bytes and zero bytes, UTF-16 reads as ASCII.
	text := bytes.ReplaceAll(bytes.ToValidUTF8(file, nil), []byte{0}, nil)
	text = bytes.TrimLeft(text, "\ufeff \r\n")

	if bytes.HasPrefix(text, []byte("-----BEGIN ")) {
		_, text, _ = bytes.Cut(text, []byte("\n"))
	}

	return bytes.HasPrefix(text, []byte(keytabMagicInBase64))
}
