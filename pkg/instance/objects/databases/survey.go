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
	session                *local.SysadminSession
	nextSurvey, nextStates time.Duration
}

func newSurvey(m *Maintainer) *survey { return &survey{maintainer: m, session: m.NewSysadminSession()} }

// SurveyLoop runs the survey until ctx ends.
func (m *Maintainer) SurveyLoop(ctx context.Context) {
	s := newSurvey(m)
	defer s.session.Close()

	for m.Pause(ctx, s.maintainer.Timing().Renew) {
		s.runRound(ctx)
	}
}

func (s *survey) runRound(ctx context.Context) {
	v := s.maintainer.View.Snapshot()
	now := s.maintainer.Clock.Now().Mono
	if !v.Accepted || !v.Serving() {
		s.session.Close()
		s.nextSurvey = 0
		s.maintainer.View.Update(func(v *local.View) {
			v.Users = nil
			v.NotOnline = nil
			v.StatesRead = false
		})

		return
	}

	// Skip the users on a new primary until its databases have had time to come online.
	writable := s.maintainer.Config.Group == "" ||
		(v.LastRole == ag.RolePrimary && (!v.PrimaryKnown || now-v.PrimaryAt >= local.NewPrimaryFor))
	if !writable {
		s.maintainer.View.Update(func(v *local.View) {
			v.Users = nil
			v.NotOnline = nil
			v.StatesRead = false
		})
	}

	due := now >= s.nextSurvey || (writable && v.Users == nil)
	if writable && (due || (len(v.NotOnline) > 0 && now >= s.nextStates)) {
		s.readStates(ctx)
	}

	if due {
		s.nextSurvey = now + surveyEvery
		s.readFacts(ctx, writable)
	}
}

func (s *survey) readFacts(ctx context.Context, withUsers bool) {
	var users ag.Users

	c, err := s.session.Open(ctx)
	if err == nil {
		err = s.readCollation(ctx, c)
	}

	if err == nil {
		s.maintainer.LogOnce("version, edition and compatibility levels", s.readProduct(ctx, c))
		s.readDamage(ctx, c)
		s.maintainer.LogOnce("files outside the volumes", s.maintainer.recordStrayFiles(ctx, c))
	}

	if err == nil && withUsers {
		users, err = s.readUsers(ctx, c)
	}

	s.maintainer.LogOnce("collation, and users without a login", err)

	if err != nil {
		s.session.Close()
		users.Problem = "the users of the databases cannot be read: " + err.Error()
	}

	if withUsers {
		s.maintainer.View.Update(func(v *local.View) { v.Users = &users })
	}
}

func (s *survey) readCollation(ctx context.Context, c mssql.Conn) error {
	rows, err := mssql.Rows(c.Query(ctx, tsql.ServerCollation()))
	if len(rows) > 0 {
		s.maintainer.View.Update(func(v *local.View) { v.Collation = rows[0].Text(tsql.DatabaseCollation) })
	}

	return err
}

// readUsers returns the users without a login. In a contained group, only the logins inside count for its databases,
// and those of both sides for the others.
func (s *survey) readUsers(ctx context.Context, c mssql.Conn) (users ag.Users, err error) {
	group := s.maintainer.Config.Containment()
	read := map[string]bool{}
	if group == "" {
		return addUsers(ctx, users, read, c)
	}

	session := s.maintainer.NewInsideSession()
	defer session.Close()

	read[group.Master()], read[group.MSDB()] = true, true
	inside, err := session.Open(ctx)
	if err == nil {
		users, err = addUsers(ctx, users, read, inside)
	}

	if err != nil {
		return users, err
	}

	return addUsers(ctx, users, read, c, inside)
}

// addUsers adds those of the databases that the first session lists, and that were not read yet. It skips a database
// that SQL Server refuses to read.
func addUsers(ctx context.Context, users ag.Users, read map[string]bool, sessions ...mssql.Conn) (ag.Users, error) {
	databases, err := mssql.Rows(sessions[0].Query(ctx, tsql.ReadableDatabases()))
	if err != nil {
		return users, err
	}

	for _, d := range databases {
		name := d.Text(tsql.DatabaseName)
		if read[name] {
			continue
		}

		read[name] = true
		rows, err := agops.OrphanedUsers(ctx, name, sessions...)
		if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrMsg {
			users.Problem = fmt.Sprintf("the users of database %s cannot be read (Msg %d)", name, e.Number)
			continue
		}

		if err != nil {
			return users, err
		}

		var orphans []ag.Orphan
		for _, row := range rows {
			orphans = append(orphans, ag.Orphan{User: row.Text(tsql.OrphanUser), Login: row.Text(tsql.LoginColumn)})
		}

		if len(orphans) > 0 && len(users.Orphans) < maxOrphanDatabases {
			users.Orphans = append(users.Orphans, objectsync.Orphans(name, orphans))
		}
	}

	return users, nil
}
