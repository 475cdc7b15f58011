package agops

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// maxOrphans bounds the users that are named.
const maxOrphans = 20

// describeOrphanedUsers returns a warning for each user of the database whose login this server does not have, as is
// usual after a restore from another server. It changes nothing: only a person can say which login gets a
// user's rights.
func (j *Joining) describeOrphanedUsers(ctx context.Context) []string {
	if !j.IsSysadmin {
		return nil // Only a sysadmin sees all logins.
	}

	users, err := j.queryOrphanedUsers(ctx)
	if err != nil {
		return []string{"whether every user has a login is unknown: " + err.Error()}
	}

	var warnings []string
	for _, user := range users[:min(len(users), maxOrphans)] {
		warnings = append(warnings, j.describeOrphanedUser(user))
	}

	if more := len(users) - maxOrphans; more > 0 {
		warnings = append(warnings, fmt.Sprintf("%d more users have no login on this server", more))
	}

	return warnings
}

// describeOrphanedUser says what is wrong with one row of [tsql.OrphanedUsers], and how to repair it.
func (j *Joining) describeOrphanedUser(user mssql.Row) string {
	name := user.Text(tsql.OrphanUser)
	login := user.Text(tsql.LoginColumn)

	switch {
	case login != "":
		return fmt.Sprintf("user %s has another SID than login %s, which therefore does not get its "+
			"rights (Msg 916); to map it, run in the database: %s",
			name, login, tsql.MapUserManually(name, login))
	case j.Task.Imported:
		return "user " + name + " has no login on this server; to copy its login with the password from the source: " +
			j.serverCommands().ImportLogin(name)
	default:
		return "user " + name + " has no login on this server: create one and map the user to it, or drop the user"
	}
}

// queryOrphanedUsers returns the users of the database that have no login. A contained group has logins of its own, and
// only those count for a database in it. For a database outside, which can still join, the server's logins count too.
func (j *Joining) queryOrphanedUsers(ctx context.Context) (users []mssql.Row, err error) {
	type dialFunc = func(context.Context) (mssql.Conn, error)

	dials := []dialFunc{j.Dial}
	// Dial opens a session with the server, and DialInside one inside the contained group.
	if j.Contained != "" {
		db, err := j.readDatabase(ctx)
		if err != nil {
			return nil, err
		}

		if db != nil && db.inGroup {
			dials = []dialFunc{j.DialInside}
		} else {
			dials = []dialFunc{j.Dial, j.DialInside}
		}
	}

	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()

	var sessions []mssql.Conn
	for _, dial := range dials {
		conn, err := dial(ctx)
		if err != nil {
			return nil, err
		}

		defer func() { _ = conn.Close() }()
		sessions = append(sessions, conn)
	}

	return OrphanedUsers(ctx, j.Task.Name, sessions...)
}

// OrphanedUsers returns the users of a database that have no login. Each session may see different logins, such as
// those of the server and those of a contained group. A user is returned only if it is orphaned in every session.
func OrphanedUsers(ctx context.Context, database string, sessions ...mssql.Conn) (users []mssql.Row, err error) {
	for i, conn := range sessions {
		results, err := conn.Query(ctx, tsql.OrphanedUsers(database))
		if err != nil || len(results) == 0 {
			return nil, err
		}

		orphanedHere := results[0].All()
		if i == 0 {
			users = orphanedHere
			continue
		}

		hasLoginHere := func(user mssql.Row) bool {
			return !slices.ContainsFunc(orphanedHere, func(orphan mssql.Row) bool {
				return orphan.Text(tsql.OrphanUser) == user.Text(tsql.OrphanUser)
			})
		}
		users = slices.DeleteFunc(users, hasLoginHere)
	}

	return users, nil
}
