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

	mu        sync.Mutex
	mailboxes map[uint64]*mailbox
	stopped   bool        // takes no more work
	exitErr   *childError // set when it has exited
}

// mailbox holds the newest reply, so a slow caller delays no other.
type mailbox struct {
	replies chan reply
	last    reply
}

// replaceReply puts a reply into the mailbox in place of an unread one. It ignores replies after the final one.
func (m *mailbox) replaceReply(r reply) {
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

// startProcess starts the child process with pipes as its standard input and output, and reads its replies in the
// background.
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
		_ = stdin.Close()
		_ = stdout.Close()

		// The error is not wrapped, because a missing program must not look like a missing file of the spool.
		return nil, fmt.Errorf("cannot start the transfer process: %s", err.Error())
	}

	p := &process{stdin: stdin, kill: kill, mailboxes: map[uint64]*mailbox{}}
	go p.receiveReplies(stdout, wait)

	return p, nil
}

// receiveReplies passes replies on until the output ends, and then fails the transfers that are left.
func (p *process) receiveReplies(stdout *os.File, wait func() string) {
	for replies := json.NewDecoder(stdout); ; {
		var r reply
		if replies.Decode(&r) != nil {
			break
		}

		p.mu.Lock()
		if m := p.mailboxes[r.ID]; m != nil {
			m.replaceReply(r)
		}

		p.mu.Unlock()
	}

	p.closeInput()
	_ = stdout.Close()
	exit := &childError{Text: "the transfer process " + wait()}
	p.mu.Lock()
	defer p.mu.Unlock()

	p.exitErr = exit
	for _, m := range p.mailboxes {
		m.replaceReply(reply{Done: m.last.Done, Finished: true, Failure: exit})
	}
}

// submitRequest sends a request, and its cancellation when ctx ends. It does not block, even if the child does not
// read. The caller must call forget when it no longer reads the replies.
func (p *process) submitRequest(ctx context.Context, transfer request) (replies <-chan reply, forget func()) {
	box := &mailbox{replies: make(chan reply, 1)}
	p.mu.Lock()

	p.mailboxes[transfer.ID] = box
	if p.exitErr != nil {
		box.replaceReply(reply{Finished: true, Failure: p.exitErr})
	}

	p.mu.Unlock()
	forgotten := make(chan struct{})
	go func() {
		p.sendRequest(transfer)

		select {
		case <-ctx.Done():
		case <-forgotten:
		}

		if ctx.Err() != nil {
			p.sendRequest(request{ID: transfer.ID, Action: actionCancel})
		}
	}()

	return box.replies, func() {
		close(forgotten)
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.mailboxes, transfer.ID)
	}
}

func (p *process) sendRequest(r request) {
	p.writing.Lock()
	defer p.writing.Unlock()
	_ = json.NewEncoder(p.stdin).Encode(r) // This fails only if the child exits, which receiveReplies reports.
}

func (p *process) isStopped() bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	return p.stopped
}

// closeInput closes the child's standard input, which makes it exit. A child that does not exit in time is killed.
func (p *process) closeInput() {
	p.mu.Lock()
	defer p.mu.Unlock()

	if !p.stopped {
		p.stopped = true
		_ = p.stdin.Close()
		time.AfterFunc(2*exitGracePeriod, p.kill)
	}
}

func (p *process) killNow() {
	p.closeInput()
	p.kill()
}
