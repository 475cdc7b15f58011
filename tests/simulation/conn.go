//go:build linux

package simulation

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql"
)

// conn is a session of a process with a simulated server: function calls that take as long as
// packets do. It implements mssql.Conn.
type conn struct {
	from    *proc
	server  *server
	session *tsql.Session
	inbox   chan *sqlRequest
	// resultCache is used only by serveSession.
	resultCache map[*tsql.Column]cachedResult
	closed      bool // by either side
	muted       bool // it stays open and carries nothing
	current     *sqlRequest
	done        chan struct{} // the server's side has ended
}

// sqlRequest is one request of a session, while it waits or runs at the server.
type sqlRequest struct {
	request tsql.Request
	cancel  context.CancelFunc
	respond replyFunc
	answer  *answer
}

// openSession logs in to the node's server. It takes mu.
func (n *node) openSession(ctx context.Context, from *proc, user, password string) (*conn, error) {
	v, err := from.sendRequest(ctx, n.host, n.sqlStation(), kindSQL, nil, func() *proc {
		if n.server == nil {
			return nil
		}

		return n.server.proc
	}, func(respond replyFunc) {
		s := n.server

		c := &conn{
			from:        from,
			server:      s,
			inbox:       make(chan *sqlRequest, 8),
			resultCache: map[*tsql.Column]cachedResult{},
			done:        make(chan struct{}),
		}
		login := engine.LoginRequest{User: user, Password: password, AppName: from.name}
		if from != n.cluster.clients {
			login.AppName = "kubectl-mssql " + from.name // The product knows its own sessions by this prefix.
		}

		from.world.startGoroutine(func() { c.serveSession(login, respond) })
	})
	if err != nil {
		kind := ag.ErrUnreachable
		if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
			kind = ag.ErrTimeout
		}

		var e *ag.Error
		if errors.As(err, &e) {
			return nil, e
		}

		return nil, &ag.Error{Kind: kind, Message: fmt.Sprintf("log in at %s: %v", n.name, err)}
	}

	c, _ := v.(*conn)

	return c, nil
}

// serveSession is the server's side of the session. It logs the client in, and runs one request after the other until
// the session ends. The checks and the aimed faults see each batch.
func (c *conn) serveSession(login engine.LoginRequest, respond replyFunc) {
	s := c.server
	defer close(c.done)
	session, err := tsql.NewSession(s, login)
	s.world.mu.Lock()

	switch {
	case s.dead:
		respond(nil, errRefused)
		s.world.mu.Unlock()

		return
	case err != nil:
		respond(nil, newLoginError(err))
		s.world.mu.Unlock()

		return
	}

	c.session = session
	s.conns[session.ID()] = c
	respond(c, nil)
	s.world.mu.Unlock()
	// One context serves until it is cancelled: by an attention, a KILL or the end of the process.
	ctx, cancel := context.WithCancel(s.ctx)
	defer func() { cancel() }()

	for {
		var next *sqlRequest
		select {
		case next = <-c.inbox:
		case <-s.ctx.Done():
			return
		}

		if next == nil {
			break
		}

		if ctx.Err() != nil {
			ctx, cancel = context.WithCancel(s.ctx)
		}

		s.world.mu.Lock()
		next.cancel = cancel
		c.current = next

		if replace := s.node.cluster.faults.plan.replaceBatch; replace != nil {
			next.request.SQL = replace(next.request.SQL)
		}

		s.world.mu.Unlock()
		next.answer = &answer{resultCache: c.resultCache}
		eventName := s.triggerFaultsBefore(next.request.SQL)

		finishInspection := s.inspectStatement(c.from, next.request.SQL)
		finishBackupCount := s.node.cluster.backups.inspectStatement(s, next.request.SQL)
		if s.node.cluster.omit.Has(ag.RuleRoleChangesExpire) { // Without that rule, the expiry moves to the year 8000.
			next.request.SQL = strings.ReplaceAll(next.request.SQL, "IF SYSUTCDATETIME() >= '20",
				"IF SYSUTCDATETIME() >= '80")
		}

		err := session.Run(ctx, next.request, next.answer)
		s.world.mu.Lock()
		finishInspection()
		finishBackupCount()
		s.node.cluster.countCertificateStatement(next.request.SQL)

		if eventName == "alter" {
			s.node.cluster.faults.triggerAimedFaults("altered")
		}

		s.node.cluster.crashControllerAfter(c.from, s.node, next.request.SQL)

		c.current = nil
		switch {
		case s.dead:
			next.respond(nil, errRefused)
		case errors.Is(err, tsql.ErrBroken):
			c.closed = true
			next.respond(next.answer, errRefused)
		case err != nil:
			next.respond(next.answer, err)
		default:
			next.respond(next.answer, nil)
		}

		broken := c.closed
		s.world.mu.Unlock()

		if broken {
			break
		}
	}

	session.Close()
	s.world.mu.Lock()
	c.closed = true
	delete(s.conns, session.ID())
	s.world.mu.Unlock()
}

// triggerFaultsBefore triggers the faults that aim at a change of k, a FAILOVER or an OFFLINE, if the batch is one. It
// returns the name of that event, or "". It takes mu.
func (s *server) triggerFaultsBefore(sql string) string {
	eventName := ""
	switch {
	case len(sql) > 2000 || !strings.Contains(sql, "ALTER AVAILABILITY GROUP"):
		return ""
	case strings.Contains(sql, " SET (REQUIRED_SYNCHRONIZED"):
		eventName = "alter"
	case strings.HasSuffix(strings.TrimRight(sql, ";\n"), "] FAILOVER"):
		eventName = "failover"
	case strings.HasSuffix(strings.TrimRight(sql, ";\n"), "] OFFLINE"):
		eventName = "offline"
	default:
		return ""
	}

	s.world.mu.Lock()
	defer s.world.mu.Unlock()
	s.node.cluster.faults.triggerAimedFaults(eventName)

	return eventName
}

// newLoginError converts a server's refusal of a login into the error that the product's driver returns.
func newLoginError(err error) error {
	e := &ag.Error{Kind: ag.ErrLogin, Message: err.Error()}
	for _, m := range engine.Messages(err) {
		e.Number = m.Number
		e.All = append(e.All, m.Number)
	}

	return e
}

// markClosed is called when the server's process has died; mu is held.
func (c *conn) markClosed() { c.closed = true }

// killSession ends the session from the server's side; mu is held.
func (c *conn) killSession() {
	c.session.Kill()

	if c.current != nil && c.current.cancel != nil {
		c.current.cancel()
		return
	}

	c.closed = true
	select {
	case c.inbox <- nil:
	default:
	}
}

// runRequest sends a request, and waits for its answer. If ctx ends first, it tries to cancel the request. It takes mu.
func (c *conn) runRequest(ctx context.Context, r tsql.Request) (*answer, error) {
	pending := &sqlRequest{request: r}
	v, err := c.from.sendRequest(
		ctx,
		c.server.host,
		c.server.station,
		kindSQL,
		nil,
		func() *proc { return c.server.proc },
		func(respond replyFunc) {
			if c.closed {
				respond(nil, errRefused)
				return
			}

			pending.respond = respond
			select {
			case c.inbox <- pending:
			default:
				respond(nil, errRefused)
			}
		},
	)
	if err != nil && ctx.Err() != nil {
		c.sendAttention(pending)
	}

	a, _ := v.(*answer)

	return a, err
}

// sendAttention cancels a request at the server, as a TDS attention does. A cut drops it, and the request then
// continues. It takes mu.
func (c *conn) sendAttention(abandoned *sqlRequest) {
	w := c.from.world
	w.mu.Lock()
	defer w.mu.Unlock()

	if !w.canReach(c.from.host, c.server.host, kindSQL) {
		return
	}

	w.runAfter(w.drawLatency(c.from.station, c.server.station, kindSQL), func() {
		c.server.runWhenThawed(func() {
			if c.current == abandoned && abandoned.cancel != nil {
				abandoned.cancel()
			}
		})
	})
}

// Close implements mssql.Conn. A server that cannot be reached continues with its current request.
func (c *conn) Close() error {
	w := c.from.world
	w.mu.Lock()
	defer w.mu.Unlock()

	if c.closed || c.server.dead || !w.canReach(c.from.host, c.server.host, kindSQL) {
		return nil
	}

	w.runAfter(w.drawLatency(c.from.station, c.server.station, kindSQL), func() {
		c.server.runWhenThawed(func() {
			if c.closed || c.server.dead {
				return
			}

			if c.current != nil && c.current.cancel != nil {
				c.current.cancel()
			}

			select {
			case c.inbox <- nil:
			default:
			}
		})
	})

	return nil
}

// Exec implements mssql.Conn.
func (c *conn) Exec(ctx context.Context, batch string) error {
	_, err := c.Query(ctx, batch)
	return err
}

// Query implements mssql.Conn. Any failure to get an answer is reported as a timeout.
func (c *conn) Query(ctx context.Context, batch string) ([]mssql.Result, error) {
	if err := c.server.node.cluster.backups.refuseFailoverIfDue(batch); err != nil {
		return nil, err
	}

	a, err := c.runRequest(ctx, tsql.Request{SQL: batch})
	if a == nil && err == nil {
		err = errRefused
	}

	var results []mssql.Result
	if a != nil {
		results = a.results
	}

	if err != nil {
		return results, &ag.Error{
			Kind:    ag.ErrTimeout,
			Message: fmt.Sprintf("no answer from %s: %v", c.server.name, err),
		}
	}

	if e := a.serverError(); e != nil {
		return results, e
	}

	return results, nil
}
