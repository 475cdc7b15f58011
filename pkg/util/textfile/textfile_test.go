package textfile

import (
	"errors"
	"strings"
	"testing"
)

// utf16 writes ASCII text as an editor does that saves as UTF-16, without a mark.
func utf16(text string, bigEndian bool) string {
	var b strings.Builder
	for _, c := range []byte(text) {
		if bigEndian {
			b.Write([]byte{0, c})
		} else {
			b.Write([]byte{c, 0})
		}
	}

	return b.String()
}

func TestDecode_ReadsWhatEditorsSave(t *testing.T) {
	t.Parallel()

	for name, tc := range map[string]struct{ bytes, encoding, want string }{
		"UTF-8":             {bytes: "Zürich\n", encoding: "", want: "Zürich\n"},
		"UTF-8 with a mark": {bytes: "\xef\xbb\xbfZürich\n", encoding: "", want: "Zürich\n"},
		"UTF-16, little endian, with a mark": {
			bytes:    "\xff\xfe" + utf16("GO\r\n", false) + "\xfc\x00",
			encoding: "",
			want:     "GO\r\nü",
		},
		"UTF-16, big endian, with a mark": {
			bytes:    "\xfe\xff" + utf16("GO\r\n", true) + "\x00\xfc",
			encoding: "",
			want:     "GO\r\nü",
		},
		"UTF-16 with a pair of surrogates":   {bytes: "\xff\xfe\x3d\xd8\x00\xde", encoding: "", want: "😀"},
		"UTF-16 without a mark, named":       {bytes: utf16("GO\n", false), encoding: "utf-16le", want: "GO\n"},
		"an encoding of Windows, named":      {bytes: "Z\xfcrich \x80", encoding: "windows-1252", want: "Zürich €"},
		"the same by its other name":         {bytes: "Z\xfcrich", encoding: "CP1252", want: "Zürich"},
		"an encoding of the Windows console": {bytes: "Z\x81rich", encoding: "cp850", want: "Zürich"},
		"a code page by its number":          {bytes: "Z\x81rich", encoding: "850", want: "Zürich"},
		"the code page of UTF-8":             {bytes: "Zürich", encoding: "65001", want: "Zürich"},
		"a Japanese code page":               {bytes: "\x93\xfa\x96\x7b", encoding: "cp932", want: "日本"},
		"lines across buffers": {
			bytes:    "\xff\xfe" + utf16(strings.Repeat("a", 40000)+"\n\nb", false),
			encoding: "",
			want:     strings.Repeat("a", 40000) + "\n\nb",
		},
		"a Japanese one":                    {bytes: "\x93\xfa\x96\x7b", encoding: "shift_jis", want: "日本"},
		"a mark says more than a name":      {bytes: "\xef\xbb\xbfZürich", encoding: "windows-1252", want: "Zürich"},
		"a replacement character in a text": {bytes: "a\ufffd", encoding: "", want: "a\ufffd"},
		"the same in UTF-16":                {bytes: "\xff\xfe\xfd\xff", encoding: "", want: "\ufffd"},
		"lines that end as on old Macs":     {bytes: "SELECT 1\rGO\r", encoding: "", want: "SELECT 1\nGO\n"},
		"line ends of Windows stay":         {bytes: "a\r\nb\rc", encoding: "", want: "a\r\nb\rc"},
		"nothing":                           {bytes: "", encoding: "", want: ""},
	} {
		got, err := Decode("a.sql", []byte(tc.bytes), tc.encoding)
		if err != nil || got != tc.want {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

func TestDecode_NamesTheLineThatItCannotRead(t *testing.T) {
	t.Parallel()

	for name, tc := range map[string]struct{ bytes, encoding, want, guess string }{
		"not UTF-8": {
			bytes:    "SELECT 1\r\nGO\r\nSELECT 'Z\xfcrich'",
			encoding: "",
			want:     "cannot read a.sql: line 3 is not UTF-8",
			guess:    "windows-1252",
		},
		"not UTF-8 behind a mark": {
			bytes:    "\xef\xbb\xbfSELECT 1\nSELECT '\xfc'",
			encoding: "",
			want:     "cannot read a.sql: line 2 is not UTF-8",
			guess:    "windows-1252",
		},
		"UTF-16 without a mark": {
			bytes:    utf16("GO\n", false),
			encoding: "",
			want:     "cannot read a.sql: line 1 contains a zero byte, which is not text in UTF-8",
			guess:    "utf-16le",
		},
		"the same, big endian": {
			bytes:    utf16("GO\n", true),
			encoding: "",
			want:     "cannot read a.sql: line 1 contains a zero byte, which is not text in UTF-8",
			guess:    "utf-16be",
		},
		"UTF-16 that was cut off": {
			bytes:    "\xff\xfe" + utf16("GO\n", false) + "G",
			encoding: "",
			want:     "cannot read a.sql: line 2 is not UTF-16LE",
			guess:    "",
		},
		"half a pair of surrogates": {
			bytes:    "\xff\xfe\x3d\xd8\x41\x00",
			encoding: "",
			want:     "cannot read a.sql: line 1 is not UTF-16LE",
			guess:    "",
		},
		"a byte that the encoding lacks": {
			bytes:    "a\nb\x81",
			encoding: "windows-1253",
			want:     "cannot read a.sql: line 2 is not windows-1253",
			guess:    "",
		},
		"the wrong name for UTF-16": {
			bytes:    utf16("GO\n", false),
			encoding: "windows-1252",
			want:     "cannot read a.sql: line 1 contains a zero byte, which is not text in windows-1252",
			guess:    "utf-16le",
		},
	} {
		got, err := Decode("a.sql", []byte(tc.bytes), tc.encoding)
		var e *Error
		if !errors.As(err, &e) {
			t.Fatalf("%s: the error is %v, want an *Error", name, err)
		}

		if e.Error() != tc.want {
			t.Errorf("%s: the error is %q, want %q", name, e.Error(), tc.want)
		}

		if e.Guess != tc.guess {
			t.Errorf("%s: the guess is %q, want %q", name, e.Guess, tc.guess)
		}

		if got != "" {
			t.Errorf("%s: the text is %q, want none", name, got)
		}
	}
}

func TestDecode_RefusesAnEncodingThatItDoesNotKnow(t *testing.T) {
	t.Parallel()

	for _, name := range []string{"klingon", "replacement"} {
		if err := CheckEncoding(name); err == nil || !strings.Contains(err.Error(), `unknown encoding "`+name+`"`) {
			t.Errorf("%s: %v", name, err)
		}
	}

	if err := CheckEncoding("latin1"); err != nil {
		t.Error(err)
	}
}
