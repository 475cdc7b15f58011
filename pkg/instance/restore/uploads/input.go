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

// errSenderGone means that the connection has ended, or has delivered nothing for too long.
var errSenderGone = errors.New("the sender is gone")

// timeoutReader gives the reads of a pipe a deadline. A connection can break without the kubelet noticing, and the
// session must then release its lock.
type timeoutReader struct {
	done <-chan struct{}
	// filledBuffers has the buffers that were read into, and freeBuffers has those that are free.
	filledBuffers, freeBuffers chan []byte
	// current is the buffer that Read is handing out, and unread is what is left of it.
	current, unread []byte
}

// newTimeoutReader wraps r in a buffered reader whose reads time out, because a broken connection can block r forever.
// A goroutine reads ahead from r until r fails or ctx ends.
func newTimeoutReader(ctx context.Context, r io.Reader) *bufio.Reader {
	const buffers, bufferBytes = 4, 256 << 10
	in := &timeoutReader{
		done:          ctx.Done(),
		filledBuffers: make(chan []byte, buffers),
		freeBuffers:   make(chan []byte, buffers),
	}
	for range buffers {
		in.freeBuffers <- make([]byte, bufferBytes)
	}

	go in.readAhead(r)

	return bufio.NewReader(in)
}

// readAhead fills free buffers from r, until r fails or the session ends.
func (in *timeoutReader) readAhead(r io.Reader) {
	defer close(in.filledBuffers)

	for {
		select {
		case b := <-in.freeBuffers:
			n, err := io.ReadAtLeast(r, b[:cap(b)], 1)
			if err != nil {
				return
			}

			in.filledBuffers <- b[:n]
		case <-in.done:
			return
		}
	}
}

// Read implements [io.Reader]. It returns errSenderGone if the input has ended, or if nothing arrives for
// upload.ResponseTimeout.
func (in *timeoutReader) Read(p []byte) (int, error) {
	// The current buffer is used up, so give it back, and wait for the next one.
	if len(in.unread) == 0 {
		if in.current != nil {
			in.freeBuffers <- in.current
		}

		in.current = nil
		timeout := time.NewTimer(upload.ResponseTimeout)
		defer timeout.Stop()

		select {
		case in.current = <-in.filledBuffers:
		case <-timeout.C:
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
