// Package textfile reads text files as people and editors save them: UTF-8 or UTF-16 by
// their mark, other encodings by name. Text that cannot be read whole is refused.
package textfile

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
)

// Error says which line is not text in the encoding that was expected.
type Error struct {
	Name     string
	Line     int
	Encoding string
	// Guess is an encoding that the file may have; "" when nothing suggests one.
	Guess       string
	hasZeroByte bool
}

func (e *Error) Error() string {
	if e.hasZeroByte {
		return fmt.Sprintf("cannot read %s: line %d contains a zero byte, which is not text in %s",
			e.Name, e.Line, e.Encoding)
	}

	return fmt.Sprintf("cannot read %s: line %d is not %s", e.Name, e.Line, e.Encoding)
}

// byteOrderMarks are what editors put in front of a file to name its encoding.
var byteOrderMarks = []struct{ bytes, encoding string }{
	{bytes: "\xef\xbb\xbf", encoding: utf8Name},
	{bytes: "\xff\xfe", encoding: "UTF-16LE"},
	{bytes: "\xfe\xff", encoding: "UTF-16BE"},
}

const utf8Name = "UTF-8"

// Decode returns the content of a file as UTF-8 text. A byte order mark decides the encoding, and is dropped. Without
// one, the encoding is encodingName, or UTF-8 if that is "".
//
// If the content is not text in that encoding, the error is an [*Error] that names fileName and the line.
func Decode(fileName string, content []byte, encodingName string) (string, error) {
	if err := CheckUnambiguous(fileName, bytes.NewReader(content), encodingName); err != nil {
		return "", err
	}

	var text strings.Builder
	for line, err := range Lines(fileName, bytes.NewReader(content), encodingName) {
		if err != nil {
			return "", err
		}

		text.WriteString(line)
	}

	return text.String(), nil
}

// CheckEncoding returns an error unless [Decode] can read the encoding with this name.
func CheckEncoding(name string) error {
	_, err := findEncoding(name)
	return err
}

// codePages has the code pages of Windows whose encodings are not known as cpNUMBER.
var codePages = map[string]string{
	"65001": utf8Name,
	"1200":  "utf-16le",
	"1201":  "utf-16be",
	"874":   "windows-874",
	"932":   "shift_jis",
	"936":   "gbk",
	"949":   "euc-kr",
	"950":   "big5",
	"858":   "IBM00858",
	"28591": "iso-8859-1",
	"28592": "iso-8859-2",
	"28605": "iso-8859-15",
	"54936": "gb18030",
}

// findEncoding returns the encoding with a name. It knows the names that browsers use, such as windows-1252, latin1 and
// gbk; those of IANA, which add the code pages of the Windows console, such as cp850; and the numbers of code pages.
func findEncoding(given string) (encoding.Encoding, error) {
	name := given
	// Translate a code page, written as 65001 or cp65001, into a name.
	if number := strings.TrimPrefix(strings.ToLower(name), "cp"); strings.Trim(number, "0123456789") == "" {
		name = cmp.Or(codePages[number], "cp"+number)
	}

	enc, err := htmlindex.Get(name)
	if err != nil {
		enc, err = ianaindex.IANA.Encoding(name)
	}

	if err != nil || enc == nil || enc == encoding.Replacement {
		return nil, fmt.Errorf("unknown encoding %q", given)
	}

	return enc, nil
}
