package input

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxBytesInMemory is the largest stream that needs no temporary file.
const maxBytesInMemory = 4 << 20

// spool is a copy of a stream. Only its owner can read its temporary file. Except on Windows the file has no name, so
// that it also disappears with a process that is killed.
type spool struct {
	mu          sync.Mutex // an interrupted copy may still write
	memory      []byte
	file        *os.File
	size        int64
	fileHasName bool
	removed     bool
}

// copyStream copies a stream to memory or a temporary file, so that it can be read twice. The copy runs in a goroutine,
// because a blocked read cannot be interrupted. If the context ends first, that goroutine is abandoned.
func (f *Files) copyStream(name string, open func() (io.ReadCloser, error)) (*file, error) {
	copied := &spool{}
	f.spools = append(f.spools, copied)
	done := make(chan error, 1)
	go func() {
		stream, err := open()
		if err == nil {
			defer stream.Close()
			_, err = io.Copy(copied, stream)
		}

		done <- err
	}()

	select {
	case <-f.ctx.Done():
		return nil, f.ctx.Err()
	case err := <-done:
		if err != nil {
			return nil, fmt.Errorf("cannot read %s: %w", name, err)
		}

		return &file{open: copied.open}, nil
	}
}

// Write appends to the copy of the stream. The copy stays in memory up to maxBytesInMemory, and then moves to a
// temporary file.
func (s *spool) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.removed {
		return 0, os.ErrClosed
	}

	s.size += int64(len(p))
	if s.size <= maxBytesInMemory {
		s.memory = append(s.memory, p...)
		return len(p), nil
	}

	if err := s.writeFile(p); err != nil {
		return 0, fmt.Errorf("a stream above %s needs space in the temporary directory: %w",
			humanize.Size(maxBytesInMemory), err)
	}

	return len(p), nil
}

// writeFile appends to the temporary file. The first call creates the file, and moves the bytes from memory into it.
func (s *spool) writeFile(p []byte) (err error) {
	if s.file == nil {
		if s.file, err = os.CreateTemp("", "kubectl-mssql-sql-"); err != nil {
			return err
		}

		// A file that is unlinked while open vanishes even if the process is killed. Windows refuses that.
		s.fileHasName = os.Remove(s.file.Name()) != nil
		p = append(s.memory, p...)
		s.memory = nil
	}

	_, err = s.file.Write(p)

	return err
}

// open returns a reader from the start of the copy, which is in memory or in the temporary file.
func (s *spool) open() (io.ReadCloser, error) {
	if s.file == nil {
		return io.NopCloser(bytes.NewReader(s.memory)), nil
	}

	return io.NopCloser(io.NewSectionReader(s.file, 0, s.size)), nil
}

// remove deletes the temporary file, if there is one, and makes later writes fail.
func (s *spool) remove() {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.removed = true
	if s.file != nil {
		_ = s.file.Close() // its content is not needed any more
	}

	if s.fileHasName {
		_ = os.Remove(s.file.Name()) // nothing else can remove it
	}
}
