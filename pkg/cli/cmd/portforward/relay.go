package portforward

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
)

// relay connects a local port with the pods behind a Service.
type relay struct {
	// servicePods are those that the Service leads to now.
	servicePods func(context.Context) ([]string, error)
	dial        func(ctx context.Context, pod string) (net.Conn, error)
	clk         clock.WithTicker
	// streams take what the user should know, one line for each change.
	streams *iostreams.IOStreams

	mu          sync.Mutex
	podByConn   map[net.Conn]string // local connections, with their pods
	lastMessage string
}

// podCheckInterval is how often the pods of open connections are compared with those behind the Service.
const podCheckInterval = time.Second

// acceptConnections accepts connections until the context ends.
func (r *relay) acceptConnections(ctx context.Context, l net.Listener) error {
	r.podByConn = map[net.Conn]string{}
	var all sync.WaitGroup
	defer all.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := context.AfterFunc(ctx, func() {
		_ = l.Close()
		r.closeConnections(func(string) bool { return true })
	})
	defer stop()
	ticker := r.clk.NewTicker(podCheckInterval)
	defer ticker.Stop()
	all.Go(func() { r.closeStaleConnectionsLoop(ctx, ticker) })

	for {
		c, err := l.Accept()
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil:
			return fmt.Errorf("accept a connection on %s: %w", l.Addr(), err)
		}

		all.Go(func() {
			defer func() { _ = c.Close() }()

			if err := r.relayConnection(ctx, c); err != nil && ctx.Err() == nil {
				r.printUnlessRepeated(iostreams.MarkWarn, "%v", err)
			}
		})
	}
}

// relayConnection relays one connection until either end closes it.
func (r *relay) relayConnection(ctx context.Context, local net.Conn) error {
	pods, err := r.servicePods(ctx)
	if err != nil {
		return err
	}

	if len(pods) == 0 {
		return errors.New("no server takes connections now; the application must try again")
	}

	remote, err := r.dial(ctx, pods[0])
	if err != nil {
		return err
	}

	defer func() { _ = remote.Close() }()
	r.mu.Lock()
	r.podByConn[local] = pods[0]
	r.mu.Unlock()
	defer func() {
		r.mu.Lock()
		delete(r.podByConn, local)
		r.mu.Unlock()
	}()

	if ctx.Err() != nil {
		return nil
	}

	r.printUnlessRepeated(iostreams.MarkOK, "connected to %s", pods[0])

	done := make(chan struct{}, 2)
	for _, way := range [][2]net.Conn{{remote, local}, {local, remote}} {
		go func() {
			_, _ = io.Copy(way[0], way[1]) // an error is the end of the connection, which both sides see
			done <- struct{}{}
		}()
	}

	<-done
	_, _ = remote.Close(), local.Close()
	<-done

	return nil
}

// closeStaleConnectionsLoop ends connections to pods that the Service no longer leads to. A former primary would keep them.
func (r *relay) closeStaleConnectionsLoop(ctx context.Context, ticker clock.Ticker) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C():
		}

		r.mu.Lock()
		idle := len(r.podByConn) == 0
		r.mu.Unlock()

		if idle {
			continue
		}

		pods, err := r.servicePods(ctx)
		if err != nil {
			continue // what is not known ends nothing
		}

		if left := r.closeConnections(func(pod string) bool { return !slices.Contains(pods, pod) }); len(left) > 0 {
			r.printUnlessRepeated(iostreams.MarkWarn, "closed the connections to %s: new ones reach another server",
				strings.Join(left, ", "))
		}
	}
}

// closeConnections closes the connections to certain pods, and names these.
func (r *relay) closeConnections(to func(pod string) bool) []string {
	r.mu.Lock()
	defer r.mu.Unlock()

	var pods []string
	for c, pod := range r.podByConn {
		if to(pod) {
			_ = c.Close()
			pods = append(pods, pod)
		}
	}

	slices.Sort(pods)

	return slices.Compact(pods)
}

// printUnlessRepeated writes a line, unless it is the one that was written last: a pool opens many connections.
func (r *relay) printUnlessRepeated(mark iostreams.Mark, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	r.mu.Lock()
	defer r.mu.Unlock()

	if text != r.lastMessage {
		r.lastMessage = text
		fmt.Fprintf(r.streams.ErrOut, "%s %s\n", r.streams.Mark(mark), text)
	}
}
