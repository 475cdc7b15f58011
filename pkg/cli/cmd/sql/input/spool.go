package input

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// inMemory is the largest stream that needs no temporary file.
const inMemory = 4 << 20

// spool is a copy of a stream. Only its owner can read its temporary file. Except on Windows the file has no name, so
// that it also disappears with a process that is killed.
type spool struct {
	mu      sync.Mutex // an interrupted copy may still write
	memory  []byte
	file    *os.File
	size    int64
	named   bool
	removed bool
}

// copyOf reads a stream to its end. Opening and reading cannot be interrupted, so they are left behind
// when the context ends.
func (f *Files) copyOf(name string, open func() (io.ReadCloser, error)) (*file, error) {
	s := &spool{}
	f.spools = append(f.spools, s)
	done := make(chan error, 1)
	go func() {
		r, err := open()
		if err == nil {
			defer r.Close()
			_, err = io.Copy(s, r)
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

		return &file{open: s.open}, nil
	}
}

func (s *spool) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.removed {
		return 0, os.ErrClosed
	}

	s.size += int64(len(p))
	if s.size <= inMemory {
		s.memory = append(s.memory, p...)
		return len(p), nil
	}

	if err := s.writeFile(p); err != nil {
		return 0, fmt.Errorf("a stream above %s needs space in the temporary directory: %w",
			humanize.Size(inMemory), err)
	}

	return len(p), nil
}

func (s *spool) writeFile(p []byte) (err error) {
	if s.file == nil {
		if s.file, err = os.CreateTemp("", "kubectl-mssql-sql-"); err != nil {
			return err
		}

		s.named = os.Remove(s.file.Name()) != nil
		p = append(s.memory, p...)
		s.memory = nil
	}

	_, err = s.file.Write(p)

	return err
}

func (s *spool) open() (io.ReadCloser, error) {
	if s.file == nil {
		return io.NopCloser(bytes.NewReader(s.memory)), nil
	}

	return io.NopCloser(io.NewSectionReader(s.file, 0, s.size)), nil
}

func (s *spool) remove() {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.removed = true
	if s.file != nil {
		_ = s.file.Close() // its content is not needed any more
	}

	if s.named {
		_ = os.Remove(s.file.Name()) // nothing else can remove it
	}
}
