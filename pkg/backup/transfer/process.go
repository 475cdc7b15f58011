package transfer

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"sync"
	"time"
)

// process is the parent's side of one run of the child.
type process struct {
	stdin *os.File
	kill  func()

	writing sync.Mutex

	mu      sync.Mutex
	waiting map[uint64]*mailbox
	over    bool        // takes no more work
	exit    *childError // set when it has exited
}

// mailbox holds the newest reply, so a slow caller delays no other.
type mailbox struct {
	replies chan reply
	last    reply
}

func (m *mailbox) put(r reply) {
	if m.last.Finished {
		return
	}

	select {
	case <-m.replies:
	default:
	}

	m.last = r
	m.replies <- r
}

func startProcess(start Starter) (*process, error) {
	childIn, stdin, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("cannot start the transfer process: %w", err)
	}

	defer func() { _ = childIn.Close() }()

	stdout, childOut, err := os.Pipe()
	if err != nil {
		_ = stdin.Close()
		return nil, fmt.Errorf("cannot start the transfer process: %w", err)
	}

	defer func() { _ = childOut.Close() }()

	wait, kill, err := start(childIn, childOut)
	if err != nil {
		_, _ = stdin.Close(), stdout.Close()
		// Not wrapped: a missing program must not look like a missing file of the spool.
		return nil, fmt.Errorf("cannot start the transfer process: %s", err.Error())
	}

	p := &process{stdin: stdin, kill: kill, waiting: map[uint64]*mailbox{}}
	go p.receive(stdout, wait)

	return p, nil
}

// receive passes replies on until the output ends, and then fails the transfers that are left.
func (p *process) receive(stdout *os.File, wait func() string) {
	for replies := json.NewDecoder(stdout); ; {
		var r reply
		if replies.Decode(&r) != nil {
			break
		}

		p.mu.Lock()
		if m := p.waiting[r.ID]; m != nil {
			m.put(r)
		}

		p.mu.Unlock()
	}

	p.stop()
	_ = stdout.Close()
	exit := &childError{Text: "the transfer process " + wait()}
	p.mu.Lock()
	defer p.mu.Unlock()

	p.exit = exit
	for _, m := range p.waiting {
		m.put(reply{Done: m.last.Done, Finished: true, Failure: exit})
	}
}

// submit sends a request, and its cancellation when ctx ends. It does not block, even if the child does not read.
func (p *process) submit(ctx context.Context, r request) (replies <-chan reply, forget func()) {
	m := &mailbox{replies: make(chan reply, 1)}
	p.mu.Lock()

	p.waiting[r.ID] = m
	if p.exit != nil {
		m.put(reply{Finished: true, Failure: p.exit})
	}

	p.mu.Unlock()
	forgotten := make(chan struct{})
	go func() {
		p.send(r)

		select {
		case <-ctx.Done():
		case <-forgotten:
		}

		if ctx.Err() != nil {
			p.send(request{ID: r.ID, Action: actionCancel})
		}
	}()

	return m.replies, func() {
		close(forgotten)
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.waiting, r.ID)
	}
}

func (p *process) send(r request) {
	p.writing.Lock()
	defer p.writing.Unlock()
	_ = json.NewEncoder(p.stdin).Encode(r) // fails only when the child exits, which receive reports
}

func (p *process) isOver() bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	return p.over
}

// stop ends the child's input, at which it exits. One that does not is killed.
func (p *process) stop() {
	p.mu.Lock()
	defer p.mu.Unlock()

	if !p.over {
		p.over = true
		_ = p.stdin.Close()
		time.AfterFunc(2*exitGrace, p.kill)
	}
}

func (p *process) abandon() {
	p.stop()
	p.kill()
}
