package textfile

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"iter"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxLine limits the memory for a file without line ends.
const maxLine = 256 << 20

var (
	errUndecodable = errors.New("undecodable bytes")
	errLongLine    = fmt.Errorf("it is longer than %s", humanize.Size(maxLine))
)

// Lines returns the lines of a file as UTF-8, with their line ends, and holds only one in memory at a time. A byte
// order mark decides the encoding; without one it is encodingName, or UTF-8 if that is "". fileName is for error
// messages. An error ends the sequence.
func Lines(fileName string, reader io.Reader, encodingName string) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		file, err := openDecoded(fileName, reader, cmp.Or(encodingName, utf8Name))
		if err != nil {
			yield("", err)
			return
		}

		for number := 1; ; number++ {
			text, readErr := readLine(file.text)
			if readErr != nil { // The file has ended, or cannot be read further.
				file.yieldRest(text, number, readErr, yield)
				return
			}

			if !file.yieldLine(text, number, nil, yield) {
				return
			}
		}
	}
}

// yieldRest ends the sequence of a file's lines after a read has returned readErr, which is usually io.EOF. It yields
// the text that follows the last line feed, or the error if the read has really failed.
func (f *decodedFile) yieldRest(text string, lineNumber int, readErr error, yield func(string, error) bool) {
	// If this is still the first line, the file has no line feed at all. Carriage returns then separate its lines.
	if lineNumber == 1 {
		text = strings.ReplaceAll(text, "\r", "\n")
	}

	for strings.Contains(text, "\n") {
		end := strings.IndexByte(text, '\n') + 1
		if !f.yieldLine(text[:end], lineNumber, nil, yield) {
			return
		}

		text = text[end:]
		lineNumber++
	}

	if text != "" || !errors.Is(readErr, io.EOF) {
		f.yieldLine(text, lineNumber, readErr, yield)
	}
}

// yieldLine passes a line to yield, or an error if the line could not be read or is not text. It reports whether the
// sequence continues.
func (f *decodedFile) yieldLine(line string, number int, readErr error, yield func(string, error) bool) bool {
	if err := f.checkLine(line, number, readErr); err != nil {
		yield("", err)
		return false
	}

	return yield(line, nil)
}

// decodedFile is an open file, which text delivers as UTF-8.
type decodedFile struct {
	name, encoding string
	text           *bufio.Reader
	startsWithZero bool
}

// openDecoded returns a reader that converts r to UTF-8. A byte order mark overrides encodingName, and is dropped.
func openDecoded(name string, r io.Reader, encodingName string) (*decodedFile, error) {
	raw := bufio.NewReaderSize(r, 32<<10)

	head, err := raw.Peek(4)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("cannot read %s: %w", name, err)
	}

	file := &decodedFile{name: name, encoding: encodingName, text: raw, startsWithZero: len(head) > 0 && head[0] == 0}
	for _, mark := range byteOrderMarks {
		if bytes.HasPrefix(head, []byte(mark.bytes)) {
			file.encoding = mark.encoding
			_, _ = raw.Discard(len(mark.bytes)) // they are in the buffer

			break
		}
	}

	enc, err := findEncoding(file.encoding)
	switch {
	case err != nil:
		return nil, err
	case enc == unicode.UTF8:
		file.encoding = utf8Name
	default:
		file.text = bufio.NewReader(transform.NewReader(raw, strictDecoder{
			Transformer: enc.NewDecoder(),
			encoding:    enc,
		}))
	}

	return file, nil
}

// readLine reads up to and including the next line feed. It fails on a line that is longer than maxLine.
func readLine(r *bufio.Reader) (string, error) {
	var line strings.Builder
	for line.Len() <= maxLine {
		part, err := r.ReadSlice('\n')
		line.Write(part)

		if !errors.Is(err, bufio.ErrBufferFull) {
			return line.String(), err
		}
	}

	return "", errLongLine
}

// checkLine returns an error if a line could not be read, or is not text in the file's encoding. In the second case the
// error includes a guess at the real encoding.
func (f *decodedFile) checkLine(line string, number int, readErr error) error {
	undecodable := errors.Is(readErr, errUndecodable)
	if readErr != nil && !undecodable && !errors.Is(readErr, io.EOF) {
		return fmt.Errorf("cannot read %s, line %d: %w", f.name, number, readErr)
	}

	beforeZero, _, hasZeroByte := strings.Cut(line, "\x00")
	isValidUTF8 := utf8.ValidString(beforeZero)
	if isValidUTF8 && !hasZeroByte && !undecodable {
		return nil
	}

	notText := &Error{Name: f.name, Line: number, Encoding: f.encoding, hasZeroByte: hasZeroByte && isValidUTF8}
	switch {
	// In UTF-16, each ASCII character has a zero byte, which comes first in big-endian order.
	case notText.hasZeroByte && f.startsWithZero:
		notText.Guess = "utf-16be"
	case notText.hasZeroByte:
		notText.Guess = "utf-16le"
	case f.encoding == utf8Name:
		notText.Guess = "windows-1252"
	}

	return notText
}

// strictDecoder is a decoder that fails where it would put a replacement character for bytes that it cannot read.
type strictDecoder struct {
	transform.Transformer
	encoding encoding.Encoding
}

// Transform decodes src into dst as UTF-8. The wrapped decoder silently writes U+FFFD for bytes that it cannot read;
// Transform returns errUndecodable instead.
func (s strictDecoder) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	written, read, err = s.Transformer.Transform(dst, src, atEOF)

	replacementAt := bytes.Index(dst[:written], []byte("\ufffd"))
	if replacementAt < 0 {
		return written, read, err
	}

	// The file itself can contain the replacement character. Then encoding the text again gives the original bytes.
	reencoded, encodeErr := s.encoding.NewEncoder().Bytes(dst[:written])
	if encodeErr != nil || !bytes.Equal(reencoded, src[:read]) {
		return replacementAt, read, errUndecodable
	}

	return written, read, err
}
