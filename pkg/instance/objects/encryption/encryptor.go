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
	// busyEvery is the pause between two readings of the state while something is pending, and idleEvery otherwise.
	busyEvery = 2 * time.Second
	idleEvery = 20 * time.Second
	// policyCheckEvery is the pause between two checks for a changed policy while nothing is pending.
	policyCheckEvery = idleEvery / 4
	// failedPause is how long a database waits after a failure.
	failedPause = 30 * time.Second
	// maxPending and maxText bound the status.
	maxPending, maxText = 5, 400
)

// Deps holds what an Encryptor needs from the rest of the instance manager.
type Deps struct {
	// Certificates reads the names of the server's certificates by thumbprint, and reports them to the operator.
	Certificates func(context.Context, mssql.Conn) (map[string]string, error)
	// NeedsFullBackup reports whether the store may have a full backup of a database, and none from after
	// its encryption.
	NeedsFullBackup func(database string) bool
	// HasPlainFull reports whether the newest full backup of a database is known to be from before its encryption.
	HasPlainFull func(database string) bool
	// Joining returns the databases on which tasks are working.
	Joining func() []string
}

// Encryptor carries out the policy on the primary or on an instance. Each step follows from what the server reports, so
// a new primary continues where the last one stopped.
type Encryptor struct {
	*local.Server
	deps        Deps
	lastReading atomic.Pointer[reading]

	// Only the loop uses the remaining fields. lastFailures has the last failure of each database, and cleanedUp has
	// the databases that are known to have no leftover user.
	lastFailures map[string]failure
	cleanedUp    map[string]bool
	// temporaryLoginIsDropped is true if the temporary login is known not to exist on this server.
	temporaryLoginIsDropped bool
}

// reading is the state of encryption that one round has found.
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
	if r := e.lastReading.Load(); r != nil {
		return &r.Encryption
	}

	return nil
}

// Encrypted reports whether the spec asks for the encryption of a database, and that encryption is complete.
func (e *Encryptor) Encrypted(database string) bool {
	last := e.lastReading.Load()
	return last != nil && last.encrypted[database]
}

// Loop encrypts the databases as the encryption policy of the spec demands, until ctx ends. It acts only on a primary
// or a standalone server.
func (e *Encryptor) Loop(ctx context.Context) {
	session := e.NewSysadminSession()
	defer session.Close()

	var nextRound time.Duration

	pause := policyCheckEvery
	for e.Pause(ctx, pause) {
		view := e.View.Snapshot()
		config := e.CurrentConfig()
		policy := config.Encryption
		last := e.lastReading.Load()

		applies := policy != nil && view.HasAcceptedLogin && view.Serving()
		if applies && !config.Paused && !e.temporaryLoginIsDropped {
			e.dropLeftoverLogin(ctx)
		}

		pause = policyCheckEvery

		isNonPrimaryReplica := config.Group != "" && view.LastRole != ag.RolePrimary
		if !applies || isNonPrimaryReplica {
			e.lastReading.Store(nil)
			session.Close()

			continue
		}

		// A server that has just become responsible starts afresh. Later, a round waits until it is due or the policy
		// changes.
		if last == nil {
			e.lastFailures = map[string]failure{}
			e.cleanedUp = map[string]bool{}
		} else if last.PolicyDigest == policy.Digest() && e.Clock.Now().Mono < nextRound {
			continue
		}

		result := &reading{Encryption: ag.Encryption{PolicyDigest: policy.Digest()}, encrypted: map[string]bool{}}
		conn, err := session.Open(ctx)
		if err == nil {
			err = e.runRound(ctx, conn, *policy, config.IgnoredDatabases, config.Paused, result)
		}

		e.LogOnce("encryption", err)

		if err != nil {
			result.Error = humanize.Shorten(err.Error(), maxText)
			session.Close()
		}

		e.lastReading.Store(result)

		nextRound = e.Clock.Now().Mono + idleEvery
		// After an error, or while a database makes progress, the next round follows soon.
		isInProgress := func(database ag.PendingDatabase) bool { return !database.Blocked }
		if err != nil || slices.ContainsFunc(result.Pending, isInProgress) {
			nextRound = 0
			pause = busyEvery
		}
	}
}

// runRound moves the databases toward the encryption policy. It creates the certificate if one is needed, and takes at
// most one encryption step. It fills result with the state from before that step. If paused is true, it only reports.
func (e *Encryptor) runRound(
	ctx context.Context,
	conn mssql.Conn,
	policy ag.EncryptionPolicy,
	ignoredDatabases []string,
	paused bool,
	result *reading,
) error {
	certificateNames, err := e.deps.Certificates(ctx, conn)
	if err != nil {
		return fmt.Errorf("cannot read the certificates: %w", err)
	}

	newest := objectsync.NewestCertificate(policy, certificateNames)
	needsCertificate := newest == "" || newest == policy.CertificateToReplace
	if !policy.FromSecret && !paused && needsCertificate {
		name := objectsync.CertificateName(certificateNames[newest], rand.Text()[:8])
		if err := e.createCertificate(ctx, conn, name); err != nil {
			return fmt.Errorf("cannot create a certificate: %w", err)
		}
	}

	databases, haltReasons, err := e.readDatabases(ctx, conn)
	if err != nil {
		return fmt.Errorf("cannot read which databases are encrypted: %w", err)
	}

	stepIsUsed := paused // a round takes one step, or none while paused
	operatorBacksUp := cmp.Or(e.CurrentConfig().Backup, &backup.Policy{}).Mode == backup.ModeManaged
	plans := objectsync.PlanTDE(policy, databases, e.Config.Group != "", ignoredDatabases)
	// Databases that have not failed go first, then the oldest failure: many that fail would otherwise
	// take every round.
	slices.SortStableFunc(plans, func(a, b objectsync.TDEPlan) int {
		return cmp.Compare(e.lastFailures[a.Name].at, e.lastFailures[b.Name].at)
	})

	for _, plan := range plans {
		lastFailure, failed := e.lastFailures[plan.Name]
		plan.Why = cmp.Or(haltReasons[plan.Name], plan.Why)
		mayAct := !stepIsUsed && (!failed || e.Clock.Now().Mono-lastFailure.at >= failedPause)

		switch {
		// Take the database's next step.
		case plan.Step != objectsync.NoTDEStep && mayAct:
			stepIsUsed = true
			lastFailure = failure{
				at:  e.Clock.Now().Mono,
				err: e.runStep(ctx, conn, plan, certificateNames[policy.Certificate]),
			}
		// The database is encrypted as declared, but may still have the temporary login's user.
		case plan.Why == "" && !e.cleanedUp[plan.Name] && mayAct:
			lastFailure = failure{at: e.Clock.Now().Mono, err: e.cleanUpAfterStep(ctx, conn, plan.Name)}
		case plan.Step == objectsync.NoTDEStep && (plan.Why != "" || e.cleanedUp[plan.Name]):
			lastFailure.err = nil // nothing is left to retry
		}

		delete(e.lastFailures, plan.Name)

		if lastFailure.err != nil {
			e.lastFailures[plan.Name] = lastFailure
		}

		result.addDatabase(plan.PendingDatabase, lastFailure.err, e.deps.NeedsFullBackup(plan.Name), operatorBacksUp)
	}

	result.Unencrypted = new(e.countUnencrypted(result.Pending, databases))

	result.truncatePending()

	unmatched := objectsync.UnmatchedPatterns(policy, databases)
	result.UnmatchedPatterns = unmatched[:min(len(unmatched), maxPending)]

	return nil
}

// truncatePending keeps the maxPending most important pending databases, and counts the others.
func (r *reading) truncatePending() {
	slices.SortFunc(r.Pending, func(a, b ag.PendingDatabase) int {
		return cmp.Or(
			cmp.Compare(statusPriority(a), statusPriority(b)),
			cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)),
			cmp.Compare(a.Name, b.Name),
		)
	})
	r.MorePending = max(len(r.Pending)-maxPending, 0)
	r.Pending = r.Pending[:len(r.Pending)-r.MorePending]
}

// countUnencrypted counts the pending databases whose data is still readable without a key: either the database has
// unencrypted pages, or its newest full backup is unencrypted.
func (e *Encryptor) countUnencrypted(pending []ag.PendingDatabase, databases []objectsync.TDE) (count int) {
	isUnencrypted := map[string]bool{}
	for _, database := range databases {
		isUnencrypted[database.Name] = hasUnencryptedPages(database)
	}

	for _, database := range pending {
		if isUnencrypted[database.Name] || e.deps.HasPlainFull(database.Name) {
			count++
		}
	}

	return count
}

// These values of encryption_state mean that an encrypted database changes its key, or the protection of its key.
const stateKeyChange, stateProtectionChange = 4, 6

// hasUnencryptedPages reports whether a database is known to have unencrypted pages. A database without a key counts
// only if it is online, because otherwise SQL Server may not show its key.
func hasUnencryptedPages(database objectsync.TDE) bool {
	switch database.State {
	case objectsync.Encrypted, stateKeyChange, stateProtectionChange:
		return false
	case objectsync.NoEncryptionKey:
		return database.Online
	}

	return true
}

// statusPriority ranks a pending database, so that a truncated status keeps the important ones. The lowest number comes
// first: a blocked database that already has a key, then any other blocked database, then the rest.
func statusPriority(database ag.PendingDatabase) int {
	switch {
	case database.Blocked && !database.WithoutKey:
		return 0
	case database.Blocked:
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

// addDatabase adds one database to the encryption status. It counts the database as encrypted, or lists it as pending
// with the reason, which it derives from the error of the last step. An empty database.Why means that the encryption is
// complete.
func (r *reading) addDatabase(
	database ag.PendingDatabase,
	stepErr error,
	needsFullBackup, operatorTakesLogBackups bool,
) {
	r.encrypted[database.Name] = database.Why == ""
	refused := func(numbers ...int32) bool {
		return stepErr != nil && slices.ContainsFunc(numbers, mssql.AsError(stepErr).Has)
	}
	switch {
	case refused(msgSerialized):
		database.Why = "waits for the end of a backup or a seeding"
	case refused(msgNoLock, msgNoLockOnIt):
		database.Why = "waits for a lock that another session holds"
	case refused(msgNeedsLogBackup):
		database.Why = "waits for a log backup, which SQL Server demands after two changes of its key"
		database.Blocked = !operatorTakesLogBackups
	case refused(msgInUseOnSecondary):
		database.Why = "waits until its last encryption scan has reached the secondaries"
	case stepErr != nil:
		database.Why = "cannot be changed: " + humanize.Shorten(stepErr.Error(), maxText)
		database.Blocked = true
	case database.Why == "" && needsFullBackup:
		database.Why = "is encrypted, and waits for a full backup"
	case database.Why == "":
		r.Encrypted++
		return
	}

	// WithoutKey means that the database has no encryption key, or does not exist.
	if database.Blocked && database.WithoutKey {
		r.BlockedWithoutKey++
	}

	r.Pending = append(r.Pending, database)
}

// createCertificate creates a certificate in master, with the master key that protects it, and reports it to the
// operator.
func (e *Encryptor) createCertificate(ctx context.Context, conn mssql.Conn, name string) error {
	password, err := local.RandomPassword()
	if err == nil {
		err = conn.Exec(ctx, tsql.CreateMasterKey(password))
	}

	if err == nil {
		err = conn.Exec(ctx, tsql.CreateEncryptionCertificate(name))
	}

	if err == nil {
		e.Log.Info("Certificate for encryption was created", "certificate", name)
		_, err = e.deps.Certificates(ctx, conn)
	}

	return err
}

// readDatabases returns the encryption state of the user databases. haltReasons says, by database name, why an
// encryption scan has stopped and needs manual action.
func (e *Encryptor) readDatabases(
	ctx context.Context,
	conn mssql.Conn,
) (databases []objectsync.TDE, haltReasons map[string]string, _ error) {
	rows, err := mssql.Rows(conn.Query(ctx, tsql.EncryptionStates()))
	objects := e.Objects.Get()
	unmanaged := objects.UnmanagedDatabases()

	joining := e.deps.Joining()
	haltReasons = map[string]string{}
	for _, row := range rows {
		if name := row.Text(tsql.DatabaseName); !e.Config.Containment().IsSystemDatabase(name) {
			runsInitScripts := strings.HasPrefix(row.Text(tsql.InitOwner), tsql.InitLoginPrefix)
			isJoining := slices.Contains(joining, name) && !row.Bool(tsql.DatabaseGrouped)
			// A scan would keep a replacement from making the database read-only.
			isBeingRestored := slices.Contains(unmanaged.Running, name) || objects.IsBeingReplaced(name)

			databases = append(databases, objectsync.TDE{
				Name:             name,
				Online:           row.Int("state") == 0, // 0 is ONLINE
				ReadOnly:         row.Bool("is_read_only"),
				InGroup:          row.Bool(tsql.DatabaseGrouped),
				IsInspectionCopy: unmanaged.Has(name),
				Busy:             runsInitScripts || isJoining || isBeingRestored,
				State:            int(row.Int(tsql.EncryptionState)),
				Percent:          int(row.Int(tsql.EncryptionPercent)),
				Certificate:      strings.ToUpper(hex.EncodeToString(row.Bytes(tsql.CertificateThumbprint))),
			})
			if added := databases[len(databases)-1]; added.State != objectsync.Unencrypted &&
				added.State != objectsync.Encrypted {
				haltReasons[name] = encryptionscan.WhyHalted(name, row)
			}
		}
	}

	for i := range databases {
		// Treat a database with a halted scan as offline, so that it counts as blocked and the others do
		// not wait for it.
		if haltReasons[databases[i].Name] != "" {
			databases[i].Online = false
			databases[i].State = objectsync.Unencrypted
		}
	}

	return databases, haltReasons, err
}
