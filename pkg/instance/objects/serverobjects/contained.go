//go:build linux

package serverobjects

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// SQL Server replicates the logins and jobs inside a contained group. This file only gets logins into the group.

// insideTimeout is how long the inside of a group may be unreachable before that is reported. A new
// primary must recover it first.
const insideTimeout = time.Minute

// dialInsideIfRestored opens a sysadmin session that sees the logins of applications. In a contained group, that is a
// session inside the group. It fails while such a group still waits for its logins to be restored from backups.
func (cp *Copier) dialInsideIfRestored(ctx context.Context) (mssql.Conn, error) {
	if cp.recovery.AwaitsLogins() {
		return nil, &ag.Error{
			Kind:    ag.ErrUnreachable,
			Message: "waiting for the logins of the contained group to be restored",
		}
	}

	return cp.DialInside(ctx)
}

// CopyLoginsIntoContainedGroup copies the server's logins that have a user in a database into the contained group. Call
// it before the database joins, because from then on only logins inside the group can use it. It changes no login that
// the group has, and returns one sentence for each login that it could not copy.
func (cp *Copier) CopyLoginsIntoContainedGroup(ctx context.Context, database string) (refused []string, err error) {
	instanceSession := cp.NewSysadminSession()
	groupSession := local.SessionOf(cp.dialInsideIfRestored)
	defer instanceSession.Close()
	defer groupSession.Close()

	instanceConn, instanceLogins, err := openLogins(ctx, instanceSession)
	if err != nil {
		return nil, err
	}

	groupConn, groupLogins, err := openLogins(ctx, groupSession)
	if err != nil {
		return nil, err
	}

	users, err := queryRows(ctx, instanceConn, "the users of database "+database, tsql.UserSIDs(database))
	if err != nil {
		return nil, err
	}

	var sids []string
	for _, user := range users {
		sids = append(sids, hexOf(user.Bytes("sid")))
	}

	needed := objectsync.LoginsToCopyInside(instanceLogins, groupLogins, sids)
	hashes := map[string]string{}

	if len(needed) == 0 {
		return nil, nil
	}

	for _, login := range needed {
		hashes[login.SID] = hexOf(login.Hash)
		cp.Log.Info("Login is copied into the contained group", "login", login.Name, "database", database)
	}

	writer := SetWriter{Conn: groupConn, Dial: cp.dialInsideIfRestored}
	err = writer.Logins(ctx, needed, hashes)
	for _, text := range writer.Refused {
		refused = append(refused, strings.Replace(text, notRestored, " cannot be copied into the contained group: ", 1))
	}

	return refused, err
}

// openLogins opens the session, and returns its connection and the logins that it sees.
func openLogins(ctx context.Context, s *local.SysadminSession) (mssql.Conn, []ag.Login, error) {
	c, err := s.Open(ctx)
	if err != nil {
		return nil, nil, err
	}

	server, err := readLogins(ctx, c)

	return c, server.Logins, err
}

// ContainedGroupLoop keeps the sa login inside a contained group equal to the instance's sa, until ctx ends. The
// group's sa is a copy made when the group was created, so an old password would otherwise stay valid after a rotation.
// Only the primary does this, and its session also maintains the instance managers' login in the group.
func (cp *Copier) ContainedGroupLoop(ctx context.Context) {
	var lastSyncedSA ag.Login
	var nextCheck, failingSince time.Duration
	for cp.Config.Contained && cp.Pause(ctx, cp.Timing().RenewInterval) {
		view := cp.View.Snapshot()
		now := cp.Clock.Now().Mono
		sa := cp.publishedSA()
		// Every replica checks that it has the group's machine key.
		cp.machineKeyProblem.Store(new(volume.DescribeMachineKeyMismatch(cp.Options, cp.Config, cp.Identity.Pod)))

		isPrimary := view.LocalKnown && view.Local.Role == ag.RolePrimary
		if !view.HasAcceptedLogin || !view.Serving() || !isPrimary {
			nextCheck = 0
			failingSince = 0
			cp.insideProblem.Store(nil)

			continue
		}

		if now < nextCheck && reflect.DeepEqual(sa, lastSyncedSA) {
			continue
		}

		err := cp.syncInsideSA(ctx, sa)
		cp.LogOnce("logins inside the contained group", err)

		switch {
		case err == nil:
			lastSyncedSA = sa
			nextCheck = now + recompareInterval
			failingSince = 0
			cp.insideProblem.Store(nil)
		case failingSince == 0: // the first failure, which is not reported yet
			failingSince = now
		case now-failingSince >= insideTimeout:
			// Try less often from now on, because each attempt can leave failed logins in the error log.
			lastSyncedSA = sa
			nextCheck = now + recompareInterval
			cp.insideProblem.Store(new("cannot manage the logins inside the contained group: " + err.Error()))
		}
	}
}

// ContainedGroupProblems returns what keeps this replica from serving its contained group: it has another machine key,
// or it cannot log in to the group.
func (cp *Copier) ContainedGroupProblems() (problems []string) {
	for _, p := range []*string{cp.machineKeyProblem.Load(), cp.insideProblem.Load()} {
		if p != nil && *p != "" {
			problems = append(problems, *p)
		}
	}

	return problems
}

// publishedSA returns the sa login in the list that this primary publishes, or the zero value until it has read its
// logins.
func (cp *Copier) publishedSA() (sa ag.Login) {
	cp.logins.withLock(func(l *loginCopies) {
		if i := slices.IndexFunc(l.publishedLogins, isSA); l.publishesAsPrimary && i >= 0 {
			sa = l.publishedLogins[i]
		}
	})

	return sa
}

func isSA(l ag.Login) bool { return l.SID == ag.SIDOfSA }

// syncInsideSA updates the sa login inside the contained group to match the instance's sa. It does nothing if either
// login is not known.
func (cp *Copier) syncInsideSA(ctx context.Context, instanceSA ag.Login) error {
	session := cp.NewInsideSession()
	defer session.Close()

	conn, logins, err := openLogins(ctx, session)
	i := slices.IndexFunc(logins, isSA)
	if err != nil || i < 0 || !isSA(instanceSA) {
		return err
	}

	if want := objectsync.InsideSA(logins[i], instanceSA); !reflect.DeepEqual(want, logins[i]) {
		return execSecret(ctx, conn, tsql.ChangeLogin(logins[i], want))
	}

	return nil
}

// DefaultDatabases gives restored logins their original default databases. A login that was restored before its default
// database got master instead. It is corrected if that database exists now.
func (w *SetWriter) DefaultDatabases(ctx context.Context, originals []ag.Login) error {
	server, err := readLogins(ctx, w.Conn)
	for _, login := range originals {
		existing, exists := findCounterpart(server.Logins, login)
		fellBackToMaster := exists && existing.Database == "master" && login.Database != existing.Database
		if err == nil && fellBackToMaster && slices.Contains(server.Databases, login.Database) {
			want := existing
			want.Database = login.Database
			err = w.recordIfRefused("the default database of login "+login.Name,
				execSecret(ctx, w.Conn, tsql.ChangeLogin(existing, want)))
		}
	}

	return err
}
