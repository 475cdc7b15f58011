package textfile

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
)

// ErrAmbiguous means that a file gives one text as UTF-8, and another in the encoding that was named.
var ErrAmbiguous = errors.New("it is also valid UTF-8, which gives other characters")

// AmbiguousHint says what to do about [ErrAmbiguous].
const AmbiguousHint = "save it as UTF-8 with a byte order mark, or run it in a command without --encoding if it is UTF-8"

// CheckUnambiguous returns [ErrAmbiguous] if encodingName is not UTF-8, but the whole file is UTF-8 and not plain
// ASCII. One name applies to all files of a command, and would garble those that are UTF-8.
//
// [Decode] includes this check. [Lines] cannot, because only the end of the file decides it.
func CheckUnambiguous(fileName string, reader io.Reader, encodingName string) error {
	if encodingName == "" {
		return nil
	}

	if named, err := findEncoding(encodingName); err != nil || named == unicode.UTF8 {
		return err
	}

	text := bufio.NewReader(reader)
	isASCII := true

	for isFirst := true; ; isFirst = false {
		r, size, err := text.ReadRune()
		isNotUTF8 := r == 0 || (r == utf8.RuneError && size == 1)

		switch {
		case errors.Is(err, io.EOF) && isASCII:
			return nil
		case errors.Is(err, io.EOF):
			return fmt.Errorf("cannot read %s as %s: %w", fileName, encodingName, ErrAmbiguous)
		case err != nil:
			return fmt.Errorf("cannot read %s: %w", fileName, err)
		case isNotUTF8, isFirst && r == '\ufeff': // A byte order mark decides the encoding.
			return nil
		}

		isASCII = isASCII && size == 1
	}
}
