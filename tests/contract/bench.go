//go:build !windows

package contract

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// The login of the product, with the rights of [tsql.OperatorLogin] and no others.
const (
	productLogin    = "kubectl_mssql"
	productPassword = "Op3rator;Passw0rd{}"
)

// stepTimeout limits a statement or wait that is expected to succeed. pollInterval is the time between two checks of a
// condition.
const (
	stepTimeout  = 40 * time.Second
	pollInterval = 50 * time.Millisecond
)

// Bench gives a claim its servers and the means to query them. Its methods take the index of a server as i. If a step
// that must succeed fails, the claim is aborted and ends as [Undecided].
type Bench struct {
	// waitDescription says what WaitUntil is waiting for, for the message of a timeout.
	waitDescription string
	Servers         []Server
	site            Site
	// slowness is the result of [Lab.Slowness].
	slowness int
	ctx      context.Context
	// sharedSessions has the session of sa that Try reuses, for each server.
	sharedSessions map[int]*Session
	nameCounter    atomic.Int64
	// claimSessions are closed when the current claim ends.
	claimSessions []*Session
	// goroutines tracks what the current claim runs in the background.
	goroutines sync.WaitGroup
}

// claimAbort is the value of the panic that ends a claim early.
type claimAbort struct {
	why     string
	notHere bool
}

// Abort ends the claim as [Undecided], with this reason. It does not return.
func (b *Bench) Abort(format string, args ...any) {
	panic(claimAbort{why: fmt.Sprintf(format, args...)})
}

// Must aborts the claim if the step that what describes has failed.
func (b *Bench) Must(what string, err error) {
	if errors.Is(err, ErrNotHere) {
		panic(claimAbort{why: err.Error(), notHere: true})
	}

	if err != nil {
		b.Abort("%s: %v", what, err)
	}
}

// MustAccept aborts the claim unless the server has accepted the statement that what describes.
func (b *Bench) MustAccept(what string, reply Reply) {
	if !reply.OK() {
		b.Abort("%s: %v", what, reply)
	}
}

// UniqueName makes a name that no other claim uses.
func (b *Bench) UniqueName(prefix string) string {
	return prefix + strconv.FormatInt(b.nameCounter.Add(1), 10)
}

func (b *Bench) openSession(ctx context.Context, i int, user, password string) (*Session, error) {
	dialer := &trackingDialer{}

	conn, err := (&mssql.Dialer{Net: dialer, AppName: "contract"}).Dial(ctx, b.Servers[i].Address(), mssql.Login{
		User:     user,
		Password: func(context.Context) (string, error) { return password, nil },
	})
	if err != nil {
		return nil, err
	}

	return &Session{conn: conn, ctx: b.ctx, dialer: dialer, timeout: b.scaleTimeout(stepTimeout)}, nil
}

// Login opens a session, or says why not. It ends with the claim at the latest.
func (b *Bench) Login(i int, user, password string) (*Session, Reply) {
	s, err := b.openSession(b.ctx, i, user, password)
	if err != nil {
		return nil, Reply{Err: mssql.AsError(err)}
	}

	b.claimSessions = append(b.claimSessions, s)

	return s, Reply{}
}

// closeClaimSessions waits for the claim's goroutines and closes its sessions. Cancel the claim's context first.
func (b *Bench) closeClaimSessions() {
	b.goroutines.Wait()

	for _, s := range b.claimSessions {
		s.Close()
	}

	b.claimSessions = nil
}

// LoginAsSA opens a new session of sa, or aborts the claim.
func (b *Bench) LoginAsSA(i int) *Session {
	s, r := b.Login(i, "sa", saPassword)
	if !r.OK() {
		b.Abort("log in to server %d as sa: %v", i, r.Err)
	}

	return s
}

// TryInSession sends batches in a new session of sa. Use it for batches that change the session's state, such as USE.
func (b *Bench) TryInSession(i int, batches ...string) Reply {
	return b.TryAs(i, "sa", saPassword, batches...)
}

// sharedSession returns the shared session of sa on server i, and opens it if necessary.
func (b *Bench) sharedSession(i int) (*Session, Reply) {
	if s := b.sharedSessions[i]; s != nil {
		s.ctx = b.ctx // The session can be from an earlier claim.
		return s, Reply{}
	}

	s, err := b.openSession(b.ctx, i, "sa", saPassword)
	if err != nil {
		return nil, Reply{Err: mssql.AsError(err)}
	}

	b.sharedSessions[i] = s

	return s, Reply{}
}

// Try sends batches in the shared session of sa, up to the first that fails. They must leave the session in master and
// otherwise unchanged. After a failure the session is replaced.
func (b *Bench) Try(i int, batches ...string) Reply {
	s, r := b.sharedSession(i)
	if !r.OK() {
		return r
	}

	r = s.Try(batches...)
	if !r.OK() {
		s.Close()
		delete(b.sharedSessions, i)
	}

	return r
}

// TryAs sends batches in a new session of another login.
func (b *Bench) TryAs(i int, user, password string, batches ...string) Reply {
	s, r := b.Login(i, user, password)
	if !r.OK() {
		return r
	}

	defer s.Close()

	return s.Try(batches...)
}

// Do is like Try, but aborts the claim if a batch fails.
func (b *Bench) Do(i int, batches ...string) {
	for _, batch := range batches {
		if r := b.Try(i, batch); !r.OK() {
			b.Abort("server %d: %v in %q", i, r.Err, firstLine(batch))
		}
	}
}

// firstLine returns the first line of a batch after the product's preamble, for messages.
func firstLine(batch string) string {
	line, _, _ := strings.Cut(
		strings.TrimPrefix(tsql.WithoutName(batch), "SET NOCOUNT ON;\nSET XACT_ABORT OFF;\n"),
		"\n",
	)

	return line
}

// queryValue returns the first value of a query as text: "NULL" for NULL, "0" or "1" for a bit, and noRow without a
// row.
func (b *Bench) queryValue(i int, query string) (string, error) {
	r := b.Try(i, query)
	if !r.OK() {
		return "", r.Err
	}

	if len(r.Results) == 0 || len(r.Results[0].Rows) == 0 {
		return noRow, nil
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

// noRow is the result of Get for a query without rows.
const noRow = "no row"

// Get returns the first value of a query as text, which can be "NULL" or noRow. It aborts the claim if the query fails.
func (b *Bench) Get(i int, query string) string {
	v, err := b.queryValue(i, query)
	if err != nil {
		b.Abort("server %d: %v in %q", i, err, firstLine(query))
	}

	return v
}

// TryGet is like Get, but returns "" if the query fails, for example because the server is down.
func (b *Bench) TryGet(i int, query string) string {
	v, _ := b.queryValue(i, query)
	return v
}

// GetInt is like Get for an integer. It returns -1 for anything else, such as NULL or no row.
func (b *Bench) GetInt(i int, query string) int64 {
	n, err := strconv.ParseInt(b.Get(i, query), 10, 64)
	if err != nil {
		return -1
	}

	return n
}

// scaleTimeout multiplies a timeout by the slowness of the laboratory.
func (b *Bench) scaleTimeout(d time.Duration) time.Duration { return time.Duration(b.slowness) * d }

// Eventually reports whether the condition becomes true within the timeout, which is multiplied by [Lab.Slowness].
func (b *Bench) Eventually(timeout time.Duration, condition func() bool) bool {
	end := time.NewTimer(b.scaleTimeout(timeout))
	defer end.Stop()
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()

	for {
		if condition() {
			return true
		}

		select {
		case <-end.C:
			return false
		case <-b.ctx.Done():
			b.Abort("the claim's time was over%s", b.waitDescription)
		case <-tick.C:
		}
	}
}

// Sleep lets this much time pass, multiplied by [Lab.Slowness].
func (b *Bench) Sleep(d time.Duration) { b.Eventually(d, func() bool { return false }) }

// WaitUntil waits for a condition that the claim needs, and aborts the claim if it does not become true.
func (b *Bench) WaitUntil(what string, condition func() bool) {
	b.waitDescription = ", waiting for this: " + what
	defer func() { b.waitDescription = "" }()

	if !b.Eventually(3*stepTimeout, condition) {
		b.Abort("it did not come to this: %s", what)
	}
}

// WaitForLogins waits until sa can log in to server i.
func (b *Bench) WaitForLogins(i int) {
	b.WaitUntil(fmt.Sprintf("server %d takes logins", i), func() bool { return b.TryGet(i, "SELECT 1") == "1" })
}

// Kill ends server i at once, or aborts the claim.
func (b *Bench) Kill(i int) { b.Must("kill", b.Servers[i].Kill(b.ctx)) }

// Start starts server i without waiting for logins, or aborts the claim.
func (b *Bench) Start(i int) { b.Must("start", b.Servers[i].Start(b.ctx)) }

// Freeze suspends the processes of server i, or aborts the claim.
func (b *Bench) Freeze(i int) { b.Must("freeze", b.Servers[i].Freeze(b.ctx)) }

// Thaw resumes the processes of server i, or aborts the claim.
func (b *Bench) Thaw(i int) { b.Must("thaw", b.Servers[i].Thaw(b.ctx)) }

// Restart kills a server and starts it again.
func (b *Bench) Restart(i int) {
	b.Kill(i)
	b.Start(i)
	b.WaitForLogins(i)
}

// endpointName is the name of each server's mirroring endpoint.
const endpointName = "mirroring"

// certificateOf names a server's certificate, and the login that its peers make from it.
func certificateOf(s Server) string { return "c-" + s.Name() }

// prepareServers makes new servers ready for groups. Each gets the product's login, a certificate and an endpoint, and
// trusts the certificates of the others.
func (b *Bench) prepareServers() {
	certificate := func(i int) string { return certificateOf(b.Servers[i]) }
	var publicKeys [][]byte
	for i, s := range b.Servers {
		b.WaitForLogins(i)
		b.Do(i, tsql.OperatorLogin(productLogin, productPassword, "M4ster;Key{}")...)

		now := time.Now()

		isExpress := b.Get(i, "SELECT CONVERT(int, SERVERPROPERTY('EngineEdition'))") == "4"
		r := b.TryAs(i, productLogin, productPassword,
			tsql.CreateCertificate(certificate(i), s.Name(), now.AddDate(0, 0, -2), now.AddDate(10, 0, 0)),
			tsql.CreateEndpoint(tsql.Endpoint{
				Name:        endpointName,
				Port:        s.EndpointPort(),
				Certificate: certificate(i),
				Witness:     isExpress,
			}),
			tsql.ExportCertificate(certificate(i)))
		if !r.OK() {
			b.Abort("make the endpoint: %v", r.Err)
		}

		publicKeys = append(publicKeys, r.Results[len(r.Results)-1].Row(0).Bytes(tsql.ExportedColumn))
	}

	for i := range b.Servers {
		for j := range b.Servers {
			if i == j {
				continue
			}

			if r := b.TryAs(i, productLogin, productPassword,
				tsql.TrustCertificate(certificate(j), publicKeys[j], "mirroring")); !r.OK() {
				b.Abort("trust a peer: %v", r.Err)
			}
		}
	}
}

// resetServers prepares shared servers for the next claim: it ends all faults, and drops all groups and user databases.
// After an error the servers cannot be reused.
func (b *Bench) resetServers(ctx context.Context) (err error) {
	defer func() {
		if s, ok := asAbort(recover()); ok {
			err = errors.New(s.why)
		}
	}()
	b.ctx = ctx
	defer b.closeClaimSessions()
	b.closeSharedSessions()

	for i, s := range b.Servers {
		for j := range i {
			if err := b.site.Heal(ctx, i, j); err != nil && !errors.Is(err, ErrNotHere) {
				return err
			}
		}

		_ = s.Thaw(ctx) // This fails if the server is not running.
		if err := s.Start(ctx); err != nil {
			return err
		}
	}

	const groups = "SELECT MIN(name) FROM sys.availability_groups"
	const databases = "SELECT MIN(name) FROM sys.databases WHERE database_id > 4"
	for i := len(b.Servers) - 1; i >= 0; i-- {
		b.WaitForLogins(i)
		b.WaitUntil("the groups are gone", func() bool {
			group := b.TryGet(i, groups)
			if group != "NULL" && group != "" {
				b.Try(i, tsql.DropGroup(group))
			}

			return group == "NULL"
		})
		b.WaitUntil("the databases are gone", func() bool {
			db := b.TryGet(i, databases)
			if db != "NULL" && db != "" {
				b.Try(i, "DROP DATABASE "+tsql.Ident(db))
			}

			return db == "NULL"
		})
		b.Do(i, tsql.StartEndpoint("mirroring"))
	}

	return nil
}

func (b *Bench) closeSharedSessions() {
	for i, s := range b.sharedSessions {
		s.Close()
		delete(b.sharedSessions, i)
	}
}

// upgradeTimeout is the timeout of a claim that replaces a server by one of the next major version.
const upgradeTimeout = 5 * time.Minute

// Replace starts server i again on its volume, with more environment variables, and waits until it accepts logins.
func (b *Bench) Replace(i int, env ...string) {
	b.Must("replace the server", b.Servers[i].Replace(b.ctx, toSameVersion, env...))
	b.WaitForLogins(i)
}

// Upgrade replaces server i by one of the next major version, and waits until it accepts logins.
func (b *Bench) Upgrade(i int) {
	b.Must("replace the server", b.Servers[i].Replace(b.ctx, toNextVersion))
	b.WaitForLogins(i)
}

// Move replaces server i. With containers, the new server has another address.
func (b *Bench) Move(i int) {
	site, ok := b.site.(*containerSite)
	if !ok {
		b.Replace(i)
		return
	}

	b.Must("move the server", site.Move(b.ctx, i))
	b.WaitForLogins(i)
}

// Configure replaces mssql.conf by one section and restarts the server. It does not wait for logins, because the
// settings may prevent them.
func (b *Bench) Configure(i int, section string, settings ...string) {
	text := "[" + section + "]\n"
	for _, s := range settings {
		text += s + "\n"
	}

	b.Must("write mssql.conf", b.Servers[i].Write(b.ctx, "mssql.conf", []byte(text)))
	b.Must("stop", b.Servers[i].Stop(b.ctx))
	b.Start(i)
}

// CopyBackup copies a file from the data directory of one server to that of another.
func (b *Bench) CopyBackup(from, to int, name string) {
	content, err := b.Servers[from].Read(b.ctx, "data/"+name)
	b.Must("read the backup", err)
	b.Must(fmt.Sprintf("give it to server %d", to), b.Servers[to].Write(b.ctx, "data/"+name, content))
}

// hasFile reports whether a directory on the volume of server i, such as data, has a file of this name.
func (b *Bench) hasFile(i int, dir, name string) bool {
	files, err := b.Servers[i].Files(b.ctx, dir)
	b.Must("list files", err)

	return slices.Contains(files, name)
}

// tryInBackground sends a batch in a new session of sa without waiting. The channel receives the reply.
func (b *Bench) tryInBackground(i int, timeout time.Duration, batch string) <-chan Reply {
	s := b.LoginAsSA(i)
	answer := make(chan Reply, 1)
	b.goroutines.Go(func() { answer <- s.TryFor(timeout, batch) })

	return answer
}

// filePath returns the path of a file in the default backup directory of server i.
func (b *Bench) filePath(i int, name string) string {
	return b.Get(i, "SELECT CONVERT(nvarchar(260), SERVERPROPERTY('InstanceDefaultBackupPath'))") + "/" + name
}
