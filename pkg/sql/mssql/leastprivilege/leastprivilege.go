// Package leastprivilege is the one way in which statements that change something get into a user's database.
//
// Such a statement can run code that the users of the database have written, and SQL Server runs that
// code with the rights of the session. So each batch gets a session of its own, which first gives up all
// rights outside of the database.
package leastprivilege

import (
	"context"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Dial opens a new session of a member of sysadmin.
type Dial func(context.Context) (mssql.Conn, error)

// Messages with which SQL Server refuses to act as the owner of a database.
const (
	msgOwnerUnknown = 15517
	msgOwnerDiffers = 33009
)

// Exec runs the batches in a database, in their order and up to the first error. Where the session cannot be confined
// it runs none of them, and the error has the reason [ag.ReasonDatabaseUnsafe].
//
// Nothing confines a session to a TRUSTWORTHY database. There the batches run only if the database has no enabled DDL
// trigger. That is enough for DDL; batches that change rows or hold a user's own T-SQL need a stricter rule here.
func Exec(ctx context.Context, dial Dial, database string, batches ...tsql.InDatabase) error {
	c, err := dial(ctx)
	if err != nil {
		return err
	}

	defer func() { _ = c.Close() }()

	if err := confineToDatabase(ctx, c, database); err != nil {
		return err
	}

	for _, b := range batches {
		if err := c.Exec(ctx, b.ConfinedText()); err != nil {
			return err
		}
	}

	return nil
}

func confineToDatabase(ctx context.Context, c mssql.Conn, database string) error {
	results, err := c.Query(ctx, tsql.EnterDatabase(database))
	if err != nil {
		return err
	}

	if len(results) != 1 || len(results[0].Rows) != 1 || !results[0].Row(0).Bool(tsql.EnteredUserDatabase) {
		return fmt.Errorf("%s is not a user database that can be opened", database)
	}

	r := results[0].Row(0)
	trustworthy, triggers, owner := r.Bool(tsql.EnteredTrustworthy), !r.Null(tsql.EnteredTrigger),
		r.Text(tsql.EnteredOwner)
	if trustworthy && triggers {
		return ag.NeedPerson(ag.ReasonDatabaseUnsafe,
			"the operator changes nothing in database %s, because the database is TRUSTWORTHY and its DDL trigger "+
				"%s can then use "+
				"rights on the whole server. Disable the trigger for the time of the change, or run: %s",
			database, r.Text(tsql.EnteredTrigger), tsql.SetTrustworthy(database, false))
	}

	err = c.Exec(ctx, tsql.BecomeOwner())
	if !isOwnerRejected(err) {
		return err
	}

	// A restored database still names the owner that it had elsewhere. It is told the one that it has on this server,
	// unless that statement can run a trigger, or lets code of a TRUSTWORTHY database use the rights of that owner.
	if !trustworthy && !triggers && owner != "" {
		if err = c.Exec(ctx, tsql.OwnDatabase(database, owner)); err == nil {
			err = c.Exec(ctx, tsql.BecomeOwner())
		}

		if err == nil || mssql.AsError(err).Kind != ag.ErrMsg {
			return err
		}
	}

	return ag.NeedPerson(ag.ReasonDatabaseUnsafe,
		"the operator changes nothing in database %s, because it works there as the owner, "+
			"and the database names another owner "+
			"than this server does, as after a restore (Msg %d). Check its DDL triggers, "+
			"which may run with your rights, "+
			"and give it an owner, for example: %s",
		database, mssql.AsError(err).Number, tsql.OwnDatabase(database, "sa"))
}

func isOwnerRejected(err error) bool {
	e := mssql.AsError(err)
	return e.Has(msgOwnerUnknown) || e.Has(msgOwnerDiffers)
}
