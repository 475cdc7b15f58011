//go:build linux

package serverobjects

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"reflect"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// An availability group replicates databases, but not logins. The primary's instance manager therefore publishes its
// logins, and each secondary makes its own equal. Package objectsync plans the changes.

const (
	// watchInterval is how often the primary reads its logins, and askInterval is how often the
	// secondaries request them.
	watchInterval = 3 * time.Second
	askInterval   = 2 * time.Second
	// recentRequestWindow is how long a replica counts as responding after it has requested the list.
	recentRequestWindow = 5 * askInterval
	// readPauseFactor is the minimum pause after reading the logins, as a multiple of the time that the read took. It
	// limits the load on a server that has many logins and frequent changes.
	readPauseFactor = 10
	// maxReadPause limits that pause, because a failover loses the changes that were not read.
	maxReadPause = 30 * time.Second
	// recompareInterval is how often a secondary is compared even if the primary has no changes, to find local changes
	// and to retry what was refused.
	recompareInterval = time.Minute
	// askTimeout limits one request to another instance manager, and loginTimeout the statements for one login.
	askTimeout   = 2 * time.Second
	loginTimeout = 10 * time.Second
	// firstCopyTimeout is how long a new replica waits for its logins before it joins the group without them.
	firstCopyTimeout = 30 * time.Second
	firstCopyPoll    = 100 * time.Millisecond
	// maxStatusEntries is the maximum length of each list of differences or jobs in the status.
	maxStatusEntries = 50
)

// Lister requests the list of logins and jobs from another instance manager.
type Lister interface {
	Objects(ctx context.Context, p managerapi.Peer, r managerapi.ObjectsRequest) ([]byte, error)
}

// loginCopies is the copy loop's state for logins. mu guards the fields that requests read.
type loginCopies struct {
	mu sync.Mutex
	// listJSON is the JSON that other replicas receive. revision is empty until the first list is published.
	listJSON           []byte
	revision           string
	publishesAsPrimary bool
	// publishedLogins holds the logins in listJSON. primarySince is when this server began to publish as the primary.
	publishedLogins []ag.Login
	primarySince    time.Duration
	// confirmations holds, for each replica, the revision that it last confirmed as applied and the time of
	// that confirmation.
	confirmations map[string]confirmation
	status        ag.ServerObjects
	statusAt      time.Duration
	// problem is the error of the last round, and failingSince is the time when the consecutive failures began.
	problem      string
	failingSince time.Duration
	// comparedSinceStart is true once the logins were compared with the primary's since the server started, or the
	// primary is too old to send them.
	comparedSinceStart bool

	// Only the copy loop uses the remaining fields. previousLogins is the last reading in any role, and wasInterrupted
	// is true if the server has been a secondary since its last reading as the primary.
	previousLogins []ag.Login
	wasInterrupted bool
	// digest and published come from the last reading as primary, at readAt.
	digest       string
	readAt       time.Duration
	readDuration time.Duration // duration of the read in the last round, or 0 if there was none
	published    objectsync.List
	serverStart  int64
	appliedList  objectsync.List
	appliedAt    time.Duration
	creator      loginCreator
}

type confirmation struct {
	revision string
	at       time.Duration
}

// CopyLoop runs the copy loop until ctx ends. The primary publishes its logins, jobs and messages, and
// a secondary applies them.
func (cp *Copier) CopyLoop(ctx context.Context) {
	session := cp.NewSysadminSession()
	defer session.Close()

	// roundDone is set if a caller has requested the round and waits for it. Such a round uses no cached reading.
	var roundDone chan struct{}
	for {
		wait, err := cp.runCopyRound(ctx, session, roundDone != nil)
		if roundDone != nil {
			close(roundDone)
		}

		if ctx.Err() != nil {
			return
		}

		cp.LogOnce("logins of the group", err)

		if err != nil {
			session.Close()
		}

		roundDone = cp.awaitRound(ctx, session, wait)
	}
}

func (l *loginCopies) withLock(f func(*loginCopies)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	f(l)
}

// runCopyRound runs one round of copying logins and jobs, and keeps its error for the status. It returns the pause
// before the next round. If forceRead is true, the round uses no cached reading of the primary.
func (cp *Copier) runCopyRound(
	ctx context.Context,
	session *local.SysadminSession,
	forceRead bool,
) (time.Duration, error) {
	cp.logins.creator.endPauseIfOver(cp.Clock.Now().Mono)
	wait, err := cp.publishOrFollow(ctx, session, forceRead)
	now := cp.Clock.Now().Mono
	cp.logins.withLock(func(l *loginCopies) {
		if err == nil {
			l.problem = ""
			return
		}

		if l.problem == "" {
			l.failingSince = now
		}

		l.problem = err.Error()
	})

	return wait, err
}

// publishOrFollow does the work of one round of copying logins and jobs. A primary publishes its own. Any other replica
// disables the jobs that run only on the primary, and applies the primary's list. It returns the pause before the next
// round.
func (cp *Copier) publishOrFollow(
	ctx context.Context,
	session *local.SysadminSession,
	forceRead bool,
) (time.Duration, error) {
	view := cp.View.Snapshot()
	if !view.HasAcceptedLogin || !view.Serving() || !view.LocalKnown {
		session.Close()
		return askInterval, nil
	}

	cp.forgetReadingsOfEarlierStart()

	if view.Local.Role == ag.RolePrimary {
		if cp.HasLease() && cp.leaseState().GrantedEpoch == 0 {
			return askInterval, nil // The group has a Lease, and this primary does not hold it, so it must not publish.
		}

		cp.handover.promotionDeadline = 0

		return cp.publishAsPrimary(ctx, session, forceRead)
	}

	if cp.isHandoverUnderWay(view) {
		return handoverPause, nil
	}

	cp.logins.wasInterrupted = true
	cp.jobs.state.hasReading = false

	cp.logins.published = objectsync.List{}
	var jobsErr error
	if !cp.jobs.state.primaryJobsDisabled && view.Local.Role != ag.RoleNone {
		// an error here does not stop the logins from being copied
		jobsErr = cp.jobs.disablePrimaryOnlyJobs(ctx, session)
	}

	return askInterval, errors.Join(jobsErr, cp.followPrimary(ctx, session, view.Local.Primary, forceRead))
}

// forgetReadingsOfEarlierStart discards what was read before a restart of SQL Server.
func (cp *Copier) forgetReadingsOfEarlierStart() {
	if cp.logins.serverStart == cp.Starts.Load() {
		return
	}

	cp.logins.serverStart = cp.Starts.Load()
	cp.logins.previousLogins = nil
	cp.jobs.state = jobCopies{}
	cp.logins.withLock(func(l *loginCopies) { l.comparedSinceStart = false })
}

// saveLoginRecord stores the record of copied logins on the volume, if it has changed. The caller must not act on a
// record that could not be stored.
func (cp *Copier) saveLoginRecord(record objectsync.Record) error {
	if o := cp.Objects.Get(); o.Group == cp.Config.UID && reflect.DeepEqual(o.Logins, record) {
		return nil
	}

	return cp.Objects.Update(func(o *volume.Objects) {
		o.SetOwner(cp.Config.UID)
		o.Logins = record
	})
}

// publishList makes a list of logins and jobs the one that other replicas receive. It gives the list a revision, which
// is a hash of its content, so that they can tell whether it has changed.
func (cp *Copier) publishList(list objectsync.List) {
	list.AGUID = cp.Config.UID

	text, err := json.Marshal(list)
	if err != nil {
		return // cannot happen: every field of a List can be marshaled
	}

	sum := sha256.Sum256(text)
	list.Revision = hex.EncodeToString(sum[:12])
	if text, err = json.Marshal(list); err != nil {
		return
	}

	now := cp.Clock.Now().Mono
	cp.logins.withLock(func(state *loginCopies) {
		if !state.publishesAsPrimary {
			state.primarySince = now
		}

		state.listJSON = text
		state.revision = list.Revision
		state.publishesAsPrimary = list.Primary
		state.publishedLogins = list.Logins
	})
}

// recordStatus stores the result of a comparison for Status to report.
func (cp *Copier) recordStatus(
	loginCount int,
	complete bool,
	differences []ag.LoginDifference,
	jobDifferences []string,
	unique *ag.UniqueObjects,
) {
	now := cp.Clock.Now().Mono
	cp.logins.withLock(func(l *loginCopies) {
		l.status = ag.ServerObjects{
			Logins:          loginCount,
			Complete:        complete,
			Differences:     differences[:min(len(differences), maxStatusEntries)],
			DifferenceCount: len(differences),
			Jobs:            jobDifferences[:min(len(jobDifferences), maxStatusEntries)],
			JobCount:        len(jobDifferences),
			Unique:          unique,
		}
		l.statusAt = now
	})
}
