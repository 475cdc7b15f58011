package managerapi

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Client asks managers. Every call needs a context with a deadline. Unless Kept is set, a
// connection serves one call: the cost is a handshake, the gain that no stale connection to a
// dead pod is ever waited for.
type Client struct {
	// Credentials show who asks.
	Credentials Credentials
	// Dial connects; nil is a plain TCP dial. The plugin puts a port-forward here.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Kept, if set, keeps the connections of Status, Glance and Databases. Other calls always open a new one, so that a
	// request with an effect is never sent twice.
	Kept *Kept
}

// StatusError is an answer that is not 200: the manager was reached and said no.
type StatusError struct {
	Status  int
	Message string
}

// Error implements error.
func (e *StatusError) Error() string {
	return fmt.Sprintf("the instance manager refused (%d %s): %s", e.Status, http.StatusText(e.Status), e.Message)
}

// Unsupported reports whether an error means that the instance manager is too old for the request.
func Unsupported(err error) bool {
	var status *StatusError
	return errors.As(err, &status) && status.Status == http.StatusNotFound
}

// Status asks how the manager is. On failure the value still carries Reach and Error,
// so that it can go into a snapshot as it is.
func (c *Client) Status(ctx context.Context, peer Peer) (ag.ManagerStatus, error) {
	var m ag.ManagerStatus
	if err := c.getJSON(ctx, peer, getRequest{target: PathStatus}, &m); err != nil {
		return ag.ManagerStatus{Reach: classifyFailure(err), Error: err.Error()}, err
	}

	m.Reach = ag.ReachOK
	m.Error = ""

	return m, nil
}

// Seal asks for a seal. An answer with Sealed false is not an error.
func (c *Client) Seal(ctx context.Context, peer Peer, r SealRequest) (SealAnswer, error) {
	var a SealAnswer
	err := c.callOnNewConn(ctx, peer, http.MethodPost, PathSeal, r, &a)

	return a, err
}

// Failsafe asks for one piece of proof. An answer with Granted false is not an error.
func (c *Client) Failsafe(ctx context.Context, peer Peer, r FailsafeRequest) (FailsafeAnswer, error) {
	var a FailsafeAnswer
	err := c.callOnNewConn(ctx, peer, http.MethodPost, PathFailsafe, r, &a)

	return a, err
}

// Tell passes on the highest epoch and rule number (R4).
func (c *Client) Tell(ctx context.Context, peer Peer, s Seen) error {
	return c.callOnNewConn(ctx, peer, http.MethodPost, PathSeen, s, &struct{}{})
}

// Task asks for a task. An answer that is Failed or Refused is not an error.
func (c *Client) Task(ctx context.Context, peer Peer, t ag.Task) (ag.TaskAnswer, error) {
	var a ag.TaskAnswer
	err := c.callOnNewConn(ctx, peer, http.MethodPost, PathTask, t, &a)

	return a, err
}

// Databases asks what the manager remembers of the group's databases.
func (c *Client) Databases(ctx context.Context, peer Peer) (ag.DatabaseRecord, error) {
	var r ag.DatabaseRecord
	err := c.getJSON(ctx, peer, getRequest{target: PathDatabases}, &r)

	return r, err
}

// Database asks what the manager's server has under a name now.
func (c *Client) Database(ctx context.Context, peer Peer, r DatabaseRequest) (ag.PeerDatabase, error) {
	var d ag.PeerDatabase
	err := c.callOnNewConn(ctx, peer, http.MethodPost, PathDatabase, r, &d)

	return d, err
}

func (c *Client) callOnNewConn(ctx context.Context, peer Peer, method, path string, body, into any) error {
	return wrapRequestError(peer, path, c.roundTrip(ctx, peer, method, path, body, into))
}

// wrapRequestError adds to an error who was asked for what.
func wrapRequestError(peer Peer, path string, err error) error {
	if err != nil {
		return fmt.Errorf("ask the instance manager of %s (%s): %w", peer.Name, path, err)
	}

	return nil
}

func (c *Client) roundTrip(ctx context.Context, peer Peer, method, path string, body, into any) error {
	var payload []byte
	if body != nil {
		var err error
		if payload, err = json.Marshal(body); err != nil {
			return err
		}
	}

	req, err := http.NewRequestWithContext(ctx, method, "https://"+peer.Name+path, bytes.NewReader(payload))
	if err != nil {
		return err
	}

	req.Header.Set("Content-Type", "application/json")
	req.Header.Set(levelHeader, strconv.Itoa(int(ag.ManagerLevel)))
	transport := &http.Transport{
		DisableKeepAlives: true,
		Proxy:             nil,
		DialTLSContext:    c.newDialer(peer),
	}
	defer transport.CloseIdleConnections()

	resp, err := transport.RoundTrip(req)
	if err != nil {
		c.Kept.closeIdle(peer) // a kept connection must not hide that new ones fail
		return err
	}

	defer func() { _ = resp.Body.Close() }()

	b, err := readBoundedBody(resp.Body)
	if err != nil {
		return err
	}

	return reply{status: resp.StatusCode, body: b}.decodeInto(into)
}

func (r reply) decodeInto(into any) error {
	if r.status != http.StatusOK {
		var no errorBody
		if json.Unmarshal(r.body, &no) != nil || no.Error == "" {
			no.Error = "no reason given"
		}

		return &StatusError{Status: r.status, Message: no.Error}
	}

	if err := json.Unmarshal(r.body, into); err != nil {
		return fmt.Errorf("read the response: %w", err)
	}

	return nil
}

// newDialer connects a transport to peer, whatever address it asks for.
func (c *Client) newDialer(peer Peer) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, network, _ string) (net.Conn, error) {
		conn, err := c.dialTLS(ctx, network, peer)
		if err != nil {
			return nil, err
		}

		return conn, nil
	}
}

func (c *Client) dialTLS(ctx context.Context, network string, peer Peer) (*tls.Conn, error) {
	cfg, err := clientConfig(c.Credentials, peer.Name)
	if err != nil {
		return nil, err
	}

	dial := c.Dial
	if dial == nil {
		dial = (&net.Dialer{}).DialContext
	}

	raw, err := dial(ctx, network, peer.Address)
	if err != nil {
		return nil, err
	}

	conn := tls.Client(raw, cfg)
	if err := conn.HandshakeContext(ctx); err != nil {
		_ = raw.Close()
		return nil, err
	}

	return conn, nil
}

// classifyFailure sorts a failure for the snapshot.
func classifyFailure(err error) ag.Reach {
	var status *StatusError

	var op *net.OpError
	var timeout interface{ Timeout() bool }
	switch {
	case errors.As(err, &status) && status.Status == http.StatusForbidden:
		return ag.ReachForbidden
	case errors.Is(err, context.DeadlineExceeded), errors.As(err, &timeout) && timeout.Timeout():
		return ag.ReachTimeout
	case errors.As(err, &op) && op.Op == "dial":
		return ag.ReachRefused
	}

	return ag.ReachError
}
