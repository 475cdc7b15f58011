//go:build linux

package backups

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// requestTracker accepts requests for backups, chooses their databases, and ends each request when its backups have
// ended or cannot begin. The jobRunner starts those backups.
type requestTracker struct {
	*loopState

	outbox       *outbox
	inventory    *inventory
	openRequests *requestList
	store        *storeConnection
	certificates *certificateTracker
	reporter     *reporter
}

// acceptRequest queues a request for backups, or fails it at once if none can be taken. It also has the databases
// surveyed and failed uploads and log backups retried now, so that the request does not wait for their next turn.
func (t *requestTracker) acceptRequest(req *request) {
	t.openRequests.all = append(t.openRequests.all, req)
	req.minSurveyNumber = t.inventory.surveysBegun + 1
	req.lastUnblockedAt = t.monotonicNow()
	t.inventory.requestSurvey()
	t.store.clearRetryPauses()

	for _, db := range t.inventory.databases {
		db.LogFailure.Retry = time.Time{}
	}

	switch {
	case t.ctx.Err() != nil || !t.isManaged():
		t.openRequests.closeRequest(req, errors.New("spec.backup has just changed; try again in a few seconds"))
	case !t.serverState.serving:
		t.openRequests.closeRequest(req, errors.New("SQL Server is not running on "+t.Identity.Pod))
	case t.store.hasConflict():
		t.openRequests.closeRequest(req, errors.New(t.store.failure.Message))
	}
}

// recordRequestResult records the outcome of one backup of a request, and finishes the request after its last backup.
// It does nothing if the request is nil or closed.
func (t *requestTracker) recordRequestResult(req *request, set chain.Set, err error) {
	if !slices.Contains(t.openRequests.all, req) {
		return
	}

	if req.isFinal || req.isNamed || (req.awaitsRestorable && err == nil) {
		req.sets = append(req.sets, set)
	}

	req.lastSet = set
	if err != nil {
		req.failures = append(req.failures, err)
	} else {
		req.coverage.Stored.Add(set.Database)
		req.accountFor(set.Database)
	}

	t.countEnded(req)
}

// countEnded notes that a request is done with one more database, and finishes the request after the last one.
func (t *requestTracker) countEnded(req *request) {
	req.endedCount++
	req.lastEndedAt = t.monotonicNow()

	if !req.haveAllBackupsEnded() {
		return
	}

	if req.awaitsRestorable {
		t.certificates.inspectJob.dueAt = 0 // A certificate may have been dropped since the last check.
	}

	t.finishRequest(req)
}

const (
	// requestTimeout is how long a request waits while no backup may begin, and for a database that is in use.
	requestTimeout = 2 * time.Minute
	// undecidedSurveyPause is the pause between two surveys while a request waits for such a database.
	undecidedSurveyPause = 2 * time.Second
)

// reviewRequests closes the requests whose caller has left, those that have nothing more to wait for, and those that
// could not begin a backup for requestTimeout.
func (t *requestTracker) reviewRequests() {
	for _, req := range slices.Clone(t.openRequests.all) {
		t.decideDatabases(req)
	}

	for _, req := range slices.Clone(t.openRequests.all) {
		switch {
		case req.ctx.Err() != nil:
			t.openRequests.closeRequest(req, req.ctx.Err())
		case req.haveAllBackupsEnded():
			t.finishRequest(req)
		case t.canAdvance(req):
			req.lastUnblockedAt = t.monotonicNow()
		case t.monotonicNow()-req.lastUnblockedAt > requestTimeout:
			why := cmp.Or(t.serverState.disruption, t.problemsByReason[reasonSurvey].Message,
				"the server is not running, or cannot prove that it is the primary")
			t.openRequests.closeRequest(req, fmt.Errorf("no backup can begin on %s: %s", t.Identity.Pod, why))
		}
	}
}

// canAdvance reports whether a request for backups is not stalled. That is so if all its backups have begun, or if the
// server's state allows the next one to begin.
func (t *requestTracker) canAdvance(req *request) bool {
	if req.backupCount > 0 && len(req.waitingDatabases) == 0 {
		return true
	}

	nextIsGrouped := len(req.waitingDatabases) > 0 && req.waitingDatabases[0].InGroup

	return t.inventory.currentSurveyNumber != 0 && t.outbox.wasScanned && t.mayBeginBackup(req.kind, nextIsGrouped)
}

// resolveDatabases finds the databases of a request, and queues those that can get their backup now. It closes the
// request if there are none.
func (t *requestTracker) resolveDatabases(req *request) {
	req.resolvedAt = t.monotonicNow()

	switch {
	case req.onlySurveys:
		t.reporter.publishReport()
		t.openRequests.closeRequest(req, nil)
	case req.database == "":
		t.resolveAllDatabases(req)
	default:
		t.resolveOneDatabase(req)
	}

	t.decideDatabases(req)
}

// resolveAllDatabases lists the databases for a request that names none. If there are none, the request succeeds at
// once. It fails if the replica's role does not allow a complete list.
func (t *requestTracker) resolveAllDatabases(req *request) {
	isReplica := t.Config.Group != ""

	// Without this check, a primary that has just lost its role would find no databases and report success.
	role := t.serverState.role
	hasSettledRole := role == ag.RolePrimary || role == ag.RoleSecondary || role == ag.RoleNone
	if isReplica && !hasSettledRole {
		t.openRequests.closeRequest(req, errors.New(t.Identity.Pod+" has no role in the group at the moment"))
		return
	}

	if req.asPrimary && !t.inventory.hasAllDatabases() {
		t.openRequests.closeRequest(req, errors.New(t.Identity.Pod+" is not the primary"))
		return
	}

	for _, db := range t.inventory.databases {
		// The system databases are the primary's business, and no standby restores them.
		if db.skipReason != skippedAsSystem && (!db.System || !req.isFinal) {
			req.undecidedNames = append(req.undecidedNames, db.Name)
		}
	}

	// During a replacement, the server can have no database of that name for a moment.
	for _, name := range t.inventory.temporarilySkipped {
		if t.inventory.databasesByName[name] == nil && t.inventory.whyInUse(name) != "" {
			req.undecidedNames = append(req.undecidedNames, name)
		}
	}

	req.missingNames = slices.Clone(req.undecidedNames)

	req.backupCount = len(req.undecidedNames)
	if req.backupCount == 0 {
		t.openRequests.closeRequest(req, nil)
	}
}

// decideDatabases queues, leaves out or fails each undecided database of a request. One that is in use stays undecided
// for at most requestTimeout, and the server is surveyed often in that time.
func (t *requestTracker) decideDatabases(req *request) {
	mayWait := t.monotonicNow()-req.resolvedAt <= requestTimeout
	if len(req.undecidedNames) == 0 || (mayWait && t.inventory.currentSurveyNumber == 0) {
		return
	}

	names := req.undecidedNames
	req.undecidedNames = nil

	for _, name := range names {
		if mayWait && t.inventory.whyInUse(name) != "" {
			req.undecidedNames = append(req.undecidedNames, name)
		} else {
			t.decideDatabase(req, name)
		}
	}

	if len(req.undecidedNames) == 0 {
		return
	}

	t.inventory.requestSurveyWithin(undecidedSurveyPause)

	if req.progress != nil && req.endedCount+len(req.undecidedNames) == req.backupCount {
		name := req.undecidedNames[0]
		req.progress("waiting for "+name+": "+t.inventory.whyInUse(name), 100*req.endedCount/req.backupCount)
	}
}

// decideDatabase queues the backup of a database for which a request waits no longer, or records why it gets none.
func (t *requestTracker) decideDatabase(req *request, name string) {
	fail := func(why string) {
		t.recordRequestResult(req, chain.Set{}, fmt.Errorf("cannot back up %s: %s", name, why))
	}

	if why := t.inventory.whyInUse(name); why != "" {
		fail(why + ", and that has not ended within " + humanize.Duration(requestTimeout) + "; try again once it has")
		return
	}

	db := t.inventory.databasesByName[name]
	if db == nil {
		fail(databaseIsGone)
		return
	}

	switch why := req.whyLeftOut(db); {
	case why == "":
		req.waitingDatabases = append(req.waitingDatabases, db)
	case req.database != "":
		fail(why)
	default:
		req.coverage.LeaveOut(name, why)
		req.accountFor(name)
		t.countEnded(req)
	}
}

// whyLeftOut returns why a request for all databases takes no backup of one on purpose, or "".
func (r *request) whyLeftOut(db *database) string {
	switch {
	case !db.isScheduledOrNew():
		return db.skipReason
	case db.State == rules.StateOffline:
		return "it is " + db.State
	case r.kindFor(db) == chain.Log && !db.HasLogs():
		return "it has no log backups"
	}

	return ""
}

// resolveOneDatabase finds the database that a request names, and queues it for its backup. It fails the request if
// this server has no such database, or does not back it up.
func (t *requestTracker) resolveOneDatabase(req *request) {
	var whySkipped string

	for _, db := range t.inventory.databases {
		if !t.inventory.containsName([]string{req.database}, db.Name) {
			continue
		}

		switch {
		case !req.onlyScheduledDatabases || db.isScheduledOrNew():
			req.waitingDatabases = append(req.waitingDatabases, db)
		case t.inventory.whyInUse(db.Name) != "":
			req.undecidedNames = append(req.undecidedNames, db.Name)
		default:
			whySkipped = ": " + db.skipReason
		}
	}

	req.backupCount = len(req.waitingDatabases) + len(req.undecidedNames)
	if req.backupCount > 0 {
		return
	}

	err := fmt.Errorf("%s does not back up a database named %s%s", t.Identity.Pod, req.database, whySkipped)

	// A former primary does not see the group's databases, so the new primary may still find this one.
	if req.isNamed && (whySkipped != "" || t.inventory.hasAllDatabases()) {
		err = asRefusal(err)
	}

	t.openRequests.closeRequest(req, err)
}

const databaseIsGone = "it was dropped or renamed, or the primary has changed"

// whyImpossible returns the reason why the requested backup of a database cannot be taken, or "".
func (t *requestTracker) whyImpossible(req *request, db *database, situation rules.Situation) string {
	if problem := t.inventory.awaitsEncryptionProblem(situation); problem.Reason != "" {
		return problem.Message + "; " + problem.Remedy
	}

	isLog := req.kindFor(db) == chain.Log

	switch {
	case t.inventory.databasesByName[db.Name] != db:
		return databaseIsGone
	case db.State != "" && !req.isTailLog:
		return "it is " + db.State
	case isLog && !db.HasLogs():
		return "it has no log chain, as in SIMPLE recovery"
	case isLog && !req.isTailLog && db.LogsPaused(situation):
		return "other software takes its log backups"
	}

	return ""
}
