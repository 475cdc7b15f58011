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

// errGone means that the connection has ended, or has been silent for too long.
var errGone = errors.New("the sender is gone")

// input gives the reads of a pipe a deadline. A connection can break without the kubelet noticing, and the session must
// then release its lock.
type input struct {
	done <-chan struct{}
	// full has what was read, and empty the buffers to read into. last is the buffer of rest.
	full, empty chan []byte
	last, rest  []byte
}

func newInput(ctx context.Context, r io.Reader) *bufio.Reader {
	const buffers, bufferBytes = 4, 256 << 10
	in := &input{done: ctx.Done(), full: make(chan []byte, buffers), empty: make(chan []byte, buffers)}
	for range buffers {
		in.empty <- make([]byte, bufferBytes)
	}

	go in.fill(r)

	return bufio.NewReader(in)
}

func (in *input) fill(r io.Reader) {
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
func (in *input) Read(p []byte) (int, error) {
	if len(in.rest) == 0 {
		if in.last != nil {
			in.empty <- in.last
		}

		in.last = nil
		silence := time.NewTimer(upload.Silence)
		defer silence.Stop()

		select {
		case in.last = <-in.full:
		case <-silence.C:
		case <-in.done:
		}

		in.rest = in.last
		if in.last == nil {
			return 0, errGone
		}
	}

	n := copy(p, in.rest)
	in.rest = in.rest[n:]

	return n, nil
}
