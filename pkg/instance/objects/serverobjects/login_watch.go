//go:build linux

package serverobjects

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// watchLogins reads the logins and jobs on the primary and publishes them if they changed. It returns the
// pause before the next round.
func (cp *Copier) watchLogins(ctx context.Context, session *local.SysadminSession, fresh bool) (time.Duration, error) {
	conn, err := session.Open(ctx)
	if err != nil {
		return watchInterval, err
	}

	began := cp.Clock.Now()
	leaseState := cp.leaseState()
	watched := objectsync.Reading{
		Before:          cp.logins.before,
		FirstSinceStart: cp.logins.before == nil,
		Epoch:           leaseState.GrantedEpoch,
		At:              began.Wall,
		Proven: leaseState.Proof.Valid &&
			leaseState.Proof.Epoch == leaseState.GrantedEpoch &&
			began.Mono-leaseState.Proof.Sent <= cp.Timing().ProofValidity,
	}
	list := cp.logins.published

	changed, problem, err := cp.readLoginsIfChanged(ctx, conn, watched, &list, fresh)
	if err != nil {
		return watchInterval, err
	}

	// a job error does not stop the logins from being published
	problem = errors.Join(problem, cp.jobs.watchJobs(ctx, conn, watched, &list, fresh))
	if changed || !reflect.DeepEqual(list, cp.logins.published) {
		cp.publishList(list)
		cp.logins.published = list
	}

	cp.recordStatus(len(list.Logins), list.Complete, nil, nil)
	cp.logins.withLock(func(l *loginCopies) {
		l.seen.RunningJobs = cp.jobs.state.seen.longRunning[:min(len(cp.jobs.state.seen.longRunning), maxStatusEntries)]
		if cp.jobs.jobMode() != objectsync.Report {
			l.seen.IdleBackupJobs = cp.jobs.state.seen.idle[:min(len(cp.jobs.state.seen.idle), maxStatusEntries)]
		}
	})

	return max(watchInterval, readPauseFactor*cp.logins.readDuration), problem
}

// readLoginsIfChanged reads the logins into list if they may have changed, and at least every
// recompareInterval. It recovers logins that the primary lacks from the other replicas. The result
// problem says why that recovery is incomplete.
func (cp *Copier) readLoginsIfChanged(
	ctx context.Context,
	conn mssql.Conn,
	watched objectsync.Reading,
	list *objectsync.List,
	fresh bool,
) (changed bool, problem, err error) {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()

	digest, err := digestOfLogins(ctx, conn)
	if err != nil {
		return false, nil, err
	}

	record := cp.LoginRecord()

	now := cp.Clock.Now().Mono
	cp.logins.readDuration = 0
	if len(record.Unsent) > 0 && cp.isRevisionConfirmed(now) {
		record.Unsent = nil // clear it before this read adds changes that no replica has yet
	}

	mustRead := fresh || watched.FirstSinceStart || !record.Complete
	unchanged := digest == cp.logins.digest && list.Epoch == watched.Epoch
	if !mustRead && unchanged && now-cp.logins.readAt < recompareInterval {
		return false, nil, cp.saveLoginRecord(record)
	}

	own, err := readLogins(ctx, conn)
	if err != nil {
		return false, nil, err
	}

	cp.logins.readDuration = cp.Clock.Now().Mono - now
	watched.Now = own.Logins
	begun := record.Begun || cp.LoginMode() != objectsync.Report
	record, vanished := record.WithReading(watched)
	// Report mode does not begin the record, so logins that differ are kept when copying is turned on
	record.Begun = begun

	if len(vanished) > 0 {
		cp.Log.Warn("Logins have disappeared, and stay on the other replicas: too many at once, "+
			"or this primary may be none any more", "logins", vanished)
	}

	if !record.Complete {
		record, own, problem = cp.recoverLogins(ctx, conn, record, own)
	}

	cp.restoreDefaultDatabases(ctx, conn, record, own)

	if err := cp.saveLoginRecord(record); err != nil {
		return false, nil, err
	}

	cp.logins.before = append([]ag.Login{}, own.Logins...)
	cp.logins.digest = digest
	cp.logins.readAt = now
	list.Epoch = watched.Epoch
	list.Primary = true
	list.Complete = record.Complete
	list.Logins = record.WithIntendedDatabases(own.Logins)
	list.Dropped = record.Dropped
	list.Left = record.Left
	list.Changed = record.Changed

	return true, problem, nil
}

// isRevisionConfirmed reports whether every replica that requested the list recently has applied the current
// revision. It is false if none did.
func (cp *Copier) isRevisionConfirmed(now time.Duration) bool {
	cp.logins.mu.Lock()
	defer cp.logins.mu.Unlock()

	asking := 0
	for _, confirmed := range cp.logins.confirmations {
		if now-confirmed.at > recentRequestWindow {
			continue
		}

		if confirmed.revision != cp.logins.revision {
			return false
		}

		asking++
	}

	return asking > 0
}

// restoreDefaultDatabases restores the default databases of logins, if those databases have arrived on this server
// since it was a secondary.
func (cp *Copier) restoreDefaultDatabases(
	ctx context.Context,
	conn mssql.Conn,
	record objectsync.Record,
	own objectsync.Server,
) {
	for i, login := range record.WithIntendedDatabases(own.Logins) {
		if login.Database == own.Logins[i].Database || own.FitLogin(login, nil).Database != login.Database {
			continue
		}

		if err := execSecret(ctx, conn, tsql.ChangeLogin(own.Logins[i], login)); err != nil {
			cp.Log.Warn("Login could not get its default database back",
				"login", login.Name, "database", login.Database, "err", err.Error())

			continue
		}

		own.Logins[i] = login
	}
}

// recoverLogins recreates the logins that this primary lacks from the lists of the other replicas. It returns an error
// if a replica does not respond and no other replica has a complete list.
func (cp *Copier) recoverLogins(
	ctx context.Context,
	conn mssql.Conn,
	record objectsync.Record,
	own objectsync.Server,
) (objectsync.Record, objectsync.Server, error) {
	others, unreachable := cp.askOthers(ctx, record.Epoch)
	complete := slices.ContainsFunc(others, func(l objectsync.List) bool { return l.Complete })
	if lost := record.Recover(own.Logins, others); len(lost) > 0 {
		cp.recreateLogins(ctx, conn, lost, own)

		reread, err := readLogins(ctx, conn)
		if err != nil {
			return record, own, err
		}

		own = reread
	}

	if len(unreachable) > 0 && !complete {
		return record, own, fmt.Errorf("the primary may lack logins that a replica has which does not respond: %s",
			strings.Join(unreachable, ", "))
	}

	return record.Recovered(own.Logins), own, nil
}

// recreateLogins recreates the lost logins and logs any failure. It creates all of them before it grants their
// rights on each other.
func (cp *Copier) recreateLogins(ctx context.Context, conn mssql.Conn, lost []ag.Login, own objectsync.Server) {
	coming := own.MissingNames(lost)
	slices.SortStableFunc(lost, ag.DirectoryLast)

	failed := func(login ag.Login, err error) bool {
		if err != nil {
			cp.Log.Warn("Login could not be brought back", "login", login.Name, "err", err.Error())
		}

		return err != nil
	}
	lost = slices.DeleteFunc(lost, func(login ag.Login) bool {
		return failed(login, cp.logins.creator.createLogin(ctx, conn, cp.DialSysadmin, own.FitLogin(login, coming)))
	})
	for _, login := range lost {
		created := own.FitLogin(login, coming)
		withAllRights := own.FitLogin(login, nil)
		if len(objectsync.Differences(created, withAllRights)) == 0 ||
			!failed(login, execSecret(ctx, conn, tsql.ChangeLogin(created, withAllRights))) {
			cp.Log.Info("Login was brought back", "login", login.Name)
		}
	}
}

// askOthers returns the lists of the other replicas, and the names of those that do not respond.
func (cp *Copier) askOthers(ctx context.Context, epoch int64) (others []objectsync.List, unreachable []string) {
	for _, replica := range cp.Replicas() {
		if replica.Name == cp.Identity.Pod || replica.Mode == ag.ModeConfigurationOnly {
			continue
		}

		list, err := cp.requestList(ctx, replica.Name, managerapi.ObjectsRequest{Epoch: epoch})
		switch {
		case err == nil:
			others = append(others, list)
		case !managerapi.IsUnsupported(err):
			unreachable = append(unreachable, replica.Name)
		}
	}

	return others, unreachable
}

// requestList requests the list of another replica. It returns an empty list if request.Revision is still current.
func (cp *Copier) requestList(
	ctx context.Context,
	replica string,
	request managerapi.ObjectsRequest,
) (objectsync.List, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()

	var list objectsync.List
	text, err := cp.lister.Objects(ctx, cp.Peer(replica), request)
	if err != nil || text == nil {
		return list, err
	}

	if json.Unmarshal(text, &list) != nil { // the error is dropped because it may quote password hashes
		return list, fmt.Errorf("the list of %s cannot be read", replica)
	}

	if list.AGUID != cp.Config.UID {
		return objectsync.List{}, fmt.Errorf("%s belongs to another resource", replica)
	}

	return list, nil
}
