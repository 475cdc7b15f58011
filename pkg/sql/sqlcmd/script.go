package sqlcmd

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxFiles limits the number of includes in a script. Each inclusion of the same file counts.
const maxFiles = 10000

// ErrTooLarge means that the variables have inserted more than [Variables.Most].
var ErrTooLarge = errors.New("the variables insert too much text")

// Batch is one text between two GO lines, to be sent Count times.
type Batch struct {
	Text  string
	Count int
	// GoOn is true after ":on error ignore": the script continues if the batch fails.
	GoOn bool
	// Exit is true for a batch that ends with the query of :exit(query), whose result is the script's exit code.
	Exit bool
}

// Error is a line of a script that cannot be carried out.
type Error struct {
	Place
	Err error
}

func (e *Error) Error() string { return fmt.Sprintf("%s: %v", e.Place, e.Err) }

// Unwrap gives the cause.
func (e *Error) Unwrap() error { return e.Err }

// Source is a script, or a file that one includes.
type Source struct {
	Path string
	// Lines have their line ends.
	Lines iter.Seq2[string, error]
}

// Text returns a script that is in memory.
func Text(path, text string) Source {
	return Source{
		Path: path,
		Lines: func(yield func(string, error) bool) {
			for line := range strings.Lines(text) {
				if !yield(line, nil) {
					return
				}
			}
		},
	}
}

// Reader reads the scripts of one session, once.
type Reader struct {
	Variables *Variables
	// Open returns a file that :r names in another one.
	Open func(file, from string) (Source, error)
	// MaxBatch limits a batch, in bytes of UTF-16 as it is sent; 0 is no limit.
	MaxBatch int
	// ExitQueries allows :exit(query).
	ExitQueries bool

	take    func(Batch, Places) error
	stopped error // of take
	// read has the places of the batches that Read has returned.
	read []Places

	batch  strings.Builder
	places Places
	size   int
	state  State
	goOn   bool
	ended  bool
	files  int
	at     Place
	// unknown is the first undefined variable, and where it stands.
	unknown   string
	unknownAt Place
}

// Each hands the batches of some scripts to take while it reads them. The end of a script ends a batch. An error of
// take stops the reading, and is returned as it is. Without take, Each only checks the scripts and keeps no text. A
// script is valid only if Each has reached its end without an error.
func (r *Reader) Each(take func(Batch, Places) error, scripts ...Source) error {
	r.take = take
	for _, s := range scripts {
		if r.ended {
			break
		}

		if err := r.file(s, nil); err != nil {
			return err
		}

		r.end(Batch{Count: 1})
		r.state = State{}
	}

	return cmp.Or(r.stopped, r.undefined())
}

// At returns the line that is being read.
func (r *Reader) At() Place { return r.at }

// Read returns the batches of a script. The name is for errors.
func (r *Reader) Read(name, script string) (batches []Batch, err error) {
	if err := r.Each(r.collect(&batches), Text(name, script)); err != nil {
		return nil, err
	}

	return batches, nil
}

// Part returns the batches that end with GO, and the text after the last one.
func (r *Reader) Part(name, script string) (batches []Batch, rest string, err error) {
	r.take = r.collect(&batches)
	if err := cmp.Or(r.file(Text(name, script), nil), r.undefined()); err != nil {
		return nil, "", err
	}

	return batches, r.batch.String(), nil
}

// Places returns the places of a batch that Read or Part has returned.
func (r *Reader) Places(batch int) Places { return r.read[batch] }

func (r *Reader) collect(batches *[]Batch) func(Batch, Places) error {
	return func(b Batch, p Places) error {
		*batches, r.read = append(*batches, b), append(r.read, p)
		return nil
	}
}

func (r *Reader) undefined() error {
	if err := r.Variables.Undefined(r.unknown); err != nil {
		return &Error{Place: r.unknownAt, Err: err}
	}

	return nil
}

func (r *Reader) file(s Source, within []string) error {
	if slices.Contains(within, s.Path) {
		return fmt.Errorf("%s includes itself", s.Path)
	}

	if r.files++; r.files > maxFiles {
		return fmt.Errorf("the script includes more than %d files", maxFiles)
	}

	within = append(slices.Clip(within), s.Path)
	at := Place{File: s.Path}
	for line, err := range s.Lines {
		if err != nil {
			return err
		}

		at.Line++
		r.at = at

		if !strings.HasSuffix(line, "\n") { // what follows the file is another line
			line += "\n"
		}

		if err := r.line(line, within); err != nil {
			if _, placed := errors.AsType[*Error](err); placed {
				return err
			}

			return &Error{Place: at, Err: err}
		}

		if r.ended {
			break
		}
	}

	return nil
}

func (r *Reader) line(line string, within []string) error {
	if r.state.InCode() {
		// Files that were joined, as by cat, keep their byte order marks.
		line = withoutRemark(strings.TrimPrefix(line, "\ufeff"))
	}

	expanded, unknown := r.Variables.Expand(line, r.state)
	if r.Variables.exceeded() {
		return ErrTooLarge
	}

	if unknown != "" && r.unknown == "" {
		r.unknown = unknown
		r.unknownAt = r.at
	}

	switch comments, count, err := r.state.Go(expanded); {
	case err != nil:
		return cmp.Or(r.Variables.Undefined(unknown), err)
	case count > 0:
		err := r.add(comments)
		r.end(Batch{Count: count})
		r.state = State{}

		return err
	}

	if text := strings.TrimSpace(expanded); r.state.InCode() && isCommand(text) {
		if err := r.command(text, within); err != nil {
			return cmp.Or(r.Variables.Undefined(unknown), err)
		}

		return nil
	}

	// The state follows the unexpanded line, so that a quote in a variable's value does not open a string.
	r.state = r.state.After(line)

	return r.add(expanded)
}

// add appends text of the present line to the batch. A variable's value can bring more lines.
func (r *Reader) add(text string) error {
	if r.places.first.Line == 0 && strings.TrimSpace(text) != "" {
		r.places.first = r.at
	}

	if r.MaxBatch > 0 {
		r.size += wideSize(text)
		if r.size > r.MaxBatch {
			return &Error{
				Place: cmp.Or(r.places.first, r.at),
				Err: fmt.Errorf("the batch that begins here is larger than SQL Server accepts (%s, "+
					"at 2 bytes a character): add a GO line before %s", humanize.Size(int64(r.MaxBatch)), r.at),
			}
		}
	}

	if r.take != nil {
		r.batch.WriteString(text)

		for range strings.Lines(text) {
			r.places.add(r.at)
		}
	}

	return nil
}

// wideSize returns the bytes of a text in UTF-16.
func wideSize(text string) (size int) {
	for _, c := range text {
		size += 2
		if c > 0xffff {
			size += 2
		}
	}

	return size
}

// end closes a batch.
func (r *Reader) end(b Batch) {
	b.Text = strings.TrimRight(r.batch.String(), "\r\n")
	b.GoOn = r.goOn
	if r.stopped == nil && strings.TrimSpace(b.Text) != "" {
		r.stopped = r.take(b, r.places)
		if r.stopped != nil {
			r.ended = true
		}
	}

	r.reset()
}

func (r *Reader) reset() {
	r.batch.Reset()
	r.places = Places{}
	r.size = 0
}
