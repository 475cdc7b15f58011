//go:build linux

package databases

import (
	"context"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// surveyEvery is the pause between two surveys.
	surveyEvery = time.Minute
	// maxOrphanDatabases is the maximum number of databases with orphaned users that a survey reports.
	maxOrphanDatabases = 50
)

// survey reads facts that are only reported: the server's collation and, except on a secondary, the users without a
// login. It queries the catalogs from outside each database, so that no code in a database runs.
type survey struct {
	maintainer *Maintainer
	// session is a sysadmin session, because other sessions do not see all logins.
	session                                *local.SysadminSession
	nextSurvey, nextStates, nextFileLimits time.Duration
	nextBlocking                           time.Duration
	ownLogins                              ownLoginsReading
	blockers                               []watchedBlocker
}

func newSurvey(m *Maintainer) *survey { return &survey{maintainer: m, session: m.NewSysadminSession()} }

// SurveyLoop regularly reads facts that the status reports, such as the collation, damaged pages and users without a
// login. It runs until ctx ends.
func (m *Maintainer) SurveyLoop(ctx context.Context) {
	s := newSurvey(m)
	defer s.session.Close()

	for m.Pause(ctx, s.maintainer.Timing().RenewInterval) {
		s.runRound(ctx)
	}
}

// runRound reads the facts for the status that are due, and clears those that no longer apply. The users and the states
// of the databases are read only on a primary or a standalone server.
func (s *survey) runRound(ctx context.Context) {
	view := s.maintainer.View.Snapshot()
	now := s.maintainer.Clock.Now().Mono
	if !view.HasAcceptedLogin || !view.Serving() {
		s.session.Close()
		s.nextSurvey = 0
		s.forgetFactsOfPrimary()

		return
	}

	// Skip the users on a new primary until its databases have had time to come online.
	isNewPrimary := view.PrimaryKnown && now-view.PrimaryAt < local.NewPrimaryPeriod

	writable := s.maintainer.Config.Group == "" || (view.LastRole == ag.RolePrimary && !isNewPrimary)
	if !writable {
		s.forgetFactsOfPrimary()
	}

	surveyDue := now >= s.nextSurvey || (writable && view.Users == nil)

	// Only the databases of a group are watched elsewhere too.
	isInTrouble := len(view.NotOnline) > 0 || len(view.Local.Sick) > 0 || isAccessInTrouble(view.Access)
	watchesStates := s.maintainer.Config.Group == "" || isInTrouble
	statesDue := watchesStates && now >= s.nextStates

	if writable && (surveyDue || statesDue) {
		s.readStates(ctx)
	}

	watchesFiles := view.FileLimits != nil && (len(view.FileLimits.Full) > 0 || view.FileLimits.IsOutdated)
	if writable && (surveyDue || (watchesFiles && now >= s.nextFileLimits)) {
		s.nextFileLimits = now + statesInterval
		s.maintainer.LogOnce("size limits of the files", s.readFileLimits(ctx))
	}

	watchesWaits := len(s.blockers) > 0 || (view.Blocking != nil && view.Blocking.IsOutdated)
	if writable && (surveyDue || (watchesWaits && now >= s.nextBlocking)) {
		s.nextBlocking = now + statesInterval
		s.maintainer.LogOnce("waits for locks", s.readBlocking(ctx, now))
	}

	if surveyDue {
		s.nextSurvey = now + surveyEvery
		s.readServerFacts(ctx)
	}

	if surveyDue && writable {
		s.readUsers(ctx)
	}
}

// forgetFactsOfPrimary clears what only a primary or a standalone server reads.
func (s *survey) forgetFactsOfPrimary() {
	s.blockers = nil

	s.maintainer.View.Update(func(view *local.View) {
		view.Users = nil
		view.NotOnline = nil
		view.StatesRead = false
		view.Access = nil
		view.FileLimits = nil
		view.Blocking = nil
	})
}

// readServerFacts stores in the view the collation, the version, damaged pages, and files outside the volumes.
func (s *survey) readServerFacts(ctx context.Context) {
	conn, err := s.session.Open(ctx)
	s.maintainer.LogOnce("session of the survey", err)

	if err != nil {
		return
	}

	err = s.readCollation(ctx, conn)
	s.maintainer.LogOnce("collation", err)

	// A refusal leaves the session usable, and must not hide damage or files that a restart would lose.
	if isSessionBroken := err != nil && !mssql.IsRefusal(err); isSessionBroken {
		s.session.Close()
		return
	}

	s.maintainer.LogOnce("version, edition and compatibility levels", s.readProduct(ctx, conn))
	s.readDamage(ctx, conn)
	s.maintainer.LogOnce("files outside the volumes", s.maintainer.recordStrayFiles(ctx, conn))
}

// readUsers stores in the view the users without a login and the digest of all rights, or why they cannot be read.
func (s *survey) readUsers(ctx context.Context) {
	digest := newAccessDigest(s.maintainer.View.Snapshot().RightsRepairs)

	users, err := s.readOrphanedUsers(ctx, digest)
	s.maintainer.LogOnce("users without a login", err)

	if err != nil {
		s.session.Close()
		users.Problem = "the users of the databases cannot be read: " + err.Error()
	} else {
		users.Digest = digest.String()
		s.maintainer.LogOnce("sa and the operator's login", s.readOwnLoginsIfChanged(ctx, users.Digest))
		users.OwnLogins = s.ownLogins.found
	}

	if own := users.OwnLogins; own != nil && own.ManagerLacksSysadmin {
		users.Orphans = nil
		users.Problem = "the instance manager does not see the logins, because it is no member of sysadmin"
	}

	s.maintainer.View.Update(func(v *local.View) { v.Users = &users })
}

// readCollation stores the server's collation in the view.
func (s *survey) readCollation(ctx context.Context, conn mssql.Conn) error {
	rows, err := mssql.Rows(conn.Query(ctx, tsql.ServerCollation()))
	if len(rows) > 0 {
		s.maintainer.View.Update(func(v *local.View) { v.Collation = rows[0].Text(tsql.DatabaseCollation) })
	}

	return err
}

// readOrphanedUsers returns the database users that have no login. A contained group has logins of its own, so it takes
// two steps there. The group's databases are checked against the group's logins. All other databases are checked
// against the logins of both the group and the instance.
func (s *survey) readOrphanedUsers(ctx context.Context, digest accessDigest) (users ag.Users, err error) {
	conn, err := s.session.Open(ctx)
	if err != nil {
		return users, err
	}

	containedGroup := s.maintainer.Config.Containment()
	alreadyRead := map[string]bool{}
	if containedGroup == "" {
		return addOrphanedUsers(ctx, users, digest, alreadyRead, conn)
	}

	session := s.maintainer.NewInsideSession()
	defer session.Close()

	// Skip the group's own system databases.
	alreadyRead[containedGroup.Master()] = true

	alreadyRead[containedGroup.MSDB()] = true
	inside, err := session.Open(ctx)
	if err == nil {
		users, err = addOrphanedUsers(ctx, users, digest, alreadyRead, inside)
	}

	if err != nil {
		return users, err
	}

	return addOrphanedUsers(ctx, users, digest, alreadyRead, conn, inside)
}

// addOrphanedUsers finds the database users that have a login in none of the sessions, and adds them to users. It
// checks the databases that the first session can read, except those in alreadyRead, and adds each to that set. If SQL
// Server refuses to read a database, it notes the problem and continues. It adds the others to digest.
func addOrphanedUsers(
	ctx context.Context,
	users ag.Users,
	digest accessDigest,
	alreadyRead map[string]bool,
	sessions ...mssql.Conn,
) (ag.Users, error) {
	databases, err := mssql.Rows(sessions[0].Query(ctx, tsql.ReadableDatabases()))
	if err != nil {
		return users, err
	}

	var readable []string

	for _, database := range databases {
		name := database.Text(tsql.DatabaseName)
		if alreadyRead[name] {
			continue
		}

		alreadyRead[name] = true
		rows, err := agops.OrphanedUsers(ctx, name, sessions...)
		if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrMsg {
			users.Problem = fmt.Sprintf("the users of database %s cannot be read (Msg %d)", name, e.Number)
			continue
		}

		if err != nil {
			return users, err
		}

		readable = append(readable, name)

		var orphans []ag.Orphan
		for _, row := range rows {
			orphans = append(orphans, ag.Orphan{User: row.Text(tsql.OrphanUser), Login: row.Text(tsql.LoginColumn)})
		}

		if len(orphans) > 0 && len(users.Orphans) < maxOrphanDatabases {
			users.Orphans = append(users.Orphans, objectsync.Orphans(name, orphans))
		}
	}

	return users, digest.add(ctx, sessions[0], readable)
}
