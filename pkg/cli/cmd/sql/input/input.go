// Package input holds the files of a script so that they can be read twice, once to check them and once to send them,
// without keeping them in memory. The second reading delivers only bytes that the first one has seen.
package input

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/sqlcmd"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// ErrChanged means that a file is not what it was at its first reading.
var ErrChanged = errors.New("the file has changed since it was checked")

// Files are the files of one call.
type Files struct {
	ctx      context.Context // ends all reading
	encoding string
	files    map[string]*file
	spools   []*spool
	sealed   bool
}

// file is one that was opened before.
type file struct {
	open func() (io.ReadCloser, error)
	// info is nil for a copy of a stream.
	info fs.FileInfo
	sums []uint64
}

// New returns an empty set of files, which have the named encoding unless their mark says otherwise. The
// caller closes it.
func New(ctx context.Context, encoding string) *Files {
	return &Files{ctx: ctx, encoding: encoding, files: map[string]*file{}}
}

// Open returns a file by its path. A pipe is read to its end at once.
func (f *Files) Open(path string) (sqlcmd.Source, error) {
	if known := f.files[path]; known != nil {
		return f.source(path, known), nil
	}

	if f.sealed {
		return sqlcmd.Source{}, fmt.Errorf("cannot read %s: %w", path, ErrChanged)
	}

	open := func() (io.ReadCloser, error) { return os.Open(path) }

	info, err := os.Stat(path)
	opened := &file{open: open, info: info}
	switch {
	case err != nil:
		err = fmt.Errorf("read the script: %w", err)
	case !info.Mode().IsRegular():
		opened, err = f.copyOf(path, open)
	}

	if err != nil {
		return sqlcmd.Source{}, err
	}

	f.files[path] = opened

	return f.source(path, opened), nil
}

// Keep reads a stream to its end, and returns it as a file.
func (f *Files) Keep(name string, r io.Reader) (sqlcmd.Source, error) {
	kept, err := f.copyOf(name, func() (io.ReadCloser, error) { return io.NopCloser(r), nil })
	if err != nil {
		return sqlcmd.Source{}, err
	}

	return f.source(name, kept), nil
}

// Include finds the file of :r as sqlcmd does, from the working directory, or else beside the script that names it.
// Scripts from Windows have backslashes.
func (f *Files) Include(name, from string) (sqlcmd.Source, error) {
	for _, n := range []string{name, strings.ReplaceAll(name, `\`, "/")} {
		for _, path := range []string{n, filepath.Join(filepath.Dir(from), n)} {
			if _, err := os.Stat(path); err == nil {
				return f.Open(filepath.Clean(path))
			}
		}
	}

	return sqlcmd.Source{}, fmt.Errorf("file %s is neither in the working directory nor beside the script", name)
}

// Seal ends the first reading. It refuses files that have visibly changed since; other changes are found while reading.
func (f *Files) Seal() error {
	f.sealed = true
	for path, file := range f.files {
		if was := file.info; was != nil {
			if is, err := os.Stat(path); err != nil || is.Size() != was.Size() || !is.ModTime().Equal(was.ModTime()) {
				return fmt.Errorf("cannot read %s: %w", path, ErrChanged)
			}
		}
	}

	return nil
}

// Close removes the copies of streams.
func (f *Files) Close() {
	for _, s := range f.spools {
		s.remove()
	}
}

func (f *Files) source(name string, file *file) sqlcmd.Source {
	return sqlcmd.Source{
		Path: name,
		Lines: func(yield func(string, error) bool) {
			r, err := file.open()
			if err != nil {
				yield("", fmt.Errorf("read the script: %w", err))
				return
			}
			defer r.Close()
			textfile.Lines(name, &verifier{
				ctx:   f.ctx,
				from:  r,
				file:  file,
				block: make([]byte, blockSize),
			}, f.encoding)(yield)
		},
	}
}

const blockSize = 64 << 10

var seed = maphash.MakeSeed()

// verifier notes the sum of each block of a file, and delivers a block that it has seen before only with the same sum.
// The last block is short or empty, so a file that has grown differs too.
type verifier struct {
	ctx         context.Context
	from        io.Reader
	file        *file
	block, rest []byte
	blocks      int
	err         error
}

func (v *verifier) Read(p []byte) (int, error) {
	if len(v.rest) == 0 && v.err == nil {
		v.rest, v.err = v.next()
	}

	if len(v.rest) == 0 {
		return 0, v.err
	}

	n := copy(p, v.rest)
	v.rest = v.rest[n:]

	return n, nil
}

func (v *verifier) next() ([]byte, error) {
	if err := v.ctx.Err(); err != nil {
		return nil, err
	}

	n, err := io.ReadFull(v.from, v.block)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = io.EOF
	}

	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}

	sum := maphash.Bytes(seed, v.block[:n])
	if v.blocks == len(v.file.sums) {
		v.file.sums = append(v.file.sums, sum)
	}

	if v.file.sums[v.blocks] != sum {
		return nil, ErrChanged
	}

	v.blocks++

	return v.block[:n], err
}
