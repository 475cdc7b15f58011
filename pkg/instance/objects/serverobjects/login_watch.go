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
func (cp *Copier) watchLogins(ctx context.Context, s *local.SysadminSession, fresh bool) (time.Duration, error) {
	c, err := s.Open(ctx)
	if err != nil {
		return watchInterval, err
	}

	began := cp.Clock.Now()
	a := cp.leaseState()
	w := objectsync.Watched{
		Before:          cp.logins.before,
		FirstSinceStart: cp.logins.before == nil,
		Epoch:           a.GrantedEpoch,
		At:              began.Wall,
		Proven:          a.Proof.Valid && a.Proof.Epoch == a.GrantedEpoch && began.Mono-a.Proof.Sent <= cp.Timing().A,
	}
	list := cp.logins.published

	changed, problem, err := cp.readLoginsIfChanged(ctx, c, w, &list, fresh)
	if err != nil {
		return watchInterval, err
	}

	// a job error does not stop the logins from being published
	problem = errors.Join(problem, cp.jobs.watchJobs(ctx, c, w, &list, fresh))
	if changed || !reflect.DeepEqual(list, cp.logins.published) {
		cp.publishList(list)
		cp.logins.published = list
	}

	cp.recordStatus(len(list.Logins), list.Complete, nil, nil)
	cp.logins.withLock(func(l *loginCopies) {
		l.seen.Running = cp.jobs.state.seen.longRunning[:min(len(cp.jobs.state.seen.longRunning), maxStatusEntries)]
		if cp.jobs.jobMode() != objectsync.Report {
			l.seen.Idle = cp.jobs.state.seen.idle[:min(len(cp.jobs.state.seen.idle), maxStatusEntries)]
		}
	})

	return max(watchInterval, readPauseFactor*cp.logins.readDuration), problem
}

// readLoginsIfChanged reads the logins into list if they may have changed, and at least every
// recompareInterval. It recovers logins that the primary lacks from the other replicas. The result
// problem says why that recovery is incomplete.
func (cp *Copier) readLoginsIfChanged(
	ctx context.Context,
	c mssql.Conn,
	w objectsync.Watched,
	list *objectsync.List,
	fresh bool,
) (changed bool, problem, err error) {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()

	digest, err := digestOfLogins(ctx, c)
	if err != nil {
		return false, nil, err
	}

	record := cp.LoginRecord()

	now := cp.Clock.Now().Mono
	cp.logins.readDuration = 0
	if len(record.Unsent) > 0 && cp.isRevisionConfirmed(now) {
		record.Unsent = nil // clear it before this read adds changes that no replica has yet
	}

	if !fresh &&
		!w.FirstSinceStart &&
		record.Complete &&
		digest == cp.logins.digest &&
		list.Epoch == w.Epoch &&
		now-cp.logins.readAt < recompareInterval {
		return false, nil, cp.saveLoginRecord(record)
	}

	own, err := readLogins(ctx, c)
	if err != nil {
		return false, nil, err
	}

	cp.logins.readDuration = cp.Clock.Now().Mono - now
	w.Now = own.Logins
	begun := record.Begun || cp.LoginMode() != objectsync.Report
	record, held := record.Watch(w)
	// Report mode does not begin the record, so logins that differ are kept when copying is turned on
	record.Begun = begun

	if len(held) > 0 {
		cp.Log.Warn("Logins have disappeared, and stay on the other replicas: too many at once, "+
			"or this primary may be none any more", "logins", held)
	}

	if !record.Complete {
		record, own, problem = cp.recoverLogins(ctx, c, record, own)
	}

	cp.restoreDefaultDatabases(ctx, c, record, own)

	if err := cp.saveLoginRecord(record); err != nil {
		return false, nil, err
	}

	cp.logins.before = append([]ag.Login{}, own.Logins...)
	cp.logins.digest = digest
	cp.logins.readAt = now
	list.Epoch = w.Epoch
	list.Primary = true
	list.Complete = record.Complete
	list.Logins = record.AtHome(own.Logins)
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
	for _, c := range cp.logins.confirmations {
		if now-c.at > 5*askInterval {
			continue
		}

		if c.revision != cp.logins.revision {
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
	c mssql.Conn,
	r objectsync.Record,
	own objectsync.Server,
) {
	for i, l := range r.AtHome(own.Logins) {
		if l.Database == own.Logins[i].Database || own.Fit(l, nil).Database != l.Database {
			continue
		}

		if err := execSecret(ctx, c, tsql.ChangeLogin(own.Logins[i], l)); err != nil {
			cp.Log.Warn("Login could not get its default database back",
				"login", l.Name, "database", l.Database, "err", err.Error())

			continue
		}

		own.Logins[i] = l
	}
}

// recoverLogins recreates the logins that this primary lacks from the lists of the other replicas. It returns an error
// if a replica does not respond and no other replica has a complete list.
func (cp *Copier) recoverLogins(
	ctx context.Context,
	c mssql.Conn,
	r objectsync.Record,
	own objectsync.Server,
) (objectsync.Record, objectsync.Server, error) {
	others, silent := cp.askOthers(ctx, r.Epoch)
	complete := slices.ContainsFunc(others, func(l objectsync.List) bool { return l.Complete })
	if lost := r.Recover(own.Logins, others); len(lost) > 0 {
		cp.recreateLogins(ctx, c, lost, own)

		again, err := readLogins(ctx, c)
		if err != nil {
			return r, own, err
		}

		own = again
	}

	if len(silent) > 0 && !complete {
		return r, own, fmt.Errorf("the primary may lack logins that a replica has which does not respond: %s",
			strings.Join(silent, ", "))
	}

	return r.Recovered(own.Logins), own, nil
}

// recreateLogins recreates the lost logins and logs any failure. It creates all of them before it grants their
// rights on each other.
func (cp *Copier) recreateLogins(ctx context.Context, c mssql.Conn, lost []ag.Login, own objectsync.Server) {
	coming := own.Coming(lost)
	slices.SortStableFunc(lost, ag.DirectoryLast)

	failed := func(l ag.Login, err error) bool {
		if err != nil {
			cp.Log.Warn("Login could not be brought back", "login", l.Name, "err", err.Error())
		}

		return err != nil
	}
	lost = slices.DeleteFunc(lost, func(l ag.Login) bool {
		return failed(l, cp.logins.creator.createLogin(ctx, c, cp.DialSysadmin, own.Fit(l, coming)))
	})
	for _, l := range lost {
		first := own.Fit(l, coming)
		whole := own.Fit(l, nil)
		if len(objectsync.Differences(first, whole)) == 0 ||
			!failed(l, execSecret(ctx, c, tsql.ChangeLogin(first, whole))) {
			cp.Log.Info("Login was brought back", "login", l.Name)
		}
	}
}

// askOthers returns the lists of the other replicas, and the names of those that do not respond.
func (cp *Copier) askOthers(ctx context.Context, epoch int64) (others []objectsync.List, silent []string) {
	for _, replica := range cp.Replicas() {
		if replica.Name == cp.Identity.Pod || replica.Mode == ag.ModeConfigurationOnly {
			continue
		}

		list, err := cp.requestList(ctx, replica.Name, managerapi.ObjectsRequest{Epoch: epoch})
		switch {
		case err == nil:
			others = append(others, list)
		case !managerapi.Unsupported(err):
			silent = append(silent, replica.Name)
		}
	}

	return others, silent
}

// requestList requests the list of another replica. It returns an empty list if r.Revision is still current.
func (cp *Copier) requestList(
	ctx context.Context,
	replica string,
	r managerapi.ObjectsRequest,
) (objectsync.List, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()

	var l objectsync.List
	text, err := cp.lister.Objects(ctx, cp.Peer(replica), r)
	if err != nil || text == nil {
		return l, err
	}

	if json.Unmarshal(text, &l) != nil { // the error is dropped because it may quote password hashes
		return l, fmt.Errorf("the list of %s cannot be read", replica)
	}

	if l.AGUID != cp.Config.UID {
		return objectsync.List{}, fmt.Errorf("%s belongs to another resource", replica)
	}

	return l, nil
}
