//go:build linux

package encryption

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/encryptionscan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// The state is read every busyEvery while something is pending, and otherwise every idleEvery.
	busyEvery, idleEvery = 2 * time.Second, 20 * time.Second
	// failedPause is how long a database waits after a failure.
	failedPause = 30 * time.Second
	// maxPending and maxText bound the status.
	maxPending, maxText = 5, 400
)

// Deps holds what an Encryptor needs from the rest of the instance manager.
type Deps struct {
	// Certificates reads the names of the server's certificates by thumbprint, and reports them to the operator.
	Certificates func(context.Context, mssql.Conn) (map[string]string, error)
	// OwesFull reports whether the store may have a full backup of a database, and none from after its encryption.
	OwesFull func(database string) bool
	// HasPlainFull reports whether the newest full backup of a database is known to be from before its encryption.
	HasPlainFull func(database string) bool
	// Joining returns the databases on which tasks are working.
	Joining func() []string
}

// Encryptor carries out the policy on the primary or on an instance. Each step follows from what the server reports, so
// a new primary continues where the last one stopped.
type Encryptor struct {
	*local.Server
	deps Deps
	last atomic.Pointer[reading]

	// Only the loop uses the rest. failed has the last failure of each database, and tidy those without a
	// leftover user.
	failed    map[string]failure
	cleanedUp map[string]bool
	// loginGone is true if the temporary login is known not to exist on this server.
	loginGone bool
}

type reading struct {
	ag.Encryption
	// encrypted has the declared databases that are wholly encrypted.
	encrypted map[string]bool
}

type failure struct {
	at  time.Duration
	err error
}

// New returns an Encryptor whose loop the caller starts.
func New(server *local.Server, deps Deps) *Encryptor { return &Encryptor{Server: server, deps: deps} }

// Status returns the last reading, or nil.
func (e *Encryptor) Status() *ag.Encryption {
	if r := e.last.Load(); r != nil {
		return &r.Encryption
	}

	return nil
}

// Encrypted reports whether a database is declared, and wholly encrypted.
func (e *Encryptor) Encrypted(database string) bool {
	return cmp.Or(e.last.Load(), &reading{}).encrypted[database]
}

// Loop carries out the policy until ctx ends.
func (e *Encryptor) Loop(ctx context.Context) {
	s := e.NewSysadminSession()
	defer s.Close()

	var next time.Duration
	for pause := idleEvery / 4; e.Pause(ctx, pause); {
		v := e.View.Snapshot()

		config := e.CurrentConfig()
		p, last := config.Encryption, e.last.Load()
		if p != nil && v.Accepted && v.Serving() && !config.Paused && !e.loginGone {
			e.dropLeftoverLogin(ctx)
		}

		pause = idleEvery / 4

		if p == nil || !v.Accepted || !v.Serving() || (config.Group != "" && v.LastRole != ag.RolePrimary) {
			e.last.Store(nil)
			s.Close()

			continue
		}

		if last == nil {
			e.failed = map[string]failure{}
			e.cleanedUp = map[string]bool{}
		} else if last.Policy == p.Digest() && e.Clock.Now().Mono < next {
			continue
		}

		r := &reading{Encryption: ag.Encryption{Policy: p.Digest()}, encrypted: map[string]bool{}}
		c, err := s.Open(ctx)
		if err == nil {
			err = e.runRound(ctx, c, *p, config.IgnoredDatabases, config.Paused, r)
		}

		if e.LogOnce("encryption", err); err != nil {
			r.Error = humanize.Shorten(err.Error(), maxText)
			s.Close()
		}

		e.last.Store(r)

		next = e.Clock.Now().Mono + idleEvery
		if err != nil || slices.ContainsFunc(r.Pending, func(d ag.PendingDatabase) bool { return !d.Blocked }) {
			next = 0
			pause = busyEvery
		}
	}
}

// runRound takes at most one step, and describes the state before it.
func (e *Encryptor) runRound(
	ctx context.Context,
	c mssql.Conn,
	p ag.EncryptionPolicy,
	ignored []string,
	paused bool,
	r *reading,
) error {
	names, err := e.deps.Certificates(ctx, c)
	if err != nil {
		return fmt.Errorf("cannot read the certificates: %w", err)
	}

	if newest := objectsync.NewestCertificate(p, names); !p.FromSecret &&
		!paused &&
		(newest == "" || newest == p.Replace) {
		if err := e.createCertificate(ctx, c, objectsync.CertificateName(names[newest], rand.Text()[:8])); err != nil {
			return fmt.Errorf("cannot create a certificate: %w", err)
		}
	}

	databases, halted, err := e.readDatabases(ctx, c)
	if err != nil {
		return fmt.Errorf("cannot read which databases are encrypted: %w", err)
	}

	acted := paused
	backedUp := cmp.Or(e.CurrentConfig().Backup, &backup.Policy{}).Mode == backup.ModeManaged
	plans := objectsync.PlanTDE(p, databases, e.Config.Group != "", ignored)
	// Databases that have not failed go first, then the oldest failure: many that fail would otherwise
	// take every round.
	slices.SortStableFunc(plans, func(a, b objectsync.TDEPlan) int {
		return cmp.Compare(e.failed[a.Name].at, e.failed[b.Name].at)
	})

	for _, plan := range plans {
		f, failed := e.failed[plan.Name]
		plan.Why = cmp.Or(halted[plan.Name], plan.Why)
		switch due := !acted && (!failed || e.Clock.Now().Mono-f.at >= failedPause); {
		case plan.Step != objectsync.NoTDEStep && due:
			acted = true
			f = failure{at: e.Clock.Now().Mono, err: e.runStep(ctx, c, plan, names[p.Certificate])}
		case plan.Why == "" && !e.cleanedUp[plan.Name] && due:
			f = failure{at: e.Clock.Now().Mono, err: e.cleanUpAfterStep(ctx, c, plan.Name)}
		case plan.Step == objectsync.NoTDEStep && (plan.Why != "" || e.cleanedUp[plan.Name]):
			f.err = nil
		}

		if delete(e.failed, plan.Name); f.err != nil {
			e.failed[plan.Name] = f
		}

		r.addDatabase(plan.PendingDatabase, f.err, e.deps.OwesFull(plan.Name), backedUp)
	}

	r.Plain = new(e.countPlain(r.Pending, databases))

	slices.SortFunc(r.Pending, func(a, b ag.PendingDatabase) int {
		return cmp.Or(
			cmp.Compare(statusPriority(a), statusPriority(b)),
			cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)),
			cmp.Compare(a.Name, b.Name),
		)
	})
	r.MorePending = max(len(r.Pending)-maxPending, 0)
	r.Pending = r.Pending[:len(r.Pending)-r.MorePending]

	unmatched := objectsync.UnmatchedPatterns(p, databases)
	r.UnmatchedPatterns = unmatched[:min(len(unmatched), maxPending)]

	return nil
}

// countPlain counts the pending databases that are known to be unencrypted, or whose newest full backup is.
func (e *Encryptor) countPlain(pending []ag.PendingDatabase, databases []objectsync.TDE) (count int) {
	plain := map[string]bool{}
	for _, d := range databases {
		plain[d.Name] = isPlain(d)
	}

	for _, d := range pending {
		if plain[d.Name] || e.deps.HasPlainFull(d.Name) {
			count++
		}
	}

	return count
}

// These values of encryption_state mean that an encrypted database changes its key, or the protection of its key.
const stateKeyChange, stateProtectionChange = 4, 6

// isPlain reports whether a database is known to have unencrypted pages. One that is not online may not show its key.
func isPlain(d objectsync.TDE) bool {
	switch d.State {
	case objectsync.Encrypted, stateKeyChange, stateProtectionChange:
		return false
	case objectsync.NoEncryptionKey:
		return d.Online
	}

	return true
}

// statusPriority puts first what must not be cut from the status: a block of a rotation, and then any other block.
func statusPriority(d ag.PendingDatabase) int {
	switch {
	case d.Blocked && !d.WithoutKey:
		return 0
	case d.Blocked:
		return 1
	}

	return 2
}

// Messages with which SQL Server refuses a step for a while.
const (
	msgSerialized            = 3023
	msgNoLock, msgNoLockOnIt = 33115, 33116
	msgNeedsLogBackup        = 33122
	msgInUseOnSecondary      = 33123
)

// addDatabase describes a database. backedUp is true if the operator takes the log backups.
func (r *reading) addDatabase(d ag.PendingDatabase, failed error, owesFull, backedUp bool) {
	r.encrypted[d.Name] = d.Why == ""
	refused := func(numbers ...int32) bool {
		return failed != nil && slices.ContainsFunc(numbers, mssql.AsError(failed).Has)
	}
	switch {
	case refused(msgSerialized):
		d.Why = "waits for the end of a backup or a seeding"
	case refused(msgNoLock, msgNoLockOnIt):
		d.Why = "waits for a lock that another session holds"
	case refused(msgNeedsLogBackup):
		d.Why = "waits for a log backup, which SQL Server demands after two changes of its key"
		d.Blocked = !backedUp
	case refused(msgInUseOnSecondary):
		d.Why = "waits until its last encryption scan has reached the secondaries"
	case failed != nil:
		d.Why = "cannot be changed: " + humanize.Shorten(failed.Error(), maxText)
		d.Blocked = true
	case d.Why == "" && owesFull:
		d.Why = "is encrypted, and waits for a full backup"
	case d.Why == "":
		r.Encrypted++
		return
	}

	if d.Blocked && d.WithoutKey {
		r.BlockedWithoutKey++
	}

	r.Pending = append(r.Pending, d)
}

func (e *Encryptor) createCertificate(ctx context.Context, c mssql.Conn, name string) error {
	password, err := local.RandomPassword()
	if err == nil {
		err = c.Exec(ctx, tsql.CreateMasterKey(password))
	}

	if err == nil {
		err = c.Exec(ctx, tsql.CreateEncryptionCertificate(name))
	}

	if err == nil {
		e.Log.Info("Certificate for encryption was created", "certificate", name)
		_, err = e.deps.Certificates(ctx, c)
	}

	return err
}

// readDatabases also returns, by name, why a scan needs a person.
func (e *Encryptor) readDatabases(
	ctx context.Context,
	c mssql.Conn,
) (all []objectsync.TDE, halted map[string]string, _ error) {
	rows, err := mssql.Rows(c.Query(ctx, tsql.EncryptionStates()))
	objects := e.Objects.Get()
	apart := objects.Apart()

	joining := e.deps.Joining()
	halted = map[string]string{}
	for _, row := range rows {
		if name := row.Text(tsql.DatabaseName); !e.Config.Containment().System(name) {
			runsInitScripts := strings.HasPrefix(row.Text(tsql.InitOwner), tsql.InitLoginPrefix)
			isJoining := slices.Contains(joining, name) && !row.Bool(tsql.DatabaseGrouped)
			// A scan would keep a replacement from making the database read-only.
			isBeingRestored := slices.Contains(apart.Running, name) || objects.IsBeingReplaced(name)

			all = append(all, objectsync.TDE{
				Name:        name,
				Online:      row.Int("state") == 0,
				ReadOnly:    row.Bool("is_read_only"),
				Grouped:     row.Bool(tsql.DatabaseGrouped),
				Apart:       apart.Has(name),
				Busy:        runsInitScripts || isJoining || isBeingRestored,
				State:       int(row.Int(tsql.EncryptionState)),
				Percent:     int(row.Int(tsql.EncryptionPercent)),
				Certificate: strings.ToUpper(hex.EncodeToString(row.Bytes(tsql.CertificateThumbprint))),
			})
			if d := &all[len(all)-1]; d.State != objectsync.Unencrypted && d.State != objectsync.Encrypted {
				halted[name] = encryptionscan.WhyHalted(name, row)
			}
		}
	}

	for i := range all {
		if halted[all[i].Name] != "" { // like one that is offline, it is blocked, and the others do not wait for it
			all[i].Online, all[i].State = false, objectsync.Unencrypted
		}
	}

	return all, halted, err
}
