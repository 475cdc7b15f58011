// Package leastprivilege runs statements that change something in a user's database. All of them must use [Exec].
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

// Dial opens a new session with a login that is a member of sysadmin.
type Dial func(context.Context) (mssql.Conn, error)

// Messages with which SQL Server refuses to act as the owner of a database.
const (
	msgOwnerUnknown = 15517
	msgOwnerDiffers = 33009
)

// Exec runs the batches in a user's database, in order and up to the first error. It uses a new session that has no
// rights outside that database, because a batch can fire a trigger that the database's users have written. If the
// session cannot be limited safely, no batch runs, and the error has the reason [ag.ReasonDatabaseUnsafe].
//
// In a TRUSTWORTHY database, the limit does not hold. There the batches run only if the database has no enabled DDL
// trigger. That is enough for DDL; batches that change rows or hold a user's own T-SQL would need a stricter rule.
func Exec(ctx context.Context, dial Dial, database string, batches ...tsql.InDatabase) error {
	conn, err := dial(ctx)
	if err != nil {
		return err
	}

	defer func() { _ = conn.Close() }()

	if err := confineToDatabase(ctx, conn, database); err != nil {
		return err
	}

	for _, batch := range batches {
		if err := conn.Exec(ctx, batch.ConfinedText()); err != nil {
			return err
		}
	}

	return nil
}

// confineToDatabase switches the session to the database and makes it act as the database's owner, which takes away its
// rights on the server. If that is not possible or not safe, the error tells a person what to do.
func confineToDatabase(ctx context.Context, conn mssql.Conn, database string) error {
	results, err := conn.Query(ctx, tsql.EnterDatabase(database))
	if err != nil {
		return err
	}

	hasOneRow := len(results) == 1 && len(results[0].Rows) == 1
	if !hasOneRow || !results[0].Row(0).Bool(tsql.EnteredUserDatabase) {
		return fmt.Errorf("%s is not a user database that can be opened", database)
	}

	row := results[0].Row(0)
	isTrustworthy := row.Bool(tsql.EnteredTrustworthy)
	hasDDLTrigger := !row.Null(tsql.EnteredTrigger)
	owner := row.Text(tsql.EnteredOwner)

	if isTrustworthy && hasDDLTrigger {
		return ag.NewPersonError(ag.ReasonDatabaseUnsafe,
			"the operator changes nothing in database %s, because the database is TRUSTWORTHY and its DDL trigger "+
				"%s can then use rights on the whole server. "+
				"Disable the trigger for the time of the change, or run: %s",
			database, row.Text(tsql.EnteredTrigger), tsql.WithoutName(tsql.SetTrustworthy(database, false)))
	}

	// This normally succeeds. Only a refusal of the database's owner is handled below.
	err = conn.Exec(ctx, tsql.BecomeOwner())
	if !isOwnerRejected(err) {
		return err
	}

	// A restored database still names the owner that it had elsewhere. Setting the owner that this server has on record
	// repairs that. It is not safe if the statement can fire a trigger, or if it lets the code of a TRUSTWORTHY
	// database use that owner's rights.
	canRepairOwner := !isTrustworthy && !hasDDLTrigger && owner != ""
	if canRepairOwner {
		err = conn.Exec(ctx, tsql.OwnDatabase(database, owner))
		if err == nil {
			err = conn.Exec(ctx, tsql.BecomeOwner())
		}

		isRefusedByServer := err != nil && mssql.AsError(err).Kind == ag.ErrMsg
		if !isRefusedByServer {
			return err
		}
	}

	return ag.NewPersonError(ag.ReasonDatabaseUnsafe,
		"the operator changes nothing in database %s, because it works there as the owner, "+
			"and the database names another owner than this server does, as after a restore (Msg %d). "+
			"Check its DDL triggers, which may run with your rights, and give it an owner, for example: %s",
		database, mssql.AsError(err).Number, tsql.WithoutName(tsql.OwnDatabase(database, "sa")))
}

// isOwnerRejected reports whether SQL Server has refused to act as the owner that the database names.
func isOwnerRejected(err error) bool {
	failure := mssql.AsError(err)
	return failure.Has(msgOwnerUnknown) || failure.Has(msgOwnerDiffers)
}
