// Package savedtext writes a text as editors and shells save it, for tests of what reads passwords and keys.
package savedtext

import (
	"encoding/binary"
	"strings"
	"unicode/utf16"
)

// Forms returns a text of whole lines in the forms that lose nothing of it, by name.
func Forms(text string) map[string]string {
	windows := strings.ReplaceAll(text, "\n", "\r\n")

	return map[string]string{
		"clean":                    text,
		"without the last break":   strings.TrimSuffix(text, "\n"),
		"with empty lines":         text + "\n\n",
		"with Windows line breaks": windows,
		"with old Mac line breaks": strings.ReplaceAll(text, "\n", "\r"),
		"by Notepad":               "\ufeff" + windows,
		"by Windows PowerShell":    UTF16("\ufeff"+windows, binary.LittleEndian),
		"as UTF-16, big endian":    UTF16("\ufeff"+text, binary.BigEndian),
	}
}

// Padded returns [Forms], and those with blanks around the lines.
func Padded(text string) map[string]string {
	forms := Forms(text)
	forms["with trailing blanks"] = strings.ReplaceAll(text, "\n", " \r\n")
	forms["with no-break spaces"] = strings.ReplaceAll(text, "\n", "\u00a0\n")
	forms["indented"] = "  " + strings.ReplaceAll(text, "\n", "\n  ")

	return forms
}

// Pasted returns [Padded] for a key of one line, and the forms with quotes around it.
func Pasted(key string) map[string]string {
	forms := Padded(key + "\n")
	forms["in quotes"] = `'` + key + `'`
	forms["in typographic quotes"] = "“" + key + "”\n"
	forms["in German quotes"] = "„" + key + "“\n"
	forms["by the echo of cmd.exe"] = `"` + key + "\" \r\n"
	forms["in quotes, as UTF-16"] = UTF16("\ufeff\""+key+"\" \r\n", binary.LittleEndian)

	return forms
}

// UTF16 encodes a text. It adds no byte order mark.
func UTF16(text string, order binary.AppendByteOrder) string {
	var encoded []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		encoded = order.AppendUint16(encoded, unit)
	}

	return string(encoded)
}
