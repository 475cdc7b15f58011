package agops

import (
	"context"
	"errors"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// relinkPause between two tries of a statement that needs a link to the primary.
	relinkPause = 2 * time.Second
	// catalogPause between two looks for a group that has just been made or joined.
	catalogPause = 500 * time.Millisecond
)

// MakeMember makes the server behind c a member of a group, in steps that look first: it may
// be begun again after a crash at any point. It repeats what is refused only because the
// servers are not linked yet, until ctx ends; then it returns that refusal.
//
// CREATE and JOIN are documented to want a member of sysadmin. When c is the session of one,
// owner names the login that steers the group afterwards; else it is empty.
func MakeMember(
	ctx context.Context,
	conn mssql.Conn,
	clk clock.Clock,
	task ag.MemberTask,
	statement time.Duration,
	owner string,
	say func(step string),
) error {
	say("making " + task.Replica.Server + " a member of group " + task.Group)

	err := retryWhileNotLinked(ctx, clk, say, func() error {
		if !task.Create {
			return mssql.ExecGuarded(ctx, conn, tsql.Join(task.Group, task.External))
		}

		reuse, err := canReuseSystemDatabases(
			ctx, conn, ag.ContainedIf(task.Contained, task.Group), task.Replica.Server,
		)
		if err != nil {
			return err
		}

		now, err := serverTime(ctx, conn)
		if err != nil {
			return err
		}

		return mssql.ExecGuarded(ctx, conn, tsql.CreateGroup(tsql.Group{
			Name:      task.Group,
			External:  task.External,
			Lease:     time.Duration(task.LeaseSeconds) * time.Second,
			Contained: task.Contained,
			Reuse:     reuse,
			First: tsql.Replica{
				Server:     task.Replica.Server,
				URL:        task.Replica.URL,
				Mode:       task.Replica.Mode,
				Readable:   task.Replica.Readable,
				IntentOnly: task.Replica.IntentOnly,
			},
		}, now.Add(statement)))
	})
	if err != nil && !isAlreadyMember(err) {
		return err
	}

	if owner != "" {
		say("handing group " + task.Group + " to " + owner)

		if err := retryUntilGroupVisible(ctx, clk, func() error {
			return mssql.ExecGuarded(ctx, conn, tsql.HandOver(task.Group, owner))
		}); err != nil {
			return err
		}
	}

	if task.Replica.Mode == ag.ModeConfigurationOnly {
		return nil // no database ever comes: 47111
	}

	if task.NoSeeding {
		return retryUntilGroupVisible(ctx, clk, func() error {
			return mssql.ExecGuarded(ctx, conn, tsql.DenyCreateAnyDatabase(task.Group))
		})
	}

	say("letting group " + task.Group + " create databases")

	return AllowSeeding(ctx, conn, clk, task.Group, owner != "")
}

// AllowSeeding lets a group create databases on the server behind c.
func AllowSeeding(ctx context.Context, conn mssql.Conn, clk clock.Clock, group string, sysadmin bool) error {
	if sysadmin {
		err := retryUntilGroupVisible(ctx, clk, func() error {
			return mssql.ExecGuarded(ctx, conn, tsql.GrantCreateAnyDatabaseAsSA(group))
		})
		var e *ag.Error
		if !errors.As(err, &e) || e.Kind != ag.ErrMsg {
			return err
		}

		// The login may not act as sa here. Copies with another owner are better than none.
	}

	return retryUntilGroupVisible(ctx, clk, func() error {
		return mssql.ExecGuarded(ctx, conn, tsql.GrantCreateAnyDatabase(group))
	})
}

// isAlreadyMember: the server has a replica of the group, made by an earlier try.
func isAlreadyMember(err error) bool {
	var e *ag.Error
	return errors.As(err, &e) && (e.Kind == ag.ErrGuard || e.Has(ag.MsgReplicaExists))
}

// retryWhileNotLinked repeats do while the servers are not linked.
func retryWhileNotLinked(ctx context.Context, clk clock.Clock, say func(string), do func() error) error {
	for {
		err := do()
		var e *ag.Error
		if !errors.As(err, &e) || !e.NotReadyYet() {
			return err
		}

		say(advice.NotLinked + e.Error())

		if !sleepWithinDeadline(ctx, clk, relinkPause) {
			return err
		}
	}
}

// retryUntilGroupVisible repeats do while the catalog does not show the group yet.
func retryUntilGroupVisible(ctx context.Context, clk clock.Clock, do func() error) error {
	for {
		err := do()
		var e *ag.Error
		if !errors.As(err, &e) || e.Kind != ag.ErrGuard || !sleepWithinDeadline(ctx, clk, catalogPause) {
			return err
		}
	}
}

// sleepWithinDeadline is false when ctx would end, or has ended, before d is over.
func sleepWithinDeadline(ctx context.Context, clk clock.Clock, d time.Duration) bool {
	if end, ok := ctx.Deadline(); ok && end.Sub(clk.Now()) <= d {
		return false
	}

	select {
	case <-clk.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
