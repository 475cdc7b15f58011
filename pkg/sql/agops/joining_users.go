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

// describeOrphanedUsers names the users of the database whose login this server does not have, as is usual after a
// restore from another server. It changes none: which login may have a user's rights is for a person to say.
func (j *Joining) describeOrphanedUsers(ctx context.Context) []string {
	if !j.Sysadmin {
		return nil // other logins do not see all logins
	}

	users, err := j.orphanedUsers(ctx)
	if err != nil {
		return []string{"whether every user has a login is unknown: " + err.Error()}
	}

	var out []string
	for _, u := range users[:min(len(users), maxOrphans)] {
		name := u.Text(tsql.OrphanUser)
		login := u.Text(tsql.LoginColumn)
		if login == "" && j.Task.Imported {
			out = append(out,
				"user "+name+" has no login on this server; to copy its login with the password from the source: "+
					j.serverCommands().ImportLogin(name))

			continue
		}

		if login == "" {
			out = append(out,
				"user "+name+" has no login on this server: create one and map the user to it, or drop the user")

			continue
		}

		out = append(out, fmt.Sprintf("user %s has another SID than login %s, which therefore does not get its "+
			"rights (Msg 916); to map it, run in the database: %s",
			name, login, tsql.MapUserManually(name, login)))
	}

	if more := len(users) - maxOrphans; more > 0 {
		out = append(out, fmt.Sprintf("%d more users have no login on this server", more))
	}

	return out
}

// orphanedUsers asks each side of a contained group that the database can use. One outside the group can still join it.
func (j *Joining) orphanedUsers(ctx context.Context) (users []mssql.Row, err error) {
	dials := []func(context.Context) (mssql.Conn, error){j.Dial}
	if j.Contained != "" {
		db, err := j.readDatabase(ctx)
		if err != nil {
			return nil, err
		}

		dials = append(dials, j.DialInside)
		if db != nil && db.grouped {
			dials = dials[1:]
		}
	}

	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()

	var sessions []mssql.Conn
	for _, dial := range dials {
		c, err := dial(ctx)
		if err != nil {
			return nil, err
		}

		defer func() { _ = c.Close() }()
		sessions = append(sessions, c)
	}

	return OrphanedUsers(ctx, j.Task.Name, sessions...)
}

// OrphanedUsers returns the rows of [tsql.OrphanedUsers] for the users whose login none of the sessions knows.
func OrphanedUsers(ctx context.Context, database string, sessions ...mssql.Conn) (users []mssql.Row, err error) {
	for i, c := range sessions {
		results, err := c.Query(ctx, tsql.OrphanedUsers(database))
		if err != nil || len(results) == 0 {
			return nil, err
		}

		rows := results[0].All()
		if i == 0 {
			users = rows
			continue
		}

		users = slices.DeleteFunc(users, func(u mssql.Row) bool {
			return !slices.ContainsFunc(rows, func(r mssql.Row) bool {
				return r.Text(tsql.OrphanUser) == u.Text(tsql.OrphanUser)
			})
		})
	}

	return users, nil
}
