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

// Serve is the main loop of the child process that transfers backups. It reads requests from the parent, runs them, and
// writes replies. When the input ends, as it does if the parent dies, it cancels the running transfers and returns.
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

// server is the state of one call of [Serve].
type server struct {
	open      Opener
	target    target
	store     store.Store // of target; its connections serve many files
	transfers sync.WaitGroup

	mu      sync.Mutex
	out     *json.Encoder
	running map[uint64]context.CancelFunc
}

// handleRequest cancels a transfer, or starts one in the background. It reuses the open store if the
// target is the same.
func (s *server) handleRequest(ctx context.Context, incoming request) {
	if incoming.Action == actionCancel {
		s.cancelTransfer(incoming.ID)
		return
	}

	if s.store == nil || !reflect.DeepEqual(incoming.Target, s.target) {
		opened, err := s.open(incoming.Target.Location, incoming.Target.Credentials)
		if err != nil {
			s.sendReply(reply{ID: incoming.ID, Finished: true, Failure: toChildError(err)})
			return
		}

		s.store = opened
		s.target = incoming.Target
	}

	ctx, cancel := context.WithCancel(ctx)
	s.mu.Lock()
	s.running[incoming.ID] = cancel
	s.mu.Unlock()
	mover := Direct{s.store}
	s.transfers.Go(func() {
		defer s.cancelTransfer(incoming.ID)
		s.runTransfer(ctx, mover, incoming)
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

// runTransfer carries out one transfer. It sends the progress to the parent once a second, and at last the result.
func (s *server) runTransfer(ctx context.Context, mover Mover, transfer request) {
	var bytesDone atomic.Int64
	result := make(chan reply, 1)
	go func() {
		var content Content
		var err error

		switch transfer.Action {
		case actionUpload:
			content, err = mover.Upload(ctx, transfer.File, transfer.Key, bytesDone.Store)
		case actionDownload:
			err = mover.Download(ctx, transfer.Key, transfer.File, transfer.Want, bytesDone.Store)
		case actionSeal:
			content, err = mover.Seal(ctx, transfer.File, transfer.SealedFile, transfer.Recipient)
		default:
			err = fmt.Errorf("the action %q is unknown", transfer.Action)
		}

		result <- reply{
			ID:       transfer.ID,
			Done:     bytesDone.Load(),
			Finished: true,
			Content:  content,
			Failure:  toChildError(err),
		}
	}()
	tick := time.NewTicker(reportInterval)
	defer tick.Stop()

	for {
		select {
		case <-tick.C:
			s.sendReply(reply{ID: transfer.ID, Done: bytesDone.Load()})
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

// waitForTransfers waits until all transfers have ended, but for at most exitGracePeriod.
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
