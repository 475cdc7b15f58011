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
	info        fs.FileInfo
	blockHashes []uint64
	// hasClearEncoding is true once checkEncoding has accepted the file.
	hasClearEncoding bool
}

// New returns an empty set of files. encoding applies to the files that have no byte order mark. The caller must close
// the set.
func New(ctx context.Context, encoding string) *Files {
	return &Files{ctx: ctx, encoding: encoding, files: map[string]*file{}}
}

// Open returns the file at path as a source of script lines that can be read twice. A pipe cannot be read twice, so it
// is copied at once. After Seal, only files that were opened before are accepted.
func (f *Files) Open(path string) (sqlcmd.Source, error) {
	if known := f.files[path]; known != nil {
		return f.newSource(path, known), nil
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
		opened, err = f.copyStream(path, open)
	}

	if err != nil {
		return sqlcmd.Source{}, err
	}

	f.files[path] = opened

	return f.newSource(path, opened), nil
}

// Keep copies a stream, such as standard input, and returns the copy as a source of script lines that can be read
// twice.
func (f *Files) Keep(name string, stream io.Reader) (sqlcmd.Source, error) {
	kept, err := f.copyStream(name, func() (io.ReadCloser, error) { return io.NopCloser(stream), nil })
	if err != nil {
		return sqlcmd.Source{}, err
	}

	return f.newSource(name, kept), nil
}

// Include opens the file that a script includes with ":r name". It looks in the working directory, as sqlcmd does, and
// then beside the script. It also tries the name with slashes, because scripts from Windows have backslashes.
func (f *Files) Include(name, scriptPath string) (sqlcmd.Source, error) {
	for _, spelling := range []string{name, strings.ReplaceAll(name, `\`, "/")} {
		for _, path := range []string{spelling, filepath.Join(filepath.Dir(scriptPath), spelling)} {
			if _, err := os.Stat(path); err == nil {
				return f.Open(filepath.Clean(path))
			}
		}
	}

	return sqlcmd.Source{}, fmt.Errorf("file %s is neither in the working directory nor beside the script", name)
}

// Seal is called between the check of a script and its run. It forbids opening further files, and returns ErrChanged if
// a file's size or modification time has changed since it was opened.
func (f *Files) Seal() error {
	f.sealed = true
	for path, file := range f.files {
		if atOpen := file.info; atOpen != nil {
			if now, err := os.Stat(path); err != nil ||
				now.Size() != atOpen.Size() ||
				!now.ModTime().Equal(atOpen.ModTime()) {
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

// newSource returns the lines of a file as a script source. Each iteration opens the file again, and fails if the
// content differs from an earlier iteration.
func (f *Files) newSource(name string, file *file) sqlcmd.Source {
	return sqlcmd.Source{
		Path: name,
		Lines: func(yield func(string, error) bool) {
			if err := f.checkEncoding(name, file); err != nil {
				yield("", err)
				return
			}

			content, err := file.open()
			if err != nil {
				yield("", fmt.Errorf("read the script: %w", err))
				return
			}
			defer content.Close()
			textfile.Lines(name, f.newVerifier(content, file), f.encoding)(yield)
		},
	}
}

// checkEncoding refuses a file that the named encoding may garble. It reads ahead, because a script can end itself
// before its last line.
func (f *Files) checkEncoding(name string, file *file) error {
	if f.encoding == "" || file.hasClearEncoding {
		return nil
	}

	content, err := file.open()
	if err != nil {
		return fmt.Errorf("read the script: %w", err)
	}
	defer content.Close()

	err = textfile.CheckUnambiguous(name, f.newVerifier(content, file), f.encoding)
	file.hasClearEncoding = err == nil

	return err
}

func (f *Files) newVerifier(content io.Reader, file *file) *verifier {
	return &verifier{ctx: f.ctx, from: content, file: file, block: make([]byte, blockSize)}
}

const blockSize = 64 << 10

var seed = maphash.MakeSeed()

// verifier records the hash of each block of a file, and fails if a block has another hash at a later reading.
// The last block is short or empty, so a file that has grown differs too.
type verifier struct {
	ctx           context.Context
	from          io.Reader
	file          *file
	block, unread []byte
	blockIndex    int
	err           error
}

// Read implements io.Reader. It returns the remainder of the current block, and reads and verifies the next block when
// that is used up.
func (v *verifier) Read(p []byte) (int, error) {
	if len(v.unread) == 0 && v.err == nil {
		v.unread, v.err = v.readVerifiedBlock()
	}

	if len(v.unread) == 0 {
		return 0, v.err
	}

	n := copy(p, v.unread)
	v.unread = v.unread[n:]

	return n, nil
}

// readVerifiedBlock returns the next block of the file, with io.EOF if it is the last. The first reading of a block
// records its hash. A later reading returns ErrChanged if the hash differs.
func (v *verifier) readVerifiedBlock() ([]byte, error) {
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

	hash := maphash.Bytes(seed, v.block[:n])
	if v.blockIndex == len(v.file.blockHashes) {
		v.file.blockHashes = append(v.file.blockHashes, hash)
	}

	if v.file.blockHashes[v.blockIndex] != hash {
		return nil, ErrChanged
	}

	v.blockIndex++

	return v.block[:n], err
}
