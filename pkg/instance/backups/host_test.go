//go:build linux

package backups

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql"
)

const saPassword = "Secret-1234"

// network connects simulated servers in the virtual time of testing/synctest. One lock guards all of them.
type network struct {
	mu     sync.Mutex
	hosts  map[string]*host
	links  map[linkEnd]linkEnd
	lastID engine.LinkID
	// later has the inputs that effects have caused.
	later []func()
}

type linkEnd struct {
	h  *host
	id engine.LinkID
}

// host runs one simulated server. It implements engine.Host and sim.Files.
type host struct {
	net      *network
	in       *engine.Instance
	disk     *engine.Disk
	timer    *time.Timer
	dead     bool
	listens  bool
	waits    map[engine.WaitID]chan error
	sessions map[engine.SessionID]*conn
	// files is nil if the server uses real files.
	files *engine.MemoryFiles
	// rewrite changes each batch. It can be nil.
	rewrite *strings.Replacer
	// batches has what the instance manager has sent.
	batches []string
	// edit changes the answers that the instance manager gets.
	edit atomic.Pointer[batchEdit]
}

func (n *network) start(c engine.Config) *host { return n.startOn(engine.NewDisk(), c) }

// startOn starts a server on a volume.
func (n *network) startOn(disk *engine.Disk, c engine.Config) *host {
	n.mu.Lock()
	defer n.mu.Unlock()
	c.SAPassword = saPassword
	c.HADR = true
	h := &host{net: n, waits: map[engine.WaitID]chan error{}, sessions: map[engine.SessionID]*conn{}}

	h.timer = time.AfterFunc(time.Hour, func() { h.Do(func(now time.Time, in *engine.Instance) { in.Tick(now) }) })
	h.disk = disk
	if c.BackupRatio > 0 {
		h.files = disk.Files
	}

	h.in = engine.Open(c, disk, time.Now())
	n.hosts[c.ServerName] = h
	h.settle()

	return h
}

func (h *host) Do(f func(time.Time, *engine.Instance)) {
	h.net.mu.Lock()
	defer h.net.mu.Unlock()
	f(time.Now(), h.in)
	h.settle()
}

func (h *host) settle() {
	h.apply()

	for n := h.net; len(n.later) > 0; {
		f := n.later[0]
		n.later = n.later[1:]
		f()
	}
}

func (h *host) input(f func(time.Time, *engine.Instance)) {
	h.net.later = append(h.net.later, func() {
		if !h.dead {
			f(time.Now(), h.in)
			h.apply()
		}
	})
}

func (h *host) apply() {
	effects := h.in.TakeEffects()
	if h.dead {
		return
	}

	for _, e := range effects {
		switch e := e.(type) {
		case engine.Persist:
			h.disk.Apply(e.Records...)
		case engine.Send:
			if to, ok := h.net.links[linkEnd{h: h, id: e.Link}]; ok {
				to.h.input(func(now time.Time, in *engine.Instance) { in.Receive(now, to.id, e.Message) })
			}
		case engine.Dial:
			h.dial(e)
		case engine.CloseLink:
			h.net.shut(linkEnd{h: h, id: e.Link})
		case engine.Listen:
			h.listens = e.Open
		case engine.Complete:
			h.waiter(e.Wait) <- e.Err
		case engine.Kill:
			for _, id := range e.Sessions {
				h.sessions[id].kill()
			}
		}
	}

	if next := h.in.NextWake(); !next.IsZero() {
		h.timer.Reset(max(time.Until(next), time.Microsecond))
	}
}

func (h *host) dial(e engine.Dial) {
	name, _, _ := strings.Cut(strings.TrimPrefix(strings.ToLower(e.URL), "tcp://"), ":")
	to := h.net.hosts[name]
	if to == nil || to.dead || !to.listens {
		h.input(func(now time.Time, in *engine.Instance) { in.LinkFailed(now, e.Link, 10061, "connection refused") })
		return
	}

	h.net.lastID += 2
	a := linkEnd{h: h, id: e.Link}
	b := linkEnd{h: to, id: h.net.lastID}
	h.net.links[a], h.net.links[b] = b, a
	mine, _ := h.in.EndpointIdentity()
	theirs, _ := to.in.EndpointIdentity()
	to.input(func(now time.Time, in *engine.Instance) { in.LinkUp(now, b.id, mine.DER) })
	h.input(func(now time.Time, in *engine.Instance) { in.LinkUp(now, a.id, theirs.DER) })
}

func (n *network) shut(end linkEnd) {
	if other, ok := n.links[end]; ok {
		delete(n.links, end)
		delete(n.links, other)
		other.h.input(func(now time.Time, in *engine.Instance) { in.LinkDown(now, other.id, "") })
	}
}

// crash ends the server for good.
func (h *host) crash() {
	h.Do(func(time.Time, *engine.Instance) {
		h.dead = true
		h.timer.Stop()

		for _, c := range h.sessions {
			c.kill()
		}

		for end := range h.net.links {
			if end.h == h {
				h.net.shut(end)
			}
		}
	})
}

func (h *host) waiter(id engine.WaitID) chan error {
	if h.waits[id] == nil {
		h.waits[id] = make(chan error, 1)
	}

	return h.waits[id]
}

func (h *host) Wait(ctx context.Context, id engine.WaitID) error {
	if id == 0 {
		return nil
	}

	h.net.mu.Lock()
	done := h.waiter(id)
	h.net.mu.Unlock()

	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		h.Do(func(now time.Time, in *engine.Instance) { in.CancelWait(now, id) })
		return ctx.Err()
	}
}

func (h *host) Sleep(ctx context.Context, d time.Duration) error {
	local.Sleep(ctx, d)
	return ctx.Err()
}

func (h *host) Now() time.Time { return time.Now() }

func (h *host) ReadFile(name string) ([]byte, error) {
	if h.files != nil {
		return h.files.ReadFile(name)
	}

	return os.ReadFile(name)
}

func (h *host) WriteFile(name string, data []byte) error {
	if h.files != nil {
		return h.files.WriteFile(name, data)
	}

	return os.WriteFile(name, data, 0o600)
}

func (h *host) CreateFile(name string, data []byte) error { return h.WriteFile(name, data) }

// conn is a session. It implements mssql.Conn.
type conn struct {
	h       *host
	session *tsql.Session
	alive   context.Context
	end     context.CancelFunc
	// after can replace the result of a batch of the instance manager.
	after func(batch string, err error) error
}

func (h *host) login(user, password string) (*conn, error) {
	return h.loginWith(engine.LoginRequest{User: user, Password: password})
}

func (h *host) loginWith(request engine.LoginRequest) (*conn, error) {
	s, err := tsql.NewSession(h, request)
	if err != nil {
		return nil, &ag.Error{Kind: ag.ErrLogin, Message: err.Error()}
	}

	c := &conn{h: h, session: s}
	c.alive, c.end = context.WithCancel(context.Background())
	h.net.mu.Lock()
	defer h.net.mu.Unlock()

	if h.dead {
		return nil, &ag.Error{Kind: ag.ErrUnreachable, Message: "connection refused"}
	}

	h.sessions[s.ID()] = c

	return c, nil
}

func (c *conn) kill() {
	if c != nil {
		c.session.Kill()
		c.end()
	}
}

func (c *conn) Close() error {
	c.end()
	c.session.Close()

	return nil
}

func (c *conn) Exec(ctx context.Context, batch string) error {
	_, err := c.Query(ctx, batch)
	return err
}

var errLost = &ag.Error{Kind: ag.ErrTimeout, Message: "connection lost"}

func (c *conn) Query(ctx context.Context, batch string) (results []mssql.Result, err error) {
	if c.after != nil {
		c.h.Do(func(time.Time, *engine.Instance) { c.h.batches = append(c.h.batches, batch) })
		defer func() {
			if edit := c.h.edit.Load(); edit != nil && strings.Contains(batch, edit.text) {
				results, err = edit.answer(results)
			}

			err = c.after(batch, err)
		}()
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(c.alive, cancel)()

	if r := c.h.rewrite; r != nil {
		batch = r.Replace(batch)
	}

	var answer tsql.Results
	if c.alive.Err() != nil || c.session.Run(ctx, tsql.Request{SQL: batch}, &answer) != nil || ctx.Err() != nil {
		return nil, errLost
	}

	for _, set := range answer.Sets {
		results = append(results, resultOf(set))
	}

	failure := &ag.Error{Kind: ag.ErrMsg}
	var texts []string
	for _, m := range answer.Messages {
		if m.Class > 10 {
			failure.Number = m.Number
			failure.All = append(failure.All, m.Number)
			texts = append(texts, m.Text)
			failure.Message = strings.Join(texts, " | ")
			err = failure
		}
	}

	return results, err
}

func resultOf(set tsql.ResultSet) (r mssql.Result) {
	for _, c := range set.Columns {
		r.Columns = append(r.Columns, c.Name)
	}

	for _, row := range set.Rows {
		values := make([]any, len(row))
		for i, v := range row {
			switch {
			case v.IsNull():
			case v.Type().ID == sqltypes.Bit:
				values[i] = v.Bool()
			case slices.Contains([]sqltypes.ID{
				sqltypes.TinyInt, sqltypes.SmallInt, sqltypes.Int, sqltypes.BigInt,
			}, v.Type().ID):
				values[i] = v.Int64()
			case v.Type().ID == sqltypes.VarBinary || v.Type().ID == sqltypes.Binary:
				values[i] = v.Bytes()
			case v.Type().ID == sqltypes.DateTime:
				values[i] = v.Time()
			default:
				values[i] = v.Format()
			}
		}

		r.Rows = append(r.Rows, values)
	}

	return r
}
