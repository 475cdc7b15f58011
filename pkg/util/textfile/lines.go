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

// Lines returns the lines of a file with their ends, decoded as by [Decode]. It holds one line at a time.
// An error ends the sequence.
func Lines(name string, r io.Reader, encodingName string) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		f, err := openDecoded(name, r, cmp.Or(encodingName, utf8Name))
		if err != nil {
			yield("", err)
			return
		}

		for number, more := 1, true; more; {
			text, err := readLine(f.text)
			more = err == nil
			if !more && number == 1 { // only in a file without a line feed does a carriage return end a line
				text = strings.ReplaceAll(text, "\r", "\n")
			}

			for more || text != "" || !errors.Is(err, io.EOF) {
				end := strings.IndexByte(text, '\n') + 1
				var failed error
				if end == 0 {
					end = len(text)
					failed = err
				}

				if err := f.checkLine(text[:end], number, failed); err != nil {
					yield("", err)
					return
				}

				if !yield(text[:end], nil) {
					return
				}

				text = text[end:]
				number = number + 1

				if more {
					break
				}
			}
		}
	}
}

// decodedFile is an open file, which text delivers as UTF-8.
type decodedFile struct {
	name, encoding string
	text           *bufio.Reader
	startsWithZero bool
}

func openDecoded(name string, r io.Reader, encodingName string) (*decodedFile, error) {
	raw := bufio.NewReaderSize(r, 32<<10)

	head, err := raw.Peek(4)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("cannot read %s: %w", name, err)
	}

	f := &decodedFile{name: name, encoding: encodingName, text: raw, startsWithZero: len(head) > 0 && head[0] == 0}
	for _, m := range byteOrderMarks {
		if bytes.HasPrefix(head, []byte(m.bytes)) {
			f.encoding = m.encoding
			_, _ = raw.Discard(len(m.bytes)) // they are in the buffer

			break
		}
	}

	enc, err := findEncoding(f.encoding)
	switch {
	case err != nil:
		return nil, err
	case enc == unicode.UTF8:
		f.encoding = utf8Name
	default:
		f.text = bufio.NewReader(transform.NewReader(raw, strictDecoder{Transformer: enc.NewDecoder(), encoding: enc}))
	}

	return f, nil
}

// readLine is ReadString with a limit.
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

// checkLine refuses a line that is not text, or whose reading ended with another error than the end of the file.
func (f *decodedFile) checkLine(line string, number int, failed error) error {
	undecodable := errors.Is(failed, errUndecodable)
	if failed != nil && !undecodable && !errors.Is(failed, io.EOF) {
		return fmt.Errorf("cannot read %s, line %d: %w", f.name, number, failed)
	}

	before, _, zero := strings.Cut(line, "\x00")
	valid := utf8.ValidString(before)
	if valid && !zero && !undecodable {
		return nil
	}

	e := &Error{Name: f.name, Line: number, Encoding: f.encoding, hasZeroByte: zero && valid}
	switch {
	case e.hasZeroByte && f.startsWithZero:
		e.Guess = "utf-16be"
	case e.hasZeroByte:
		e.Guess = "utf-16le"
	case f.encoding == utf8Name:
		e.Guess = "windows-1252"
	}

	return e
}

// strictDecoder is a decoder that stops where it would put a replacement character for bytes that it cannot read. One
// that stands in the file comes out of the encoder as it was.
type strictDecoder struct {
	transform.Transformer
	encoding encoding.Encoding
}

func (s strictDecoder) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	written, read, err = s.Transformer.Transform(dst, src, atEOF)
	if i := bytes.Index(dst[:written], []byte("\ufffd")); i >= 0 {
		if back, err := s.encoding.NewEncoder().Bytes(dst[:written]); err != nil || !bytes.Equal(back, src[:read]) {
			return i, read, errUndecodable
		}
	}

	return written, read, err
}
