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
	errNoResponse = fmt.Errorf("the pod has not responded for %s", humanize.Duration(ResponseTimeout))
	errEnded      = errors.New("the connection has ended")
)

// session is the sender's end of one run of the receiver. What is written to it goes to the receiver's standard input.
type session struct {
	io.Writer
	// firstReply gets the first reply. ended is closed after the last one, and then held and err may be read.
	firstReply chan Reply
	ended      chan struct{}
	held       map[int]Mark
	err        error
	stop       context.CancelCauseFunc
}

// openSession starts the receiver, and reads its replies in the background. The caller must call waitForResult.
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

// readReplies reads the receiver's replies until the session ends, and records in s.held how much of each file has
// arrived. It returns nil if the receiver reports success. It stops the session if no reply arrives within
// [ResponseTimeout].
func (s *session) readReplies(replies io.Reader) error {
	watchdog := time.AfterFunc(ResponseTimeout, func() { s.stop(errNoResponse) })
	defer watchdog.Stop()

	decoder := json.NewDecoder(replies)
	for isFirst := true; ; isFirst = false {
		var reply Reply
		switch err := decoder.Decode(&reply); {
		case errors.Is(err, io.EOF):
			return errEnded
		case err != nil:
			return err
		case reply.Refusal != nil:
			return reply.Refusal
		case reply.Done:
			return nil
		case isFirst:
			s.firstReply <- reply
		}

		watchdog.Reset(ResponseTimeout)

		for i, m := range reply.Held {
			s.held[i] = m
		}
	}
}

// waitForResult waits until the session has ended, and returns its result. writeErr is the error of the sending side,
// or nil. It is returned only if it is about a local file; any other one is better explained by the replies.
func (s *session) waitForResult(writeErr error) error {
	if _, isLocal := errors.AsType[*FileError](writeErr); isLocal {
		s.stop(writeErr)
		<-s.ended

		return writeErr
	}

	<-s.ended

	return s.err
}

// Remove deletes an upload from the pod, unless it belongs to another object than the one with ownerUID, which can be
// empty.
func Remove(ctx context.Context, exec Exec, id, ownerUID string) error {
	s := openSession(ctx, exec)
	return s.waitForResult(json.NewEncoder(s).Encode(Request{ID: id, Owner: ownerUID, Remove: true}))
}
