package agops

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// StoreCopies has the secondaries restore a database from the backup store before it joins.
type StoreCopies interface {
	// Usable reports whether the policy and the other instance managers allow that for a database.
	Usable(ctx context.Context, name string) bool
	// CatchUp starts or continues it, and returns nil when the database can be added at once. It does not wait long:
	// the error is a [Copying] until then. Any other error means that this way is closed for now.
	CatchUp(ctx context.Context, name, family string) error
}

// Copying says what the copies from the store are waiting for.
type Copying string

func (c Copying) Error() string { return string(c) }

// checkLargeDatabase returns nil when a database that takes long to seed may be added: its copies are
// ready, or a person has agreed.
func (j *Joining) checkLargeDatabase(ctx context.Context, db *database) error {
	if j.Copies == nil || j.Recovered || !j.Copies.Usable(ctx, db.name) {
		if j.Task.Agreed {
			return nil
		}

		return j.consentError(db)
	}

	if err := j.checkBackoff(db); err != nil {
		return err
	}

	if err := j.applySettings(ctx, db, true); err != nil {
		return err
	}

	var err error = Copying(
		"waiting for a backup that starts its log chain; if that lasts, see the condition BackupsHealthy",
	)
	if db.fullRecovery && db.hasLogChain {
		j.Say("checking the copies of database "+db.name, 0)
		err = j.Copies.CatchUp(ctx, db.name, db.family)
	}

	if step, is := errors.AsType[Copying](err); is {
		return &ag.Error{
			Kind:    ag.ErrUnreachable,
			Message: fmt.Sprintf("database %s joins from the backup store: %s", db.name, step),
		}
	}

	if err == nil || j.Task.Agreed {
		return ctx.Err()
	}

	_, price := ag.PersonNeeded(j.consentError(db).Error())

	return ag.NeedPerson(ag.ReasonJoinNeedsConsent,
		"the secondaries cannot restore it from the backup store (%v), and %s", err, price)
}
