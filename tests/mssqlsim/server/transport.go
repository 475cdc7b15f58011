package server

import (
	"bufio"
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// Limits of the endpoint transport.
const (
	dialTimeout      = 10 * time.Second
	handshakeTimeout = 10 * time.Second
	lingerTimeout    = 200 * time.Millisecond
	maxEndpointFrame = 256 << 20
	alpnEndpoint     = "mssqlsim-endpoint"
)

// Dialer opens TCP connections; tests use it to cut the network.
type Dialer func(ctx context.Context, network, address string) (net.Conn, error)

// ListenFunc opens a TCP port.
type ListenFunc func(ctx context.Context, network, address string) (net.Listener, error)

// transport implements the mirroring endpoint: its listener, and its links to other replicas. The methods that take an
// effect are called by the host's applier, and must not block.
type transport struct {
	host     *host
	dial     Dialer
	openPort ListenFunc
	gates    []*gate
	log      func(string)

	// lastListen is the newest Listen effect. While isCutOff is set, the port stays closed regardless of it.
	lastListen engine.Listen
	isCutOff   bool

	ctx        context.Context
	cancel     context.CancelFunc
	goroutines sync.WaitGroup

	// spawnMu guards ended, so that no goroutine starts after stop has begun to wait.
	spawnMu sync.Mutex
	ended   bool

	mu       sync.Mutex
	listener net.Listener
	// listenerVersion rises with each change of the listener.
	listenerVersion int
	links           map[engine.LinkID]*link
	// lastAcceptedID is the ID of the last accepted link. Accepted links have even IDs.
	lastAcceptedID engine.LinkID
}

func newTransport(h *host, dial Dialer, listen ListenFunc, gates []*gate, log func(string)) *transport {
	ctx, cancel := context.WithCancel(context.Background())

	return &transport{
		host:     h,
		dial:     dial,
		openPort: listen,
		gates:    gates,
		log:      log,
		ctx:      ctx,
		cancel:   cancel,
		links:    map[engine.LinkID]*link{},
	}
}

// link is one connection to a peer.
type link struct {
	id     engine.LinkID
	conn   net.Conn // nil while dialling
	cancel context.CancelFunc
	out    sendQueue
	// lingers is set once the final message is queued. The link then gets lingerTimeout to send it.
	lingers atomic.Bool
}

// sendQueue is an unbounded queue of encoded messages: the engine's session time-out
// bounds how long a peer may stay silent, and with it what piles up here.
type sendQueue struct {
	mu     sync.Mutex
	frames [][]byte
	closed bool
	ready  chan struct{}
}

func (q *sendQueue) push(b []byte) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.frames = append(q.frames, b)
	select {
	case q.ready <- struct{}{}:
	default:
	}
}

func (q *sendQueue) takeAll() [][]byte {
	q.mu.Lock()
	defer q.mu.Unlock()
	f := q.frames
	q.frames = nil

	return f
}

// setCutOff closes or reopens the port: where a network drops the endpoint's packets, new connections fail too.
func (t *transport) setCutOff(on bool) {
	t.isCutOff = on
	t.updateListener(t.lastListen)
}

// updateListener closes the endpoint's port, and opens it again if the effect asks for that.
func (t *transport) updateListener(e engine.Listen) {
	t.lastListen = e
	t.mu.Lock()
	old := t.listener
	t.listener = nil
	t.listenerVersion++
	t.mu.Unlock()

	if old != nil {
		_ = old.Close()
	}

	if !e.Open || t.isCutOff || t.ctx.Err() != nil {
		return
	}

	address := net.JoinHostPort(e.IP, strconv.Itoa(e.Port))
	t.mu.Lock()
	t.listenerVersion++
	version := t.listenerVersion
	t.mu.Unlock()

	l, err := t.openPort(t.ctx, "tcp", address)
	if err == nil {
		t.adoptListener(l, version)
		return
	}

	// A former owner of the port may still be going away; the applier must not wait for it.
	t.goUnlessStopped(func() {
		deadline := time.Now().Add(30 * time.Second)
		for errors.Is(err, syscall.EADDRINUSE) && time.Now().Before(deadline) {
			select {
			case <-t.ctx.Done():
				return
			case <-time.After(20 * time.Millisecond):
			}

			if l, err = t.openPort(t.ctx, "tcp", address); err == nil {
				t.adoptListener(l, version)
				return
			}
		}

		t.log(fmt.Sprintf("The Database Mirroring endpoint cannot listen on port %d: %v", e.Port, err))
	})
}

// adoptListener starts to accept links on a new listener. It closes the listener instead if the endpoint has changed
// since this version.
func (t *transport) adoptListener(l net.Listener, version int) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.listenerVersion != version || t.ctx.Err() != nil {
		_ = l.Close()
		return
	}

	t.listener = l
	t.goUnlessStopped(func() { t.acceptLinks(l) })
}

func (t *transport) acceptLinks(l net.Listener) {
	for {
		conn, err := l.Accept()
		if err != nil {
			if errors.Is(err, net.ErrClosed) || t.ctx.Err() != nil {
				return
			}

			select {
			case <-t.ctx.Done():
				return
			case <-time.After(50 * time.Millisecond):
			}

			continue
		}

		if !t.goUnlessStopped(func() { t.serveIncoming(conn) }) {
			_ = conn.Close()
		}
	}
}

// serveIncoming authenticates a connection that a peer has opened, and serves it as a new link.
func (t *transport) serveIncoming(raw net.Conn) {
	conn, peerCert, err := t.handshakeTLS(t.ctx, raw, asTLSServer)
	if err != nil {
		_ = raw.Close()
		if !errors.Is(err, io.EOF) {
			t.log(fmt.Sprintf("Database Mirroring login attempt failed with error: '%v'. [CLIENT: %s]",
				err, raw.RemoteAddr()))
		}

		return
	}

	ctx, cancel := context.WithCancel(t.ctx)
	l := &link{conn: conn, cancel: cancel}
	t.mu.Lock()
	t.lastAcceptedID += 2
	l.id = t.lastAcceptedID
	t.mu.Unlock()
	t.serveLink(ctx, l, peerCert)
}

// dialLink connects to a peer in the background. The engine learns the outcome through LinkUp or LinkFailed.
func (t *transport) dialLink(e engine.Dial) {
	ctx, cancel := context.WithCancel(t.ctx)
	l := &link{id: e.Link, cancel: cancel}
	l.out.ready = make(chan struct{}, 1)
	t.mu.Lock()
	t.links[e.Link] = l
	t.mu.Unlock()
	t.goUnlessStopped(func() {
		conn, peerCert, err := t.connectToPeer(ctx, e.URL)
		if err != nil {
			t.removeLink(l)

			if ctx.Err() == nil {
				number, text := osError(err)
				t.host.doWithoutWaiting(
					func(now time.Time, in *engine.Instance) { in.LinkFailed(now, e.Link, number, text) },
				)
			}

			cancel()

			return
		}

		t.mu.Lock()
		l.conn = conn
		t.mu.Unlock()
		t.serveLink(ctx, l, peerCert)
	})
}

// connectToPeer returns a TLS connection to an endpoint's URL, and the peer's certificate.
func (t *transport) connectToPeer(ctx context.Context, endpoint string) (net.Conn, []byte, error) {
	u, err := url.Parse(endpoint)
	if err != nil || !strings.EqualFold(u.Scheme, "tcp") || u.Port() == "" {
		return nil, nil, fmt.Errorf("endpoint URL %q is not TCP://host:port", endpoint)
	}

	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()

	raw, err := t.dial(ctx, "tcp", u.Host)
	if err != nil {
		return nil, nil, err
	}

	conn, peerCert, err := t.handshakeTLS(ctx, raw, asTLSClient)
	if err != nil {
		_ = raw.Close()
		return nil, nil, err
	}

	return conn, peerCert, nil
}

// These tell handshakeTLS whether this side has opened the connection.
const (
	asTLSClient = true
	asTLSServer = false
)

// handshakeTLS runs the mutual TLS handshake. Each side proves that it owns the key of the
// certificate that it shows; whether the certificate may connect is the engine's choice.
func (t *transport) handshakeTLS(ctx context.Context, raw net.Conn, isClient bool) (net.Conn, []byte, error) {
	var pair engine.KeyPair
	var ok bool
	t.host.doWithoutWaiting(func(_ time.Time, in *engine.Instance) { pair, ok = in.EndpointIdentity() })

	if !ok {
		return nil, nil, errors.New("the endpoint has no certificate with a private key, or is not started")
	}

	key, err := x509.ParsePKCS8PrivateKey(pair.PKCS8)
	if err != nil {
		return nil, nil, fmt.Errorf("read the endpoint's key: %w", err)
	}

	config := &tls.Config{
		Certificates:           []tls.Certificate{{Certificate: [][]byte{pair.DER}, PrivateKey: key}},
		MinVersion:             tls.VersionTLS12,
		NextProtos:             []string{alpnEndpoint},
		ClientAuth:             tls.RequireAnyClientCert,
		InsecureSkipVerify:     true, // The engine checks the certificate against those in master.
		SessionTicketsDisabled: true,
	}

	raw = &gatedConn{Conn: raw, gates: t.gates}
	conn := tls.Server(raw, config)
	if isClient {
		conn = tls.Client(raw, config)
	}

	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()

	if err := conn.HandshakeContext(ctx); err != nil {
		return nil, nil, err
	}

	peers := conn.ConnectionState().PeerCertificates
	if len(peers) == 0 {
		return nil, nil, errors.New("the peer shows no certificate")
	}

	if err := checkKeyType(peers[0]); err != nil {
		return nil, nil, err
	}

	return conn, bytes.Clone(peers[0].Raw), nil
}

func checkKeyType(c *x509.Certificate) error {
	switch c.PublicKey.(type) {
	case *rsa.PublicKey, *ecdsa.PublicKey, ed25519.PublicKey:
		return nil
	default:
		return fmt.Errorf("the peer's key of type %T is not supported", c.PublicKey)
	}
}

// serveLink runs an established link until it ends.
func (t *transport) serveLink(ctx context.Context, l *link, peerCert []byte) {
	defer l.cancel()

	if l.out.ready == nil {
		l.out.ready = make(chan struct{}, 1)
	}

	t.mu.Lock()
	t.links[l.id] = l
	t.mu.Unlock()
	stop := context.AfterFunc(ctx, func() {
		if !l.lingers.Load() || l.conn.SetDeadline(time.Now().Add(lingerTimeout)) != nil {
			_ = l.conn.Close()
		}
	})
	defer stop()
	t.host.doWithoutWaiting(func(now time.Time, in *engine.Instance) { in.LinkUp(now, l.id, peerCert) })
	t.goUnlessStopped(func() { t.writeMessages(ctx, l) })
	err := t.readMessages(l)
	t.removeLink(l)

	if ctx.Err() == nil { // The engine needs no report of a link that it has closed itself.
		tell := (*engine.Instance).PeerDied
		if errors.Is(err, errClosedOnPurpose) {
			tell = (*engine.Instance).LinkDown
		}

		_, text := osError(err)
		t.host.doWithoutWaiting(func(now time.Time, in *engine.Instance) { tell(in, now, l.id, text) })
	}
}

// errClosedOnPurpose ends a link that the peer's engine has closed.
var errClosedOnPurpose = fmt.Errorf("the peer has closed the link: %w", io.EOF)

// readMessages passes the peer's messages to the engine until the link fails. Each has a prefix of four bytes with its
// length. An empty one is the last.
func (t *transport) readMessages(l *link) error {
	in := bufio.NewReaderSize(l.conn, 64<<10)
	var header [4]byte
	for {
		if _, err := io.ReadFull(in, header[:]); err != nil {
			return err
		}

		n := binary.LittleEndian.Uint32(header[:])
		if n == 0 {
			return errClosedOnPurpose
		}

		if n > maxEndpointFrame {
			return fmt.Errorf("message of %d bytes from a peer", n)
		}

		b := make([]byte, n)
		if _, err := io.ReadFull(in, b); err != nil {
			return err
		}

		m, err := engine.DecodeMessage(b)
		if err != nil {
			return fmt.Errorf("message from a peer: %w", err)
		}

		t.host.doWithoutWaiting(func(now time.Time, in *engine.Instance) { in.Receive(now, l.id, m) })
	}
}

// writeMessages sends the link's queued messages until ctx ends. A lingering link then sends the rest of its queue.
func (t *transport) writeMessages(ctx context.Context, l *link) {
	out := bufio.NewWriterSize(l.conn, 64<<10)
	for {
		select {
		case <-ctx.Done():
			if !l.lingers.Load() {
				return
			}

			defer func() { _ = l.conn.Close() }()
		case <-l.out.ready:
		}

		ended := ctx.Err() != nil

		for _, b := range l.out.takeAll() {
			var header [4]byte
			binary.LittleEndian.PutUint32(header[:], uint32(len(b)))

			if _, err := out.Write(header[:]); err != nil {
				_ = l.conn.Close()
				return
			}

			if _, err := out.Write(b); err != nil {
				_ = l.conn.Close()
				return
			}
		}

		if err := out.Flush(); err != nil || ended {
			_ = l.conn.Close()
			return
		}
	}
}

// queueMessage queues a message for a peer. It drops the message if the link no longer exists.
func (t *transport) queueMessage(e engine.Send) {
	t.mu.Lock()
	l := t.links[e.Link]
	t.mu.Unlock()

	if l == nil {
		return
	}

	b, err := engine.EncodeMessage(e.Message)
	if err != nil {
		t.log(fmt.Sprintf("encode a message for a peer: %v", err))
		t.mu.Lock()
		if l.conn != nil {
			_ = l.conn.Close() // The reader then reports the link as down.
		}

		t.mu.Unlock()

		return
	}

	if _, last := e.Message.(engine.Lingers); last {
		l.lingers.Store(true)
	}

	l.out.push(b)
}

// closeLink closes a link at the engine's request, and tells the peer that this is no crash.
func (t *transport) closeLink(e engine.CloseLink) {
	t.mu.Lock()
	l := t.links[e.Link]
	delete(t.links, e.Link)
	t.mu.Unlock()

	if l != nil {
		l.lingers.Store(true)
		l.out.push(nil)
		l.cancel()
	}
}

func (t *transport) removeLink(l *link) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.links[l.id] == l {
		delete(t.links, l.id)
	}
}

// stop closes everything and waits for the goroutines.
func (t *transport) stop() {
	t.cancel()
	t.mu.Lock()
	if t.listener != nil {
		_ = t.listener.Close()
	}

	t.mu.Unlock()
	t.spawnMu.Lock()
	t.ended = true
	t.spawnMu.Unlock()
	t.goroutines.Wait()
}

// osError gives the number and the text that SQL Server reports for a failed connection.
func osError(err error) (int, string) {
	var errno syscall.Errno
	var dns *net.DNSError
	switch {
	case err == nil:
		return 0, ""
	case errors.As(err, &dns):
		return 11001, fmt.Sprintf("11001(No such host is known.) %v", err) // as SQL Server shows it (FG 1.5)
	case errors.As(err, &errno):
		return int(errno), fmt.Sprintf("%d(%s)", int(errno), errno.Error())
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return int(syscall.ECONNRESET), "An existing connection was forcibly closed by the remote host."
	case errors.Is(err, context.DeadlineExceeded):
		return int(syscall.ETIMEDOUT), "connection timed out"
	default:
		return -1, err.Error()
	}
}

// goUnlessStopped runs f in a goroutine, and reports whether it did. After stop it does not.
func (t *transport) goUnlessStopped(f func()) bool {
	t.spawnMu.Lock()
	defer t.spawnMu.Unlock()

	if t.ended {
		return false
	}

	t.goroutines.Go(f)

	return true
}
