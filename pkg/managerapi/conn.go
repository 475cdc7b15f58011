package managerapi

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"strconv"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// maxConnLifetime limits how long one connection is used, so that rotated certificates take effect. Each connection
	// gets up to a fifth less, so that connections which were opened together do not end together.
	maxConnLifetime = 10 * time.Minute
	// minResponseTimeout is how long the client waits for a response on a kept connection before it tries a new one. On
	// a slow network it waits as long as the connection's handshake took.
	minResponseTimeout = 100 * time.Millisecond
	// noTimeout makes a request wait for its response until its context ends.
	noTimeout time.Duration = 0
)

// getRequest is a GET request. It changes nothing, so it can be repeated.
type getRequest struct {
	target string
	// isLongPoll is true if the manager delays the response on purpose, so that a delay is no sign of a failure.
	isLongPoll bool
}

// reply is a response that was read to its end.
type reply struct {
	status int
	body   []byte
}

// getJSON sends a GET request and decodes the response. It uses a kept connection if the client keeps any.
func (c *Client) getJSON(ctx context.Context, peer Peer, request getRequest, into any) error {
	if c.Pool == nil {
		return c.callOnNewConn(ctx, peer, http.MethodGet, request.target, nil, into)
	}

	response, err := c.getWithPool(ctx, peer, request)
	if err == nil {
		err = response.decodeInto(into)
	}

	return wrapRequestError(peer, request.target, err)
}

// getWithPool sends the request on a kept connection, if there is one. If that connection fails or does not respond in
// time, it sends the request once more on a new connection.
func (c *Client) getWithPool(ctx context.Context, peer Peer, request getRequest) (reply, error) {
	if err := ctx.Err(); err != nil {
		return reply{}, err
	}

	material, err := c.Credentials.Load()
	if err != nil {
		return reply{}, err
	}

	if kept := c.Pool.takeIdle(peer, material.Roots); kept != nil {
		timeout := kept.responseTimeout
		if request.isLongPoll {
			timeout = noTimeout
		}

		response, err := c.getOnConn(ctx, peer, kept, request, timeout)
		// A failed long poll is not repeated, because its caller must learn that the connection has ended.
		if err == nil || request.isLongPoll || ctx.Err() != nil {
			return response, err
		}
	}

	began := time.Now()

	fresh, err := c.dialTLS(ctx, "tcp", peer)
	if err != nil {
		return reply{}, err
	}

	return c.getOnConn(ctx, peer, newConn(fresh, material.Roots, began), request, noTimeout)
}

// getOnConn sends one GET request on the connection, and waits at most timeout for the response to begin. After a
// success, the connection returns to the pool. A canceled long poll keeps its connection too, once the response has
// been read in the background. Any other failure closes all idle connections to the peer.
func (c *Client) getOnConn(
	ctx context.Context,
	peer Peer,
	connection *conn,
	request getRequest,
	timeout time.Duration,
) (reply, error) {
	response, err := connection.sendGet(ctx, peer, request.target, timeout)
	switch {
	case err == nil:
		c.Pool.putIdle(peer, connection)
		return response, nil
	case request.isLongPoll && errors.Is(err, errNoResponse) && errors.Is(ctx.Err(), context.Canceled):
		go c.Pool.drainAndKeep(peer, connection)
	default:
		connection.close()
		c.Pool.closeIdle(peer)
	}

	if ctx.Err() != nil {
		err = ctx.Err()
	}

	return reply{}, err
}

// drainAndKeep reads the response to a canceled change poll and keeps the connection, which saves the handshake for a
// new one.
func (p *ConnPool) drainAndKeep(peer Peer, connection *conn) {
	_ = connection.tls.SetDeadline(time.Now().Add(ag.ChangePollTimeout)) // if this fails, so does the read
	if _, err := connection.readResponse(); err != nil {
		connection.close()
		return
	}

	p.putIdle(peer, connection)
}

// conn is a connection that carries one request after the other.
type conn struct {
	tls    *tls.Conn
	reader *bufio.Reader
	// roots verified the manager's certificate.
	roots           *x509.CertPool
	responseTimeout time.Duration
	// lastUsed is when its last request ended, and expiresAt is the end of its lifetime.
	lastUsed, expiresAt time.Time
	// mustClose is true if it cannot carry another request.
	mustClose bool
}

// errNoResponse means that a request was sent, and the wait ended before the first byte of its response.
var errNoResponse = fmt.Errorf("no response: %w", os.ErrDeadlineExceeded)

// newConn wraps a connection whose handshake began at dialedAt. It expires no later than the peer's certificate.
func newConn(tlsConn *tls.Conn, roots *x509.CertPool, dialedAt time.Time) *conn {
	expiresAt := dialedAt.Add(maxConnLifetime - rand.N(maxConnLifetime/5)) //nolint:gosec // only spreads load
	if expiry := tlsConn.ConnectionState().PeerCertificates[0].NotAfter; expiry.Before(expiresAt) {
		expiresAt = expiry
	}

	return &conn{
		tls:             tlsConn,
		reader:          bufio.NewReaderSize(tlsConn, 512),
		roots:           roots,
		responseTimeout: max(minResponseTimeout, time.Since(dialedAt)),
		expiresAt:       expiresAt,
	}
}

func (c *conn) isUsable(now time.Time) bool {
	return now.Before(c.expiresAt) && now.Sub(c.lastUsed) < maxIdleTime
}

// close closes the socket without a TLS shutdown, so that it does not wait for a peer that may be gone.
func (c *conn) close() { _ = c.tls.NetConn().Close() }

// sendGet sends a GET request and reads the response. It waits at most timeout for the first byte, or without a limit
// if timeout is 0.
func (c *conn) sendGet(ctx context.Context, peer Peer, target string, timeout time.Duration) (reply, error) {
	var firstByteDeadline time.Time
	if timeout > 0 {
		firstByteDeadline = time.Now().Add(timeout)
	}

	if err := c.tls.SetDeadline(firstByteDeadline); err != nil {
		return reply{}, err
	}

	// When ctx ends, a deadline in the past interrupts the read or write.
	stop := context.AfterFunc(ctx, func() { _ = c.tls.SetDeadline(time.Unix(1, 0)) })
	defer stop()

	request := "GET " + target + " HTTP/1.1\r\nHost: " + peer.Name + "\r\n" + levelHeader + ": " +
		strconv.Itoa(int(ag.ManagerLevel)) + "\r\n\r\n"
	if _, err := io.WriteString(c.tls, request); err != nil {
		return reply{}, err
	}

	if _, err := c.reader.Peek(1); errors.Is(err, os.ErrDeadlineExceeded) {
		return reply{}, errNoResponse
	} else if err != nil {
		return reply{}, err
	}

	if timeout > 0 {
		// Clearing the deadline can undo the interruption by a context that has just ended, so check ctx afterward.
		if err := errors.Join(c.tls.SetDeadline(time.Time{}), ctx.Err()); err != nil {
			return reply{}, err
		}
	}

	response, err := c.readResponse()
	c.mustClose = c.mustClose || !stop() // the interruption may still come, and hit the next request

	return response, err
}

// readResponse reads one whole HTTP response, and notes whether the server wants the connection closed.
func (c *conn) readResponse() (reply, error) {
	resp, err := http.ReadResponse(c.reader, nil)
	if err != nil {
		return reply{}, err
	}

	c.mustClose = resp.Close
	body, err := readBoundedBody(resp.Body)
	if err != nil {
		c.close() // otherwise closing the body reads the rest of it
	}

	_ = resp.Body.Close()

	return reply{status: resp.StatusCode, body: body}, err
}
