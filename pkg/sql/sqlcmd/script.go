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

// ErrTooLarge means that the variables have inserted more than [Variables.MaxInsertedBytes].
var ErrTooLarge = errors.New("the variables insert too much text")

// Batch is one text between two GO lines, to be sent Count times.
type Batch struct {
	Text  string
	Count int
	// ContinueOnError is true after ":on error ignore": the script continues if the batch fails.
	ContinueOnError bool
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

// Text returns a Source that reads a script from a string. path names the script in error messages.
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

// Reader splits the scripts of one session into batches. It keeps its state between them, and cannot be used again.
type Reader struct {
	Variables *Variables
	// Open returns the file that a command :r names. from is the path of the file with that command.
	Open func(file, from string) (Source, error)
	// MaxBatch limits a batch, in bytes of UTF-16 as it is sent; 0 is no limit.
	MaxBatch int
	// AllowExitQuery allows :exit(query).
	AllowExitQuery bool

	// handleBatch gets each complete batch, and handlerErr is its first error. It is nil if scripts are only checked.
	handleBatch func(Batch, Places) error
	handlerErr  error
	// collectedPlaces has the places of the batches that Read or ReadPartial has returned.
	collectedPlaces []Places

	// batch, places and batchSize describe the batch that is being read.
	batch     strings.Builder
	places    Places
	batchSize int

	lexerState State
	// ignoreErrors is true after ":on error ignore".
	ignoreErrors bool
	// ended is true after :exit, :quit or an error of handleBatch.
	ended     bool
	fileCount int
	position  Place
	// firstUndefined is the first variable without a value, and firstUndefinedAt is where it is used.
	firstUndefined   string
	firstUndefinedAt Place
}

// ForEachBatch reads the scripts, and passes each batch to handleBatch as soon as it is complete. The end of a script
// also ends a batch. An error of handleBatch stops the reading, and is returned unchanged.
//
// If handleBatch is nil, the scripts are only checked. Some errors, such as an undefined variable, are returned only at
// the end, after the batches were passed on.
func (r *Reader) ForEachBatch(handleBatch func(Batch, Places) error, scripts ...Source) error {
	r.handleBatch = handleBatch
	for _, script := range scripts {
		if r.ended {
			break
		}

		if err := r.readFile(script, nil); err != nil {
			return err
		}

		r.endBatch(Batch{Count: 1})
		r.lexerState = State{}
	}

	if r.handlerErr != nil {
		return r.handlerErr
	}

	return r.undefinedVariableError()
}

// At returns the line that is being read.
func (r *Reader) At() Place { return r.position }

// Read returns the batches of a script. The name is for errors.
func (r *Reader) Read(name, script string) (batches []Batch, err error) {
	if err := r.ForEachBatch(r.collectInto(&batches), Text(name, script)); err != nil {
		return nil, err
	}

	return batches, nil
}

// ReadPartial reads a script that is not complete yet. It returns the batches that a GO line has ended, and the
// remaining text after the last GO.
func (r *Reader) ReadPartial(name, script string) (batches []Batch, rest string, err error) {
	r.handleBatch = r.collectInto(&batches)
	if err := r.readFile(Text(name, script), nil); err != nil {
		return nil, "", err
	}

	if err := r.undefinedVariableError(); err != nil {
		return nil, "", err
	}

	return batches, r.batch.String(), nil
}

// Places returns from which files and lines a batch comes. batchIndex counts the batches that [Reader.Read] or
// [Reader.ReadPartial] has returned.
func (r *Reader) Places(batchIndex int) Places { return r.collectedPlaces[batchIndex] }

// collectInto returns a handler that appends each batch to batches, and keeps its places for [Reader.Places].
func (r *Reader) collectInto(batches *[]Batch) func(Batch, Places) error {
	return func(batch Batch, places Places) error {
		*batches = append(*batches, batch)
		r.collectedPlaces = append(r.collectedPlaces, places)

		return nil
	}
}

// undefinedVariableError returns an error for the first $(name) in the script that had no value, or nil. It must be
// called after the whole script is read. In a script that defines no variable anywhere, $(name) is plain text and no
// error.
func (r *Reader) undefinedVariableError() error {
	if err := r.Variables.Undefined(r.firstUndefined); err != nil {
		return &Error{Place: r.firstUndefinedAt, Err: err}
	}

	return nil
}

// readFile reads a script or an included file, line by line. includeStack has the paths of the files that include it.
func (r *Reader) readFile(source Source, includeStack []string) error {
	if slices.Contains(includeStack, source.Path) {
		return fmt.Errorf("%s includes itself", source.Path)
	}

	r.fileCount++
	if r.fileCount > maxFiles {
		return fmt.Errorf("the script includes more than %d files", maxFiles)
	}

	includeStack = append(slices.Clip(includeStack), source.Path)

	position := Place{File: source.Path}
	for line, err := range source.Lines {
		if err != nil {
			return err
		}

		position.Line++
		r.position = position

		// The last line of a file must not run into the line that follows the file.
		if !strings.HasSuffix(line, "\n") {
			line += "\n"
		}

		if err := r.readLine(line, includeStack); err != nil {
			// An error from an included file has its place already.
			if _, hasPlace := errors.AsType[*Error](err); hasPlace {
				return err
			}

			return &Error{Place: position, Err: err}
		}

		if r.ended {
			break
		}
	}

	return nil
}

// readLine expands the variables in one line, and then handles it as a GO line, a sqlcmd command, or text of the batch.
func (r *Reader) readLine(line string, includeStack []string) error {
	if r.lexerState.InCode() {
		// Files that were joined, as by cat, keep their byte order marks.
		line = stripCommandComment(strings.TrimPrefix(line, "\ufeff"))
	}

	expanded, undefinedName := r.Variables.Expand(line, r.lexerState)
	if r.Variables.isLimitExceeded() {
		return ErrTooLarge
	}

	if undefinedName != "" && r.firstUndefined == "" {
		r.firstUndefined = undefinedName
		r.firstUndefinedAt = r.position
	}

	// If a GO line or a command is invalid, an undefined variable in it is the likely cause, and is reported instead.
	comments, count, err := r.lexerState.ParseGoLine(expanded)
	if err != nil {
		return cmp.Or(r.Variables.Undefined(undefinedName), err)
	}

	if count > 0 {
		err := r.appendToBatch(comments)
		r.endBatch(Batch{Count: count})
		r.lexerState = State{}

		return err
	}

	if text := strings.TrimSpace(expanded); r.lexerState.InCode() && isCommand(text) {
		if err := r.runCommand(text, includeStack); err != nil {
			return cmp.Or(r.Variables.Undefined(undefinedName), err)
		}

		return nil
	}

	// The state follows the unexpanded line, so that a quote in a variable's value does not open a string.
	r.lexerState = r.lexerState.After(line)

	return r.appendToBatch(expanded)
}

// appendToBatch appends the text of the script's current line to the batch, and fails if the batch becomes too large.
// The text can have several lines if a variable's value has. They all count as the current line in error messages.
func (r *Reader) appendToBatch(text string) error {
	// The line number 0 means that the batch has been blank so far.
	if r.places.firstNonBlank.Line == 0 && strings.TrimSpace(text) != "" {
		r.places.firstNonBlank = r.position
	}

	if r.MaxBatch > 0 {
		r.batchSize += utf16Size(text)
		if r.batchSize > r.MaxBatch {
			return &Error{
				Place: cmp.Or(r.places.firstNonBlank, r.position),
				Err: fmt.Errorf("the batch that begins here is larger than SQL Server accepts (%s, "+
					"at 2 bytes a character): add a GO line before %s", humanize.Size(int64(r.MaxBatch)), r.position),
			}
		}
	}

	// Without a handler the script is only checked, so the text is not kept.
	if r.handleBatch != nil {
		r.batch.WriteString(text)

		for range strings.Lines(text) {
			r.places.addLine(r.position)
		}
	}

	return nil
}

// utf16Size returns the size of a text in UTF-16, in bytes.
func utf16Size(text string) int {
	size := 0
	for _, char := range text {
		size += 2
		if char > 0xffff {
			size += 2 // This character needs a surrogate pair.
		}
	}

	return size
}

// endBatch completes the batch that is being read, passes it to the handler, and begins a new one. The caller gives the
// batch's count, and endBatch adds the text. An error of the handler is stored, and ends the reading.
func (r *Reader) endBatch(batch Batch) {
	batch.Text = strings.TrimRight(r.batch.String(), "\r\n")
	batch.ContinueOnError = r.ignoreErrors

	// A blank batch is skipped. That also covers a reader without a handler, because such a reader keeps no text.
	if r.handlerErr == nil && strings.TrimSpace(batch.Text) != "" {
		r.handlerErr = r.handleBatch(batch, r.places)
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
