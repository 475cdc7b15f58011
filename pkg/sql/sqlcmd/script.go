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

	handleBatch func(Batch, Places) error
	handlerErr  error // of take
	// collectedPlaces has the places of the batches that Read has returned.
	collectedPlaces []Places

	batch        strings.Builder
	places       Places
	batchSize    int
	state        State
	ignoreErrors bool
	ended        bool
	fileCount    int
	position     Place
	// firstUndefined is the first undefined variable, and where it stands.
	firstUndefined   string
	firstUndefinedAt Place
}

// Each hands the batches of some scripts to take while it reads them. The end of a script ends a batch. An error of
// take stops the reading, and is returned as it is. Without take, Each only checks the scripts and keeps no text. A
// script is valid only if Each has reached its end without an error.
func (r *Reader) Each(take func(Batch, Places) error, scripts ...Source) error {
	r.handleBatch = take
	for _, s := range scripts {
		if r.ended {
			break
		}

		if err := r.readFile(s, nil); err != nil {
			return err
		}

		r.endBatch(Batch{Count: 1})
		r.state = State{}
	}

	return cmp.Or(r.handlerErr, r.undefinedVariableError())
}

// At returns the line that is being read.
func (r *Reader) At() Place { return r.position }

// Read returns the batches of a script. The name is for errors.
func (r *Reader) Read(name, script string) (batches []Batch, err error) {
	if err := r.Each(r.collectInto(&batches), Text(name, script)); err != nil {
		return nil, err
	}

	return batches, nil
}

// Part returns the batches that end with GO, and the text after the last one.
func (r *Reader) Part(name, script string) (batches []Batch, rest string, err error) {
	r.handleBatch = r.collectInto(&batches)
	if err := cmp.Or(r.readFile(Text(name, script), nil), r.undefinedVariableError()); err != nil {
		return nil, "", err
	}

	return batches, r.batch.String(), nil
}

// Places returns the places of a batch that Read or Part has returned.
func (r *Reader) Places(batch int) Places { return r.collectedPlaces[batch] }

func (r *Reader) collectInto(batches *[]Batch) func(Batch, Places) error {
	return func(b Batch, p Places) error {
		*batches, r.collectedPlaces = append(*batches, b), append(r.collectedPlaces, p)
		return nil
	}
}

func (r *Reader) undefinedVariableError() error {
	if err := r.Variables.Undefined(r.firstUndefined); err != nil {
		return &Error{Place: r.firstUndefinedAt, Err: err}
	}

	return nil
}

func (r *Reader) readFile(s Source, within []string) error {
	if slices.Contains(within, s.Path) {
		return fmt.Errorf("%s includes itself", s.Path)
	}

	if r.fileCount++; r.fileCount > maxFiles {
		return fmt.Errorf("the script includes more than %d files", maxFiles)
	}

	within = append(slices.Clip(within), s.Path)
	at := Place{File: s.Path}
	for line, err := range s.Lines {
		if err != nil {
			return err
		}

		at.Line++
		r.position = at

		if !strings.HasSuffix(line, "\n") { // what follows the file is another line
			line += "\n"
		}

		if err := r.readLine(line, within); err != nil {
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

func (r *Reader) readLine(line string, within []string) error {
	if r.state.InCode() {
		// Files that were joined, as by cat, keep their byte order marks.
		line = stripCommandComment(strings.TrimPrefix(line, "\ufeff"))
	}

	expanded, unknown := r.Variables.Expand(line, r.state)
	if r.Variables.isLimitExceeded() {
		return ErrTooLarge
	}

	if unknown != "" && r.firstUndefined == "" {
		r.firstUndefined = unknown
		r.firstUndefinedAt = r.position
	}

	switch comments, count, err := r.state.Go(expanded); {
	case err != nil:
		return cmp.Or(r.Variables.Undefined(unknown), err)
	case count > 0:
		err := r.appendToBatch(comments)
		r.endBatch(Batch{Count: count})
		r.state = State{}

		return err
	}

	if text := strings.TrimSpace(expanded); r.state.InCode() && isCommand(text) {
		if err := r.runCommand(text, within); err != nil {
			return cmp.Or(r.Variables.Undefined(unknown), err)
		}

		return nil
	}

	// The state follows the unexpanded line, so that a quote in a variable's value does not open a string.
	r.state = r.state.After(line)

	return r.appendToBatch(expanded)
}

// appendToBatch appends text of the present line to the batch. A variable's value can bring more lines.
func (r *Reader) appendToBatch(text string) error {
	if r.places.first.Line == 0 && strings.TrimSpace(text) != "" {
		r.places.first = r.position
	}

	if r.MaxBatch > 0 {
		r.batchSize += utf16Size(text)
		if r.batchSize > r.MaxBatch {
			return &Error{
				Place: cmp.Or(r.places.first, r.position),
				Err: fmt.Errorf("the batch that begins here is larger than SQL Server accepts (%s, "+
					"at 2 bytes a character): add a GO line before %s", humanize.Size(int64(r.MaxBatch)), r.position),
			}
		}
	}

	if r.handleBatch != nil {
		r.batch.WriteString(text)

		for range strings.Lines(text) {
			r.places.addLine(r.position)
		}
	}

	return nil
}

// utf16Size returns the bytes of a text in UTF-16.
func utf16Size(text string) (size int) {
	for _, c := range text {
		size += 2
		if c > 0xffff {
			size += 2
		}
	}

	return size
}

// endBatch closes a batch.
func (r *Reader) endBatch(b Batch) {
	b.Text = strings.TrimRight(r.batch.String(), "\r\n")
	b.GoOn = r.ignoreErrors
	if r.handlerErr == nil && strings.TrimSpace(b.Text) != "" {
		r.handlerErr = r.handleBatch(b, r.places)
		if r.handlerErr != nil {
			r.ended = true
		}
	}

	r.discardBatch()
}

func (r *Reader) discardBatch() {
	r.batch.Reset()
	r.places = Places{}
	r.batchSize = 0
}
