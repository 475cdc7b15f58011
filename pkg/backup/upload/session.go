package upload

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Exec runs the receiver in a pod, and returns when that has ended or ctx is done.
type Exec func(ctx context.Context, stdin io.Reader, stdout io.Writer) error

var (
	errNoResponse = fmt.Errorf("the pod has not responded for %s", humanize.Duration(Silence))
	errEnded      = errors.New("the connection has ended")
)

// session is the sender's end.
type session struct {
	io.Writer
	// firstReply gets the first reply. ended is closed after the last one, and then held and err may be read.
	firstReply chan Reply
	ended      chan struct{}
	held       map[int]Mark
	err        error
	stop       context.CancelCauseFunc
}

// openSession starts the receiver. The caller must call wait.
func openSession(ctx context.Context, exec Exec) *session {
	ctx, stop := context.WithCancelCause(ctx)
	stdin, requests := io.Pipe()
	replies, stdout := io.Pipe()
	s := &session{
		Writer:     requests,
		firstReply: make(chan Reply, 1),
		ended:      make(chan struct{}),
		held:       map[int]Mark{},
		stop:       stop,
	}
	context.AfterFunc(ctx, func() { stdout.CloseWithError(context.Cause(ctx)) })
	go func() { stdout.CloseWithError(exec(ctx, stdin, stdout)) }()
	go func() {
		s.err = s.readReplies(replies)
		close(s.ended)
		_ = requests.Close()
		stop(nil)
	}()

	return s
}

// readReplies returns nil after the reply Done.
func (s *session) readReplies(replies io.Reader) error {
	silence := time.AfterFunc(Silence, func() { s.stop(errNoResponse) })
	defer silence.Stop()

	for d, first := json.NewDecoder(replies), true; ; first = false {
		var r Reply
		switch err := d.Decode(&r); {
		case errors.Is(err, io.EOF):
			return errEnded
		case err != nil:
			return err
		case r.Refusal != nil:
			return r.Refusal
		case r.Done:
			return nil
		case first:
			s.firstReply <- r
		}

		silence.Reset(Silence)

		for i, m := range r.Held {
			s.held[i] = m
		}
	}
}

// waitForResult returns the result of the session. failure is that of its writing side; unless it is about a file,
// the replies explain it.
func (s *session) waitForResult(failure error) error {
	if _, local := errors.AsType[*FileError](failure); local {
		s.stop(failure)
		<-s.ended

		return failure
	}

	<-s.ended

	return s.err
}

// Remove deletes an upload, unless it has another owner. owner can be empty.
func Remove(ctx context.Context, exec Exec, id, owner string) error {
	s := openSession(ctx, exec)
	return s.waitForResult(json.NewEncoder(s).Encode(Request{ID: id, Owner: owner, Remove: true}))
}
