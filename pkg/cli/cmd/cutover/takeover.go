package cutover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// takeoverBy returns the databases that a standby can open. They include those of --without, because a repeated cutover
// can keep such a database after all.
func takeoverBy(standby backups.Server) v1alpha1.Takeover {
	takeover := v1alpha1.Takeover{
		Standby:    standby.GetNamespace() + "/" + standby.GetName(),
		StandbyUID: string(standby.GetUID()),
	}

	if selected := standby.Spec.RestoreFrom.Databases; len(selected) > 0 {
		takeover.Databases = slices.Concat(selected, listStandbyDatabases(standby))
		slices.Sort(takeover.Databases)
		takeover.Databases = slices.Compact(takeover.Databases)
	}

	return takeover
}

func shareDatabase(first, second v1alpha1.Takeover) bool {
	if oneFollowsAll := len(first.Databases) == 0 || len(second.Databases) == 0; oneFollowsAll {
		return true
	}

	return slices.ContainsFunc(first.Databases, func(name string) bool {
		return indexIgnoringCase(second.Databases, name) >= 0
	})
}

// sharesClosure reports whether the source was closed for another standby, whose last backups this one uses too.
func (c *plannedCutover) sharesClosure() bool {
	return c.closure.Stage != "" && c.closure.StandbyUID != string(backups.Of(&c.Call).GetUID())
}

// hasTakenOver reports whether the source records that this standby may open.
func (c *plannedCutover) hasTakenOver() bool {
	if !c.sharesClosure() {
		return c.closure.Stage == v1alpha1.ClosureHandedOver
	}

	return slices.ContainsFunc(c.closure.Takeovers(), c.isOwnTakeover)
}

func (c *plannedCutover) isOwnTakeover(takeover v1alpha1.Takeover) bool {
	return takeover.StandbyUID == string(backups.Of(&c.Call).GetUID())
}

// isTakenByAnother reports whether another standby has taken over a database of the source.
func (c *plannedCutover) isTakenByAnother(database string) bool {
	return slices.ContainsFunc(c.closure.Takeovers(), func(takeover v1alpha1.Takeover) bool {
		return !c.isOwnTakeover(takeover) && indexIgnoringCase(takeover.Databases, database) >= 0
	})
}

// checkCanShare returns the closure that was made for another standby, with all its takeovers. It refuses unless that
// standby has taken over, and this one follows only databases that no standby has taken.
func (c *plannedCutover) checkCanShare(ctx context.Context, closure v1alpha1.Closure) (v1alpha1.Closure, error) {
	closedFor := fmt.Sprintf("%s/%s is already closed for another standby: %s",
		c.source.Namespace, c.source.Name, backups.Printable(cmp.Or(closure.Standby, "unknown")))
	statusHint := "see " + c.source.Command("status", c.source.Name)

	switch {
	case closure.Since == nil:
		return closure, exit.Errorf(exit.Conflict, statusHint, "%s", closedFor)
	case closure.Stage != v1alpha1.ClosureHandedOver:
		return closure, exit.Errorf(exit.Conflict, "finish that cutover first; "+statusHint, "%s", closedFor)
	case len(closure.Takeovers()) == 0:
		first, err := c.readFirstTakeover(ctx, closure)
		if err != nil {
			return closure, exit.Errorf(exit.Conflict,
				"if you are sure that it has no database of "+c.Name+", open that with what the store has: "+
					c.Command("cutover", c.Name, "--allow-data-loss"),
				"%s, and which databases that one has taken over is not known: %v", closedFor, err)
		}

		closure.Handover = &v1alpha1.Handover{Takeovers: []v1alpha1.Takeover{first}}
	}

	return closure, c.checkNoDatabaseTaken(closure.Takeovers())
}

// readFirstTakeover asks the standby for which the source was closed which databases it follows. Plugins up to 0.7.0 do
// not record that, and the scope of their closure can be that of an earlier run.
func (c *plannedCutover) readFirstTakeover(ctx context.Context, closure v1alpha1.Closure) (v1alpha1.Takeover, error) {
	closure.StandbyContext = cmp.Or(closure.StandbyContext, c.standbyContext())

	call, err := callToStandby(&c.Call, closure)
	if err == nil {
		err = call.LoadAny(ctx)
	}

	if err != nil {
		return v1alpha1.Takeover{}, err
	}

	switch first := backups.Of(call); {
	case string(first.GetUID()) != closure.StandbyUID:
		return v1alpha1.Takeover{}, errors.New("another server has its name now")
	case first.Spec.RestoreFrom == nil || first.Restore == nil:
		return v1alpha1.Takeover{}, errors.New("its spec.restoreFrom was removed")
	default:
		return takeoverBy(first), nil
	}
}

// callToStandby returns a call like from, to the standby for which a source was closed.
func callToStandby(from *change.Call, closure v1alpha1.Closure) (*change.Call, error) {
	namespace, name, _ := strings.Cut(closure.Standby, "/")

	kube, ok := from.Factory.(*factory.Kube)
	if !ok || closure.StandbyContext == "" {
		return nil, errors.New("its context is not known")
	}

	return &change.Call{
		Flags:   from.Flags,
		Factory: kube.Other(closure.StandbyContext, namespace),
		Streams: from.Streams,
		Verb:    from.Verb,
		Name:    name,
	}, nil
}

var errTaken = errors.New("two copies of a database would take writes")

// checkNoDatabaseTaken refuses to open a second writable copy of a database.
func (c *plannedCutover) checkNoDatabaseTaken(takeovers []v1alpha1.Takeover) error {
	own := takeoverBy(backups.Of(&c.Call))

	for _, other := range takeovers {
		if c.isOwnTakeover(other) || !shareDatabase(own, other) {
			continue
		}

		hint := "to move its data on, create a standby of " + backups.Printable(other.Standby)
		if len(other.Databases) > 0 {
			hint += "; for the other databases, create a standby that names only those with --restore-database"
		}

		return exit.Errorf(exit.Conflict, hint,
			"%s stays a standby, because %w: %s",
			c.Name, errTaken, backups.Printable(server.DescribeTakeover(other)))
	}

	return nil
}

// recordTakeover notes on the source that this standby may open, and with which databases. The write fails if the
// source has changed since it was read, so only one of two standbys with the same database gets through.
func (c *plannedCutover) recordTakeover(ctx context.Context) error {
	return c.updateClosure(ctx, func(next, stored *v1alpha1.Closure) error {
		takeovers := next.Takeovers()
		if stored.Handover != nil { // Another standby can have taken over meanwhile.
			takeovers = stored.Takeovers()
		}

		next.Stage = v1alpha1.ClosureHandedOver
		next.Handover = &v1alpha1.Handover{
			Takeovers: append(
				slices.DeleteFunc(slices.Clone(takeovers), c.isOwnTakeover),
				takeoverBy(backups.Of(&c.Call)),
			),
		}

		return c.checkNoDatabaseTaken(takeovers)
	})
}
