//go:build !windows

package contract

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// The login of the product, with the rights of [tsql.OperatorLogin] and no others.
const (
	productLogin    = "kubectl_mssql"
	productPassword = "Op3rator;Passw0rd{}"
)

// patience bounds one statement that ought to be answered, pause lies between two looks at a condition.
const (
	patience = 40 * time.Second
	pause    = 50 * time.Millisecond
)

// Bench is what a claim works with: servers, and what it needs to make them speak. A step that
// must succeed and does not ends the claim as one that could not be tried.
type Bench struct {
	// waiting is what Until waits for, for messages.
	waiting string
	Servers []Server
	site    Site
	slow    int // see Lab.Slowness
	ctx     context.Context
	eyes    map[int]*Session // see standing
	names   atomic.Int64
	open    []*Session
	behind  sync.WaitGroup // what background has begun
}

// stuck ends a claim from within.
type stuck struct {
	why     string
	notHere bool
}

// Stop ends the claim: what it wants to know cannot be seen here.
func (b *Bench) Stop(format string, args ...any) { panic(stuck{why: fmt.Sprintf(format, args...)}) }

// Must ends the claim when a step has failed.
func (b *Bench) Must(what string, err error) {
	if errors.Is(err, ErrNotHere) {
		panic(stuck{why: err.Error(), notHere: true})
	}

	if err != nil {
		b.Stop("%s: %v", what, err)
	}
}

// Unique makes a name that no other claim uses.
func (b *Bench) Unique(prefix string) string {
	return prefix + strconv.FormatInt(b.names.Add(1), 10)
}

// Reply is what a server has answered to batches of one session.
type Reply struct {
	Results []mssql.Result
	Err     *ag.Error
}

// OK tells whether every batch was carried out.
func (r Reply) OK() bool { return r.Err == nil }

// Has tells whether the server answered with this error.
func (r Reply) Has(number int32) bool { return r.Err != nil && r.Err.Has(number) }

// Silent tells whether there was no answer in time, or the line was lost.
func (r Reply) Silent() bool {
	return r.Err != nil && (r.Err.Kind == ag.ErrTimeout || r.Err.Kind == ag.ErrUnreachable)
}

// String has numbers only: texts hold names and times, and differ at each run.
func (r Reply) String() string {
	switch {
	case r.OK():
		return "accepted"
	case r.Silent():
		return "no answer"
	case r.Err.Number == 0:
		return r.Err.Message
	}

	var all []string
	for _, n := range r.Err.All {
		if s := strconv.Itoa(int(n)); len(all) == 0 || all[len(all)-1] != s {
			all = append(all, s)
		}
	}

	return "error " + strings.Join(all, ", ")
}

// Session is one login.
type Session struct {
	conn     mssql.Conn
	ctx      context.Context
	line     *line
	once     sync.Once
	patience time.Duration
	// refused: the last answer was an error. The driver may still read the rest of it.
	refused bool
}

// line remembers the connection that the driver uses.
type line struct {
	mu   sync.Mutex
	conn net.Conn
}

func (l *line) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	c, err := (&net.Dialer{}).DialContext(ctx, network, address)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.conn = c

	return c, err
}

func (l *line) cut() {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.conn != nil {
		_ = l.conn.Close()
	}
}

func (b *Bench) dial(ctx context.Context, i int, user, password string) (*Session, error) {
	l := &line{}

	c, err := (&mssql.Dialer{Net: l, AppName: "contract"}).Dial(ctx, b.Servers[i].Address(), mssql.Login{
		User:     user,
		Password: func(context.Context) (string, error) { return password, nil },
	})
	if err != nil {
		return nil, err
	}

	return &Session{conn: c, ctx: b.ctx, line: l, patience: b.longer(patience)}, nil
}

// Login opens a session, or says why not. It ends with the claim at the latest.
func (b *Bench) Login(i int, user, password string) (*Session, Reply) {
	s, err := b.dial(b.ctx, i, user, password)
	if err != nil {
		return nil, Reply{Err: mssql.AsError(err)}
	}

	b.open = append(b.open, s)

	return s, Reply{}
}

// hangUp ends what a claim has left open, once its context is over.
func (b *Bench) hangUp() {
	b.behind.Wait()

	for _, s := range b.open {
		s.Close()
	}

	b.open = nil
}

// SA opens a session of the administrator.
func (b *Bench) SA(i int) *Session {
	s, r := b.Login(i, "sa", saPassword)
	if !r.OK() {
		b.Stop("log in to server %d as sa: %v", i, r.Err)
	}

	return s
}

// Close ends the session; it may be closed before. The driver gives a buffer back when it closes a
// connection, though it may still read an answer into it whose first error it has returned: after an
// error only the line is cut.
func (s *Session) Close() {
	s.once.Do(func() {
		if s.refused {
			s.line.cut()
			return
		}

		_ = s.conn.Close()
	})
}

// Try sends batches in order, up to the first that fails.
func (s *Session) Try(batches ...string) Reply { return s.TryFor(s.patience, batches...) }

// TryFor gives up, and cancels what runs, when the time is over.
func (s *Session) TryFor(d time.Duration, batches ...string) Reply {
	ctx, cancel := context.WithTimeout(s.ctx, d)
	defer cancel()

	var r Reply
	for _, batch := range batches {
		results, err := s.conn.Query(ctx, batch)

		r.Results = append(r.Results, results...)
		s.refused = err != nil
		if err != nil {
			r.Err = mssql.AsError(err)
			return r
		}

		for _, x := range results {
			if len(x.Columns) == 1 && x.Columns[0] == tsql.RefusedColumn {
				r.Err = &ag.Error{Kind: ag.ErrGuard, Message: "the batch's own guard stopped it"}
				return r
			}
		}
	}

	return r
}

// Alone sends batches in a new session of sa.
func (b *Bench) Alone(i int, batches ...string) Reply {
	return b.As(i, "sa", saPassword, batches...)
}

// standing is the session of sa in master that steps share which leave nothing behind in it.
func (b *Bench) standing(i int) (*Session, Reply) {
	if s := b.eyes[i]; s != nil {
		s.ctx = b.ctx // it outlives a claim
		return s, Reply{}
	}

	s, err := b.dial(b.ctx, i, "sa", saPassword)
	if err != nil {
		return nil, Reply{Err: mssql.AsError(err)}
	}

	b.eyes[i] = s

	return s, Reply{}
}

// Try sends batches as sa.
func (b *Bench) Try(i int, batches ...string) Reply {
	s, r := b.standing(i)
	if !r.OK() {
		return r
	}

	r = s.Try(batches...)
	if !r.OK() {
		s.Close()
		delete(b.eyes, i)
	}

	return r
}

// As sends batches in a new session of another login.
func (b *Bench) As(i int, user, password string, batches ...string) Reply {
	s, r := b.Login(i, user, password)
	if !r.OK() {
		return r
	}

	defer s.Close()

	return s.Try(batches...)
}

// Do is Try for steps that must succeed.
func (b *Bench) Do(i int, batches ...string) {
	for _, batch := range batches {
		if r := b.Try(i, batch); !r.OK() {
			b.Stop("server %d: %v in %q", i, r.Err, firstLine(batch))
		}
	}
}

func firstLine(batch string) string {
	line, _, _ := strings.Cut(
		strings.TrimPrefix(tsql.WithoutName(batch), "SET NOCOUNT ON;\nSET XACT_ABORT OFF;\n"),
		"\n",
	)

	return line
}

// look is Get with the reason why there is no answer.
func (b *Bench) look(i int, query string) (string, error) {
	r := b.Try(i, query)
	if !r.OK() {
		return "", r.Err
	}

	if len(r.Results) == 0 || len(r.Results[0].Rows) == 0 {
		return none, nil
	}

	switch v := r.Results[0].Rows[0][0].(type) {
	case nil:
		return "NULL", nil
	case []byte:
		return string(v), nil
	case bool:
		if v {
			return "1", nil
		}

		return "0", nil
	default:
		return fmt.Sprint(v), nil
	}
}

// none is what Get says of a query without rows.
const none = "no row"

// Get reads the first value of a query as text.
func (b *Bench) Get(i int, query string) string {
	v, err := b.look(i, query)
	if err != nil {
		b.Stop("server %d: %v in %q", i, err, firstLine(query))
	}

	return v
}

// Peek is Get for a server that may be away: empty then.
func (b *Bench) Peek(i int, query string) string {
	v, _ := b.look(i, query)
	return v
}

// Number reads a whole number; -1 for NULL and for none.
func (b *Bench) Number(i int, query string) int64 {
	n, err := strconv.ParseInt(b.Get(i, query), 10, 64)
	if err != nil {
		return -1
	}

	return n
}

// longer is d for servers of this laboratory.
func (b *Bench) longer(d time.Duration) time.Duration { return time.Duration(b.slow) * d }

// Soon tells whether a condition comes true within a time, which is longer where servers are slower.
func (b *Bench) Soon(d time.Duration, is func() bool) bool {
	end := time.NewTimer(b.longer(d))
	defer end.Stop()
	tick := time.NewTicker(pause)
	defer tick.Stop()

	for {
		if is() {
			return true
		}

		select {
		case <-end.C:
			return false
		case <-b.ctx.Done():
			b.Stop("the claim's time was over%s", b.waiting)
		case <-tick.C:
		}
	}
}

// Until waits for something without which the claim cannot go on.
func (b *Bench) Until(what string, is func() bool) {
	b.waiting = ", waiting for this: " + what
	defer func() { b.waiting = "" }()

	if !b.Soon(3*patience, is) {
		b.Stop("it did not come to this: %s", what)
	}
}

// Up waits until a server takes logins.
func (b *Bench) Up(i int) {
	b.Until(fmt.Sprintf("server %d takes logins", i), func() bool { return b.Peek(i, "SELECT 1") == "1" })
}

// Restart kills a server and starts it again.
func (b *Bench) Restart(i int) {
	b.Must("kill", b.Servers[i].Kill(b.ctx))
	b.Must("start", b.Servers[i].Start(b.ctx))
	b.Up(i)
}

// Group says what a claim's availability group is like; the zero value has one synchronous
// replica on each server, no write lease and no database.
type Group struct {
	// Lease is that of CREATE. While the group is made it is renewed by buildLease, and never after.
	Lease     time.Duration
	Replicas  int // 0 is one on each server
	K         int32
	Databases int
	None      bool                // CLUSTER_TYPE = NONE
	Mode      func(i int) ag.Mode // of replica i, the first excluded
}

// AG is an availability group whose primary is server 0 at first.
type AG struct {
	b         *Bench
	Name      string
	Databases []string
	n         int
}

// Make makes a group with the product's statements and waits until all copies are synchronized.
func (b *Bench) Make(g Group) *AG {
	a := &AG{b: b, Name: b.Unique("ag"), n: g.Replicas}
	if a.n == 0 {
		a.n = len(b.Servers)
	}

	b.Do(0, tsql.CreateGroup(tsql.Group{
		Name:                  a.Name,
		IsClusterTypeExternal: !g.None,
		Lease:                 g.Lease,
		First:                 b.Replica(0, ag.ModeSynchronous),
	}, time.Time{}))

	if g.Lease > 0 {
		defer a.renewing()()
	}

	a.owned(0)

	for i := 1; i < a.n; i++ {
		mode := ag.ModeSynchronous
		if g.Mode != nil {
			mode = g.Mode(i)
		}

		b.Do(0, tsql.AddReplica(tsql.Guard{Group: a.Name}, !g.None, b.Replica(i, mode)))
		a.Join(i, !g.None)

		if mode != ag.ModeConfigurationOnly {
			a.owned(i)
		}
	}

	for range g.Databases {
		a.AddDatabase()
	}

	a.InStep()

	if g.K > 0 {
		b.Do(0, tsql.SetCommitRule(tsql.Guard{Group: a.Name}, g.K))
	}

	return a
}

// Replica is how a group calls a server.
func (b *Bench) Replica(i int, mode ag.Mode) tsql.Replica {
	return tsql.Replica{Server: b.Servers[i].Name(), URL: b.Servers[i].URL(), Mode: mode, Readable: true}
}

// buildLease is the write lease while a group is made: a slow machine must not let it run out.
const buildLease = 10 * time.Second

// renewing keeps the write lease alive until what it returns is called.
func (a *AG) renewing() (stop func()) {
	s := a.b.SA(0)
	end := make(chan struct{})
	ended := make(chan struct{})
	renew := tsql.RenewWriteLease(tsql.Guard{Group: a.Name}, buildLease)
	a.b.behind.Go(func() {
		defer close(ended)
		tick := time.NewTicker(time.Second)
		defer tick.Stop()

		for {
			select {
			case <-end:
				return
			case <-s.ctx.Done():
				return
			case <-tick.C:
				s.Try(renew)
			}
		}
	})

	return func() { close(end); <-ended }
}

func (a *AG) owned(i int) {
	a.b.Until("the catalog shows the group", func() bool { return a.Role(i) != none })
	a.b.Do(i, tsql.SetGroupOwner(a.Name, productLogin), tsql.GrantCreateAnyDatabase(a.Name))
}

// Join makes a secondary of a replica that the primary knows. Where JOIN leaves it RESOLVING, it is told its role.
func (a *AG) Join(i int, external bool) {
	a.enter(i, external)
	a.b.Until("the replica has a role", func() bool {
		role := a.Role(i)
		if role == "RESOLVING" {
			a.Seat(i)
		}

		return role != "RESOLVING" && role != none && role != ""
	})
}

// enter repeats JOIN while the first link comes up.
func (a *AG) enter(i int, external bool) {
	var last Reply
	a.b.Until("the replica joins", func() bool {
		last = a.b.Try(i, tsql.Join(a.Name, external))
		return last.OK() || last.Has(41106)
	})
}

// NewDatabase makes a database that a group takes, with one table, on server i.
func (b *Bench) NewDatabase(i int) string {
	name := b.Unique("db")
	b.Do(
		i,
		"CREATE DATABASE "+tsql.Ident(name),
		tsql.SetRecoveryFull(name),
		tsql.BackupToNull(name),
		"CREATE TABLE "+tsql.Ident(name)+".dbo.t (v int)",
	)

	return name
}

// AddDatabase makes one on the primary and adds it.
func (a *AG) AddDatabase() string {
	name := a.b.NewDatabase(0)
	a.b.Do(0, tsql.AddDatabase(a.Name, name))
	a.Databases = append(a.Databases, name)

	return name
}

// InStep waits until every synchronous copy is SYNCHRONIZED. An idle database needs log for that.
func (a *AG) InStep() {
	if len(a.Databases) == 0 {
		return
	}

	behind := "SELECT COUNT(*) FROM sys.availability_replicas r JOIN sys.availability_groups g ON g.group_id = " +
		"r.group_id JOIN sys.availability_databases_cluster d ON d.group_id = g.group_id" +
		" LEFT JOIN sys.dm_hadr_database_replica_states s ON s.replica_id = r.replica_id AND s.group_database_id = " +
		"d.group_database_id" +
		" WHERE r.availability_mode = 1 AND (s.synchronization_state IS NULL OR s.synchronization_state <> " +
		"2) AND g.name = " + tsql.Literal(a.Name)
	p := a.Primary()
	a.b.Until("all copies are SYNCHRONIZED", func() bool {
		if a.b.Peek(p, behind) == "0" {
			return true
		}

		for _, d := range a.Databases {
			a.b.Alone(p, tsql.Checkpoint(d))
		}

		return false
	})
}

// Own reads a column of the replica's own row in the view of replica states.
func (a *AG) Own(i int, column string) string {
	return a.b.Peek(i,
		"SELECT rs."+column+" FROM sys.dm_hadr_availability_replica_states rs JOIN sys.availability_groups g ON "+
			"g.group_id = rs.group_id WHERE rs.is_local = 1 AND g.name = "+tsql.Literal(a.Name))
}

// Seen reads how server i sees the replica on server j.
func (a *AG) Seen(i, j int, column string) string {
	return a.b.Peek(i,
		"SELECT rs."+column+" FROM sys.dm_hadr_availability_replica_states rs JOIN sys.availability_replicas r ON "+
			"r.replica_id = rs.replica_id"+
			" JOIN sys.availability_groups g ON g.group_id = r.group_id WHERE g.name = "+tsql.Literal(a.Name)+
			" AND r.replica_server_name = "+tsql.Literal(a.b.Servers[j].Name()))
}

// Copy reads how server i sees the copy of the first database on server j.
func (a *AG) Copy(i, j int, column string) string {
	return a.b.Peek(i,
		"SELECT CONVERT(nvarchar(60), s."+column+") FROM sys.dm_hadr_database_replica_states s JOIN "+
			"sys.availability_replicas r ON r.replica_id = s.replica_id"+
			" JOIN sys.availability_databases_cluster d ON d.group_database_id = s.group_database_id WHERE "+
			"d.database_name = "+tsql.Literal(a.Databases[0])+
			" AND r.replica_server_name = "+tsql.Literal(a.b.Servers[j].Name()))
}

// Role of the replica on server i: PRIMARY, SECONDARY, RESOLVING, no row, or empty when the server is away.
func (a *AG) Role(i int) string { return a.Own(i, "role_desc") }

// Lease is what remains of the write lease on server i, in the server's unit; -1 is NULL.
func (a *AG) Lease(i int) int64 {
	n, err := strconv.ParseInt(a.Own(i, "write_lease_remaining_ticks"), 10, 64)
	if err != nil {
		return -1
	}

	return n
}

// Sequence is the version of the configuration on server i.
func (a *AG) Sequence(i int) int64 {
	return a.b.Number(i, "SELECT sequence_number FROM sys.availability_groups WHERE name = "+tsql.Literal(a.Name))
}

// Primary is the server that calls itself so.
func (a *AG) Primary() int {
	p := -1
	a.b.Until("there is a primary", func() bool {
		for i := range a.n {
			if a.Role(i) == "PRIMARY" {
				p = i
			}
		}

		return p >= 0
	})

	return p
}

// Becomes waits for a role.
func (a *AG) Becomes(i int, role string) {
	a.b.Until(fmt.Sprintf("server %d is %s", i, role), func() bool { return a.Role(i) == role })
}

// Offline, Seat and Failover are the product's statements without their guards.
func (a *AG) Offline(i int) Reply { return a.b.Try(i, tsql.Offline(tsql.Guard{Group: a.Name})) }

// Seat is SET (ROLE = SECONDARY).
func (a *AG) Seat(i int) Reply { return a.b.Try(i, tsql.SetRoleSecondary(tsql.Guard{Group: a.Name})) }

// Failover is FAILOVER with the key of the external cluster.
func (a *AG) Failover(i int, force bool) Reply {
	return a.b.Alone(i, tsql.Failover(tsql.Guard{Group: a.Name}, force))
}

// Renew makes writes valid for so long.
func (a *AG) Renew(i int, lease time.Duration) Reply {
	return a.b.Try(i, tsql.RenewWriteLease(tsql.Guard{Group: a.Name}, lease))
}

// Insert writes a row into the first database, in a new session as a client that comes now.
func (a *AG) Insert(i int) Reply { return a.b.Alone(i, a.insert()) }

// InsertFor is Insert with another patience.
func (a *AG) InsertFor(i int, d time.Duration) Reply {
	s, err := a.b.dial(a.b.ctx, i, "sa", saPassword)
	if err != nil {
		return Reply{Err: mssql.AsError(err)}
	}
	defer s.Close()

	return s.TryFor(a.b.longer(d), a.insert())
}

func (a *AG) insert() string {
	return "INSERT INTO " + tsql.Ident(a.Databases[0]) + ".dbo.t (v) VALUES (1)"
}

// Writes waits until a row can be written.
func (a *AG) Writes(i int) {
	a.b.Until(fmt.Sprintf("server %d takes writes", i), func() bool { return a.Insert(i).OK() })
}

// certificateOf names a server's certificate, and the login that its peers make from it.
func certificateOf(s Server) string { return "c-" + s.Name() }

// prepare makes fresh servers ready for groups, with the product's statements and rights.
func (b *Bench) prepare() {
	certificate := func(i int) string { return certificateOf(b.Servers[i]) }
	var public [][]byte
	for i, s := range b.Servers {
		b.Up(i)
		b.Do(i, tsql.OperatorLogin(productLogin, productPassword, "M4ster;Key{}")...)

		now, express := time.Now(), b.Get(i, "SELECT CONVERT(int, SERVERPROPERTY('EngineEdition'))") == "4"
		r := b.As(i, productLogin, productPassword,
			tsql.CreateCertificate(certificate(i), s.Name(), now.AddDate(0, 0, -2), now.AddDate(10, 0, 0)),
			tsql.CreateEndpoint(tsql.Endpoint{
				Name:        "mirroring",
				Port:        s.EndpointPort(),
				Certificate: certificate(i),
				Witness:     express,
			}),
			tsql.ExportCertificate(certificate(i)))
		if !r.OK() {
			b.Stop("make the endpoint: %v", r.Err)
		}

		public = append(public, r.Results[len(r.Results)-1].Row(0).Bytes(tsql.ExportedColumn))
	}

	for i := range b.Servers {
		for j := range b.Servers {
			if i == j {
				continue
			}

			if r := b.As(i, productLogin, productPassword,
				tsql.TrustCertificate(certificate(j), public[j], "mirroring")); !r.OK() {
				b.Stop("trust a peer: %v", r.Err)
			}
		}
	}
}

// tidy removes what a claim has left. An error means that the servers are not worth keeping.
func (b *Bench) tidy(ctx context.Context) (err error) {
	defer func() {
		if s, ok := recover().(stuck); ok {
			err = errors.New(s.why)
		}
	}()
	b.ctx = ctx
	defer b.hangUp()
	b.closeEyes()

	for i, s := range b.Servers {
		for j := range i {
			if err := b.site.Heal(ctx, i, j); err != nil && !errors.Is(err, ErrNotHere) {
				return err
			}
		}

		_ = s.Thaw(ctx) // refused by a server that does not run
		if err := s.Start(ctx); err != nil {
			return err
		}
	}

	const groups = "SELECT MIN(name) FROM sys.availability_groups"
	const databases = "SELECT MIN(name) FROM sys.databases WHERE database_id > 4"
	for i := len(b.Servers) - 1; i >= 0; i-- {
		b.Up(i)
		b.Until("the groups are gone", func() bool {
			g := b.Peek(i, groups)
			if g != "NULL" && g != "" {
				b.Try(i, tsql.DropGroup(g))
			}

			return g == "NULL"
		})
		b.Until("the databases are gone", func() bool {
			d := b.Peek(i, databases)
			if d != "NULL" && d != "" {
				b.Try(i, "DROP DATABASE "+tsql.Ident(d))
			}

			return d == "NULL"
		})
		b.Do(i, tsql.StartEndpoint("mirroring"))
	}

	return nil
}

func (b *Bench) closeEyes() {
	for i, s := range b.eyes {
		s.Close()
		delete(b.eyes, i)
	}
}
