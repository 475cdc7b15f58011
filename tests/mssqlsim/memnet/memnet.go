// Package memnet is a network in memory, for tests that run servers in virtual time.
//
// The clock of testing/synctest stands still while a goroutine waits for a socket. It advances while goroutines wait
// for the connections of this package.
package memnet

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"syscall"

	"google.golang.org/grpc/test/bufconn"
)

const (
	// bufferSize is how many bytes a connection takes in each direction before a write waits for the reader.
	bufferSize = 32 << 10

	firstFreePort = 20000
)

// Network is one machine on which only ports matter: every host name and IP address leads to it.
// The zero value is ready to use.
type Network struct {
	mu         sync.Mutex
	listeners  map[string]*listener // by port
	portsGiven int
}

// FreePorts returns ports that it has not returned before.
func (n *Network) FreePorts(count int) ([]int, error) {
	n.mu.Lock()
	defer n.mu.Unlock()

	ports := make([]int, count)
	for i := range ports {
		ports[i] = firstFreePort + n.portsGiven
		n.portsGiven++
	}

	return ports, nil
}

// Listen fails with EADDRINUSE if the port has a listener.
func (n *Network) Listen(_ context.Context, _, address string) (net.Listener, error) {
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}

	loopback, err := netip.ParseAddrPort("127.0.0.1:" + port)
	if err != nil {
		return nil, fmt.Errorf("listen on %s: %w", address, err)
	}

	n.mu.Lock()
	defer n.mu.Unlock()

	if n.listeners[port] != nil {
		return nil, &net.OpError{Op: "listen", Net: "tcp", Err: syscall.EADDRINUSE}
	}

	if n.listeners == nil {
		n.listeners = map[string]*listener{}
	}

	l := &listener{pipes: bufconn.Listen(bufferSize), network: n, port: port, addr: net.TCPAddrFromAddrPort(loopback)}
	n.listeners[port] = l

	return l, nil
}

// DialContext fails with ECONNREFUSED if the port has no listener.
func (n *Network) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}

	n.mu.Lock()
	l := n.listeners[port]
	n.mu.Unlock()

	refused := &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
	if l == nil {
		return nil, refused
	}

	pipe, err := l.pipes.DialContext(ctx)
	if err != nil {
		return nil, errors.Join(refused, ctx.Err())
	}

	return conn{Conn: pipe, addr: l.addr}, nil
}

type listener struct {
	pipes   *bufconn.Listener
	network *Network
	port    string
	addr    net.Addr
}

func (l *listener) Addr() net.Addr { return l.addr }

func (l *listener) Accept() (net.Conn, error) {
	pipe, err := l.pipes.Accept()
	if err != nil {
		return nil, net.ErrClosed
	}

	return conn{Conn: pipe, addr: l.addr}, nil
}

// Close frees the port. A second call leaves a later listener of that port alone.
func (l *listener) Close() error {
	l.network.mu.Lock()
	defer l.network.mu.Unlock()

	if l.network.listeners[l.port] == l {
		delete(l.network.listeners, l.port)
	}

	return l.pipes.Close()
}

// conn has a TCP address, which servers parse and log. Both ends show that of the listener.
type conn struct {
	net.Conn
	addr net.Addr
}

func (c conn) LocalAddr() net.Addr { return c.addr }

func (c conn) RemoteAddr() net.Addr { return c.addr }
