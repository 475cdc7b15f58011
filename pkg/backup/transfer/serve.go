package transfer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// MemoryLimit is the soft limit for the Go runtime of the child. A transfer streams, so it needs far less.
const MemoryLimit = 192 << 20

const (
	reportInterval = time.Second
	// exitGracePeriod is how long canceled transfers can clean up when the parent is gone.
	exitGracePeriod = 5 * time.Second
)

// Serve is the child's side of a [Child]. It runs the transfers that arrive on in until in ends, which it also does
// when the parent dies. Then it cancels those that still run.
func Serve(ctx context.Context, in io.Reader, out io.Writer, open Opener) error {
	ctx, cancel := context.WithCancel(ctx)
	s := &server{out: json.NewEncoder(out), open: open, running: map[uint64]context.CancelFunc{}}
	defer s.waitForTransfers()
	defer cancel()

	for requests := json.NewDecoder(in); ; {
		var r request
		if err := requests.Decode(&r); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return errors.New("standard input is not from an instance manager") // the cause can quote a credential
		}

		s.handleRequest(ctx, r)
	}
}

type server struct {
	open      Opener
	target    target
	store     store.Store // of target; its connections serve many files
	transfers sync.WaitGroup

	mu      sync.Mutex
	out     *json.Encoder
	running map[uint64]context.CancelFunc
}

func (s *server) handleRequest(ctx context.Context, r request) {
	if r.Action == actionCancel {
		s.cancelTransfer(r.ID)
		return
	}

	if s.store == nil || !reflect.DeepEqual(r.Target, s.target) {
		opened, err := s.open(r.Target.Location, r.Target.Credentials)
		if err != nil {
			s.sendReply(reply{ID: r.ID, Finished: true, Failure: toChildError(err)})
			return
		}

		s.store = opened
		s.target = r.Target
	}

	ctx, cancel := context.WithCancel(ctx)
	s.mu.Lock()
	s.running[r.ID] = cancel
	s.mu.Unlock()
	mover := Direct{s.store}
	s.transfers.Go(func() {
		defer s.cancelTransfer(r.ID)
		s.runTransfer(ctx, mover, r)
	})
}

func (s *server) cancelTransfer(id uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if cancel := s.running[id]; cancel != nil {
		cancel()
		delete(s.running, id)
	}
}

func (s *server) runTransfer(ctx context.Context, mover Mover, r request) {
	var done atomic.Int64
	result := make(chan reply, 1)
	go func() {
		var content Content
		err := fmt.Errorf("the action %q is unknown", r.Action)
		if r.Action == actionUpload {
			content, err = mover.Upload(ctx, r.File, r.Key, done.Store)
		} else if r.Action == actionDownload {
			err = mover.Download(ctx, r.Key, r.File, r.Want, done.Store)
		}

		result <- reply{ID: r.ID, Done: done.Load(), Finished: true, Content: content, Failure: toChildError(err)}
	}()
	tick := time.NewTicker(reportInterval)
	defer tick.Stop()

	for {
		select {
		case <-tick.C:
			s.sendReply(reply{ID: r.ID, Done: done.Load()})
		case last := <-result:
			s.sendReply(last)
			return
		}
	}
}

func (s *server) sendReply(r reply) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_ = s.out.Encode(r) // fails only when the parent is gone, and then the input ends
}

func (s *server) waitForTransfers() {
	ended := make(chan struct{})
	go func() {
		s.transfers.Wait()
		close(ended)
	}()
	limit := time.NewTimer(exitGracePeriod)
	defer limit.Stop()

	select {
	case <-ended:
	case <-limit.C:
	}
}
