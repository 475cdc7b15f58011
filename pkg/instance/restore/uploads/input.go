//go:build linux

package uploads

import (
	"bufio"
	"context"
	"errors"
	"io"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
)

// errSenderGone means that the connection has ended, or has been silent for too long.
var errSenderGone = errors.New("the sender is gone")

// timeoutReader gives the reads of a pipe a deadline. A connection can break without the kubelet noticing, and the
// session must then release its lock.
type timeoutReader struct {
	done <-chan struct{}
	// full has what was read, and empty the buffers to read into. last is the buffer of rest.
	full, empty     chan []byte
	current, unread []byte
}

func newTimeoutReader(ctx context.Context, r io.Reader) *bufio.Reader {
	const buffers, bufferBytes = 4, 256 << 10
	in := &timeoutReader{done: ctx.Done(), full: make(chan []byte, buffers), empty: make(chan []byte, buffers)}
	for range buffers {
		in.empty <- make([]byte, bufferBytes)
	}

	go in.readAhead(r)

	return bufio.NewReader(in)
}

func (in *timeoutReader) readAhead(r io.Reader) {
	defer close(in.full)

	for {
		select {
		case b := <-in.empty:
			n, err := io.ReadAtLeast(r, b[:cap(b)], 1)
			if err != nil {
				return
			}

			in.full <- b[:n]
		case <-in.done:
			return
		}
	}
}

// Read implements [io.Reader].
func (in *timeoutReader) Read(p []byte) (int, error) {
	if len(in.unread) == 0 {
		if in.current != nil {
			in.empty <- in.current
		}

		in.current = nil
		silence := time.NewTimer(upload.Silence)
		defer silence.Stop()

		select {
		case in.current = <-in.full:
		case <-silence.C:
		case <-in.done:
		}

		in.unread = in.current
		if in.current == nil {
			return 0, errSenderGone
		}
	}

	n := copy(p, in.unread)
	in.unread = in.unread[n:]

	return n, nil
}
