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
	c mssql.Conn,
	clk clock.Clock,
	t ag.MemberTask,
	statement time.Duration,
	owner string,
	say func(step string),
) error {
	say("making " + t.Replica.Server + " a member of group " + t.Group)

	err := patiently(ctx, clk, say, func() error {
		if !t.Create {
			return mssql.ExecGuarded(ctx, c, tsql.Join(t.Group, t.External))
		}

		reuse, err := reusable(ctx, c, ag.ContainedIf(t.Contained, t.Group), t.Replica.Server)
		if err != nil {
			return err
		}

		now, err := serverTime(ctx, c)
		if err != nil {
			return err
		}

		return mssql.ExecGuarded(ctx, c, tsql.CreateGroup(tsql.Group{
			Name:      t.Group,
			External:  t.External,
			Lease:     time.Duration(t.LeaseSeconds) * time.Second,
			Contained: t.Contained,
			Reuse:     reuse,
			First: tsql.Replica{
				Server:     t.Replica.Server,
				URL:        t.Replica.URL,
				Mode:       t.Replica.Mode,
				Readable:   t.Replica.Readable,
				IntentOnly: t.Replica.IntentOnly,
			},
		}, now.Add(statement)))
	})
	if err != nil && !already(err) {
		return err
	}

	if owner != "" {
		say("handing group " + t.Group + " to " + owner)

		if err := visible(ctx, clk, func() error {
			return mssql.ExecGuarded(ctx, c, tsql.HandOver(t.Group, owner))
		}); err != nil {
			return err
		}
	}

	if t.Replica.Mode == ag.ModeConfigurationOnly {
		return nil // no database ever comes: 47111
	}

	if t.NoSeeding {
		return visible(ctx, clk, func() error { return mssql.ExecGuarded(ctx, c, tsql.DenyCreateAnyDatabase(t.Group)) })
	}

	say("letting group " + t.Group + " create databases")

	return AllowSeeding(ctx, c, clk, t.Group, owner != "")
}

// AllowSeeding lets a group create databases on the server behind c.
func AllowSeeding(ctx context.Context, c mssql.Conn, clk clock.Clock, group string, sysadmin bool) error {
	if sysadmin {
		err := visible(ctx, clk, func() error {
			return mssql.ExecGuarded(ctx, c, tsql.GrantCreateAnyDatabaseAsSA(group))
		})
		var e *ag.Error
		if !errors.As(err, &e) || e.Kind != ag.ErrMsg {
			return err
		}

		// The login may not act as sa here. Copies with another owner are better than none.
	}

	return visible(ctx, clk, func() error { return mssql.ExecGuarded(ctx, c, tsql.GrantCreateAnyDatabase(group)) })
}

// already: the server has a replica of the group, made by an earlier try.
func already(err error) bool {
	var e *ag.Error
	return errors.As(err, &e) && (e.Kind == ag.ErrGuard || e.Has(ag.MsgReplicaExists))
}

// patiently repeats do while the servers are not linked.
func patiently(ctx context.Context, clk clock.Clock, say func(string), do func() error) error {
	for {
		err := do()
		var e *ag.Error
		if !errors.As(err, &e) || !e.NotReadyYet() {
			return err
		}

		say(advice.NotLinked + e.Error())

		if !sleep(ctx, clk, relinkPause) {
			return err
		}
	}
}

// visible repeats do while the catalog does not show the group yet.
func visible(ctx context.Context, clk clock.Clock, do func() error) error {
	for {
		err := do()
		var e *ag.Error
		if !errors.As(err, &e) || e.Kind != ag.ErrGuard || !sleep(ctx, clk, catalogPause) {
			return err
		}
	}
}

// sleep is false when ctx would end, or has ended, before d is over.
func sleep(ctx context.Context, clk clock.Clock, d time.Duration) bool {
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
