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
	errSilent = fmt.Errorf("the pod has not responded for %s", humanize.Duration(Silence))
	errEnded  = errors.New("the connection has ended")
)

// session is the sender's end.
type session struct {
	io.Writer
	// first gets the first reply. ended is closed after the last one, and then held and err may be read.
	first chan Reply
	ended chan struct{}
	held  map[int]Mark
	err   error
	stop  context.CancelCauseFunc
}

// open starts the receiver. The caller must call wait.
func open(ctx context.Context, exec Exec) *session {
	ctx, stop := context.WithCancelCause(ctx)
	stdin, requests := io.Pipe()
	replies, stdout := io.Pipe()
	s := &session{
		Writer: requests,
		first:  make(chan Reply, 1),
		ended:  make(chan struct{}),
		held:   map[int]Mark{},
		stop:   stop,
	}
	context.AfterFunc(ctx, func() { stdout.CloseWithError(context.Cause(ctx)) })
	go func() { stdout.CloseWithError(exec(ctx, stdin, stdout)) }()
	go func() {
		s.err = s.listen(replies)
		close(s.ended)
		_ = requests.Close()
		stop(nil)
	}()

	return s
}

// listen returns nil after the reply Done.
func (s *session) listen(replies io.Reader) error {
	silence := time.AfterFunc(Silence, func() { s.stop(errSilent) })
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
			s.first <- r
		}

		silence.Reset(Silence)

		for i, m := range r.Held {
			s.held[i] = m
		}
	}
}

// wait returns the result of the session. failure is that of its writing side; unless it is about a file,
// the replies explain it.
func (s *session) wait(failure error) error {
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
	s := open(ctx, exec)
	return s.wait(json.NewEncoder(s).Encode(Request{ID: id, Owner: owner, Remove: true}))
}
