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
		"UTF-8":                              {"Zürich\n", "", "Zürich\n"},
		"UTF-8 with a mark":                  {"\xef\xbb\xbfZürich\n", "", "Zürich\n"},
		"UTF-16, little endian, with a mark": {"\xff\xfe" + utf16("GO\r\n", false) + "\xfc\x00", "", "GO\r\nü"},
		"UTF-16, big endian, with a mark":    {"\xfe\xff" + utf16("GO\r\n", true) + "\x00\xfc", "", "GO\r\nü"},
		"UTF-16 with a pair of surrogates":   {"\xff\xfe\x3d\xd8\x00\xde", "", "😀"},
		"UTF-16 without a mark, named":       {utf16("GO\n", false), "utf-16le", "GO\n"},
		"an encoding of Windows, named":      {"Z\xfcrich \x80", "windows-1252", "Zürich €"},
		"the same by its other name":         {"Z\xfcrich", "CP1252", "Zürich"},
		"an encoding of the Windows console": {"Z\x81rich", "cp850", "Zürich"},
		"a code page by its number":          {"Z\x81rich", "850", "Zürich"},
		"the code page of UTF-8":             {"Zürich", "65001", "Zürich"},
		"a Japanese code page":               {"\x93\xfa\x96\x7b", "cp932", "日本"},
		"lines across buffers":               {"\xff\xfe" + utf16(strings.Repeat("a", 40000)+"\n\nb", false), "", strings.Repeat("a", 40000) + "\n\nb"},
		"a Japanese one":                     {"\x93\xfa\x96\x7b", "shift_jis", "日本"},
		"a mark says more than a name":       {"\xef\xbb\xbfZürich", "windows-1252", "Zürich"},
		"a replacement character in a text":  {"a\ufffd", "", "a\ufffd"},
		"the same in UTF-16":                 {"\xff\xfe\xfd\xff", "", "\ufffd"},
		"lines that end as on old Macs":      {"SELECT 1\rGO\r", "", "SELECT 1\nGO\n"},
		"line ends of Windows stay":          {"a\r\nb\rc", "", "a\r\nb\rc"},
		"nothing":                            {"", "", ""},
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
		"not UTF-8":                      {"SELECT 1\r\nGO\r\nSELECT 'Z\xfcrich'", "", "cannot read a.sql: line 3 is not UTF-8", "windows-1252"},
		"not UTF-8 behind a mark":        {"\xef\xbb\xbfSELECT 1\nSELECT '\xfc'", "", "cannot read a.sql: line 2 is not UTF-8", "windows-1252"},
		"UTF-16 without a mark":          {utf16("GO\n", false), "", "cannot read a.sql: line 1 contains a zero byte, which is not text in UTF-8", "utf-16le"},
		"the same, big endian":           {utf16("GO\n", true), "", "cannot read a.sql: line 1 contains a zero byte, which is not text in UTF-8", "utf-16be"},
		"UTF-16 that was cut off":        {"\xff\xfe" + utf16("GO\n", false) + "G", "", "cannot read a.sql: line 2 is not UTF-16LE", ""},
		"half a pair of surrogates":      {"\xff\xfe\x3d\xd8\x41\x00", "", "cannot read a.sql: line 1 is not UTF-16LE", ""},
		"a byte that the encoding lacks": {"a\nb\x81", "windows-1253", "cannot read a.sql: line 2 is not windows-1253", ""},
		"the wrong name for UTF-16":      {utf16("GO\n", false), "windows-1252", "cannot read a.sql: line 1 contains a zero byte, which is not text in windows-1252", "utf-16le"},
	} {
		got, err := Decode("a.sql", []byte(tc.bytes), tc.encoding)
		var e *Error
		if !errors.As(err, &e) || e.Error() != tc.want || e.Guess != tc.guess || got != "" {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

func TestDecode_RefusesAnEncodingThatItDoesNotKnow(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"klingon", "replacement"} {
		if err := Known(name); err == nil || !strings.Contains(err.Error(), `unknown encoding "`+name+`"`) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := Known("latin1"); err != nil {
		t.Error(err)
	}
}
