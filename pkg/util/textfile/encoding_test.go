package textfile

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

var namedEncodings = []struct {
	name     string
	encoding encoding.Encoding
}{
	{name: "utf-8", encoding: unicode.UTF8},
	{name: "windows-1252", encoding: charmap.Windows1252},
	{name: "850", encoding: charmap.CodePage850},
	{name: "utf-16le", encoding: unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)},
	{name: "1201", encoding: unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)},
	{name: "932", encoding: japanese.ShiftJIS},
	{name: "gb18030", encoding: simplifiedchinese.GB18030},
}

func FuzzDecode_WithAnEncoding_GivesTheWholeTextOrRefuses(f *testing.F) {
	for choice := range uint8(len(namedEncodings)) {
		f.Add([]byte("SELECT 'M\xfcller'\r\nGO"), choice)
		f.Add([]byte("a\x00\n\x00\x00\xd8b\x00"), choice)
		f.Add([]byte("\x93\xfa\x96\x7b\n\x81"), choice)
		f.Add([]byte("ab\rcd"), choice)
		f.Add([]byte("Müller\n"), choice)
		f.Add([]byte("Müller\nM\xfcller"), choice)
	}

	f.Fuzz(func(t *testing.T, file []byte, choice uint8) {
		for _, mark := range byteOrderMarks {
			if bytes.HasPrefix(file, []byte(mark.bytes)) {
				return // the mark decides, not the name
			}
		}

		named := namedEncodings[int(choice)%len(namedEncodings)]

		want, err := named.encoding.NewDecoder().String(string(file))
		if err != nil {
			t.Fatal(err)
		}

		// A replacement character is text only if the file has it, which writing the text again shows.
		again, _ := named.encoding.NewEncoder().String(want)
		replaced := strings.ContainsRune(want, utf8.RuneError) && again != string(file)
		isText := !replaced && !strings.Contains(want, "\x00")

		if !strings.Contains(want, "\n") {
			want = strings.ReplaceAll(want, "\r", "\n")
		}

		got, err := Decode("a.sql", file, named.name)

		isUTF8Text := utf8.Valid(file) && !bytes.Contains(file, []byte{0})
		isAmbiguous := named.encoding != unicode.UTF8 && isUTF8Text && utf8.RuneCount(file) < len(file)
		if errors.Is(err, ErrAmbiguous) != isAmbiguous {
			t.Fatalf("%q in %s: is ambiguous: %t, and the error is %v", file, named.name, isAmbiguous, err)
		}

		if !isAmbiguous && (err == nil) != isText {
			t.Fatalf("%q in %s: is text: %t, and the error is %v", file, named.name, isText, err)
		}

		if err == nil && got != want {
			t.Errorf("%q in %s is %q, want %q", file, named.name, got, want)
		}
	})
}
