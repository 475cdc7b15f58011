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
	// maxConnLifetime bounds the use of one connection, so that rotated certificates count. Each gets up to a fifth
	// less, so that connections which were opened together do not end together.
	maxConnLifetime = 10 * time.Minute
	// minResponseTimeout is how long a kept connection may be silent before a new one is tried. On a slow path it gets
	// as long as its handshake took.
	minResponseTimeout = 100 * time.Millisecond
)

// getRequest is a GET request. It changes nothing, so it can be repeated.
type getRequest struct {
	target string
	// isLongPoll: the manager holds the answer back, so silence means nothing.
	isLongPoll bool
}

// reply is a response that was read to its end.
type reply struct {
	status int
	body   []byte
}

// getJSON asks on a kept connection if the client keeps any.
func (c *Client) getJSON(ctx context.Context, peer Peer, q getRequest, into any) error {
	if c.Kept == nil {
		return c.callOnNewConn(ctx, peer, http.MethodGet, q.target, nil, into)
	}

	r, err := c.getWithPool(ctx, peer, q)
	if err == nil {
		err = r.decodeInto(into)
	}

	return wrapRequestError(peer, q.target, err)
}

// getWithPool replaces a kept connection once if it fails or is silent. The result is then that of a new connection.
func (c *Client) getWithPool(ctx context.Context, peer Peer, q getRequest) (reply, error) {
	if err := ctx.Err(); err != nil {
		return reply{}, err
	}

	m, err := c.Credentials.Load()
	if err != nil {
		return reply{}, err
	}

	if kept := c.Kept.takeIdle(peer, m.Roots); kept != nil {
		patience := kept.responseTimeout
		if q.isLongPoll {
			patience = 0
		}

		r, err := c.getOnConn(ctx, peer, kept, q, patience)
		if err == nil || q.isLongPoll || ctx.Err() != nil {
			return r, err
		}
	}

	began := time.Now()

	fresh, err := c.dialTLS(ctx, "tcp", peer)
	if err != nil {
		return reply{}, err
	}

	return c.getOnConn(ctx, peer, newConn(fresh, m.Roots, began), q, 0)
}

// getOnConn sends one request, and then keeps or closes the connection.
func (c *Client) getOnConn(
	ctx context.Context,
	peer Peer,
	on *conn,
	q getRequest,
	patience time.Duration,
) (reply, error) {
	r, err := on.sendGet(ctx, peer, q.target, patience)
	switch {
	case err == nil:
		c.Kept.putIdle(peer, on)
		return r, nil
	case q.isLongPoll && errors.Is(err, errNoResponse) && errors.Is(ctx.Err(), context.Canceled):
		go c.Kept.drainAndKeep(peer, on)
	default:
		on.close()
		c.Kept.closeIdle(peer)
	}

	if ctx.Err() != nil {
		err = ctx.Err()
	}

	return reply{}, err
}

// drainAndKeep reads the answer to a canceled glance, which saves the handshake for another connection.
func (k *Kept) drainAndKeep(peer Peer, c *conn) {
	_ = c.tls.SetDeadline(time.Now().Add(ag.ChangePollTimeout)) // if this fails, so does the read
	if _, err := c.readResponse(); err != nil {
		c.close()
		return
	}

	k.putIdle(peer, c)
}

// conn is a connection that carries one request after the other.
type conn struct {
	tls    *tls.Conn
	reader *bufio.Reader
	// roots verified the manager's certificate.
	roots           *x509.CertPool
	responseTimeout time.Duration
	// lastUsed is the end of its last request, until the end of its life.
	lastUsed, expiresAt time.Time
	// mustClose: it cannot carry another request.
	mustClose bool
}

// errNoResponse means that a request was sent, and the wait ended before the first byte of its response.
var errNoResponse = fmt.Errorf("no response: %w", os.ErrDeadlineExceeded)

func newConn(c *tls.Conn, roots *x509.CertPool, began time.Time) *conn {
	until := began.Add(maxConnLifetime - rand.N(maxConnLifetime/5)) //nolint:gosec // only spreads load
	if expiry := c.ConnectionState().PeerCertificates[0].NotAfter; expiry.Before(until) {
		until = expiry
	}

	return &conn{
		tls:             c,
		reader:          bufio.NewReaderSize(c, 512),
		roots:           roots,
		responseTimeout: max(minResponseTimeout, time.Since(began)),
		expiresAt:       until,
	}
}

func (c *conn) isUsable(now time.Time) bool {
	return now.Before(c.expiresAt) && now.Sub(c.lastUsed) < maxIdleTime
}

// close does not wait for the other side, which may be gone.
func (c *conn) close() { _ = c.tls.NetConn().Close() }

// sendGet waits for the first byte of the response no longer than patience, unless that is 0.
func (c *conn) sendGet(ctx context.Context, peer Peer, target string, patience time.Duration) (reply, error) {
	var first time.Time
	if patience > 0 {
		first = time.Now().Add(patience)
	}

	if err := c.tls.SetDeadline(first); err != nil {
		return reply{}, err
	}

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

	if patience > 0 {
		// This can undo the interruption by a context that has ended.
		if err := errors.Join(c.tls.SetDeadline(time.Time{}), ctx.Err()); err != nil {
			return reply{}, err
		}
	}

	r, err := c.readResponse()
	c.mustClose = c.mustClose || !stop() // the interruption may still come, and hit the next request

	return r, err
}

func (c *conn) readResponse() (reply, error) {
	resp, err := http.ReadResponse(c.reader, nil)
	if err != nil {
		return reply{}, err
	}

	c.mustClose = resp.Close
	body, err := readBoundedBody(resp.Body)
	if err != nil {
		c.close() // or closing the body reads the rest of it
	}

	_ = resp.Body.Close()

	return reply{status: resp.StatusCode, body: body}, err
}
