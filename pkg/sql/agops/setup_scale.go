package agops

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/scaling"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	stepRemove    stepKind = "remove replica"
	stepDropGroup stepKind = "drop the former group on"
	stepRelease   stepKind = "release"
	stepForget    stepKind = "forget"
)

// Scaling is what the pass has seen, for the questions of package scaling.
func (r *Report) Scaling() scaling.Group {
	return scalingOf(r.Policy, r.Memory, r.Snapshot, r.Authority)
}

func scalingOf(p ag.Policy, m ag.Memory, snap ag.Snapshot, auth ag.Authority) scaling.Group {
	return scaling.Group{Policy: p, Memory: m, Snapshot: snap, Authority: auth, Primary: undisputed(snap, auth)}
}

// withReplicas starts the list of replicas in the memory of a group that has just been created.
func withReplicas(m ag.Memory, p ag.Policy) ag.Memory {
	if m.Initialized && len(m.Replicas) == 0 {
		m.Replicas = p.Known
	}

	return m
}

// rememberReplicas saves the replicas that the group has. It reports whether it found some that the policy lacks: the
// pass has not observed those, and must start again.
func (e *Engine) rememberReplicas(ctx context.Context, r *Report) (again bool, err error) {
	m := r.Memory

	m.Replicas = r.Scaling().Known()
	found := len(m.Replicas) > len(r.Policy.Replicas)
	if !m.Initialized && !found {
		return false, nil // a group that does not exist yet follows its spec
	}

	if err := e.save(ctx, r, m); err != nil || !found {
		return false, err
	}

	// An outdated CRD drops the list. That must not stop every pass.
	loaded, err := e.store.Load(ctx, r.Key)

	return len(loaded.Policy.Replicas) > len(r.Policy.Replicas), err
}

// planRemoval plans the next step for the replicas that leave.
func planRemoval(d *draftPlan, g scaling.Group) {
	x := g.Next()
	if x.Replica == "" {
		return
	}

	step := SetupStep{replica: x.Replica}
	switch x.Step {
	case scaling.Wait, scaling.SwitchOver, scaling.Unlabel, scaling.LeaveRule: // the decision and planLeave do these
		d.wait("removing %s: %s", x.Replica, x.Text)
		return
	case scaling.LowerRequired:
		step = SetupStep{kind: stepCommitRule, replica: g.Primary.Name, k: x.Required}
	case scaling.MakeAsynchronous:
		step.kind = stepMode
		step.mode = ag.ModeAsynchronous
	case scaling.Remove:
		step.kind = stepRemove
	case scaling.DropGroup:
		step.kind = stepDropGroup
	case scaling.Release:
		step.kind = stepRelease
	}

	// The replica is out of the group, so a cleanup that keeps failing does not keep its pod.
	for _, fallback := range [][2]stepKind{{stepDropGroup, stepRelease}, {stepRelease, stepForget}} {
		if step.kind == fallback[0] && usedUp(g.Memory, step) {
			d.steps = append(d.steps, step) // keeps the count of its attempts
			step.kind = fallback[1]
		}
	}

	d.steps = append(d.steps, step)
}

func usedUp(m ag.Memory, step SetupStep) bool {
	return slices.ContainsFunc(m.Setup, func(t ag.SetupStep) bool {
		return t.Step == step.String() && t.Attempts >= maxAttempts
	})
}

// RemovalFailure returns the error of the newest step of this replica's removal, or "".
func RemovalFailure(m ag.Memory, replica string) string {
	for _, t := range m.Setup {
		for _, kind := range []stepKind{stepMode, stepRemove, stepDropGroup, stepRelease} {
			if t.Step == (SetupStep{kind: kind, replica: replica}).String() && t.Attempts > 0 && t.LastError != "" {
				return t.LastError
			}
		}
	}

	return ""
}

// planScaling plans for a replica that leaves or is not in the group yet. It reports whether planMember
// has nothing to add.
func planScaling(d *draftPlan, g scaling.Group, r *ag.Replica) bool {
	c := g.Primary.Lists(r.Name)
	switch {
	case c != nil && g.Authority.Notes != nil && slices.Contains(g.Authority.Notes.MayHoldMore, r.Name):
		return false // it leaves that list only as a full member
	case g.StandsIn(r):
		return false // it enters the commit rule as a new replica does (R16)
	case g.Policy.Leaves(r.Name):
		// One that lost its volume joins again while it has a vote: the removal of another can need it for the quorum.
		return c == nil ||
			c.Mode == ag.ModeAsynchronous ||
			r.Local.Role != ag.RoleNone ||
			(g.Next().Replica == r.Name && !g.Next().Blocked)
	case c != nil &&
		c.Mode == ag.ModeAsynchronous &&
		holdsLog(r) &&
		len(fromStore(g.Policy, g.Snapshot, g.Primary, r)) > 0 &&
		g.Before(r) == "":
		step := SetupStep{kind: stepRemove, replica: r.Name} // it is then added like a new one
		d.steps = append(d.steps, step)

		return !usedUp(g.Memory, step)
	case c != nil || r.Local.Reach != ag.ReachOK:
		return false
	case scaling.HasGroup(r) && r.Local.GroupID == g.Primary.Local.GroupID && !g.Authority.Notes.Names(r.Name):
		// Its configuration is from before its removal. ADD REPLICA gives it a new ID, with which that
		// one cannot connect.
		d.steps = append(d.steps, SetupStep{kind: stepDropGroup, replica: r.Name})
		return true
	}

	before := g.Before(r)
	if before != "" {
		d.wait("%s is added when %s has caught up", r.Name, before)
	}

	return before != ""
}

// removeReplica takes a replica out of the primary's configuration, unless that has changed since the pass read it.
func (s *Setup) removeReplica(ctx context.Context, r *Report, step SetupStep) error {
	primary := r.Snapshot.Find(s.primary(r))

	return s.with(ctx, r, primary.Name, statementTimeout, func(ctx context.Context, c mssql.Conn) error {
		guard := tsql.Guard{
			Group:    r.Policy.Group,
			Until:    primary.Local.At.Add(statementTimeout),
			Roles:    []ag.Role{ag.RolePrimary},
			Sequence: primary.Local.Sequence,
		}

		err := mssql.ExecGuarded(ctx, c, guard.Wrap(tsql.RemoveReplica(r.Policy.Group, step.replica)))
		if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrGuard {
			return &ag.Error{Kind: ag.ErrUnreachable, Message: "the configuration of the group has just changed"}
		}

		return err
	})
}

// dropGroup drops the group on a server that the primary does not list. Its endpoint stops first, so that the statement
// cannot reach the primary. Its copies stay, RESTORING.
func (s *Setup) dropGroup(ctx context.Context, r *Report, step SetupStep) error {
	l := r.Snapshot.Find(step.replica).Local

	return s.with(ctx, r, step.replica, createTimeout, func(ctx context.Context, c mssql.Conn) error {
		if l.EndpointName != "" {
			if err := c.Exec(ctx, tsql.StopEndpoint(l.EndpointName)); err != nil {
				return err
			}
		}

		return mssql.ExecGuarded(ctx, c, tsql.DropFormerGroup(r.Policy.Group, l.At.Add(createTimeout)))
	})
}

// release makes the servers that respond forget the endpoint certificates of a removed replica.
func (s *Setup) release(ctx context.Context, r *Report, step SetupStep) (SetupResult, error) {
	prefix := strings.ToLower(certificatePrefix + step.replica + "_")
	for i := range r.Snapshot.Replicas {
		o := &r.Snapshot.Replicas[i]
		if o.Name == step.replica || o.Local.Reach != ag.ReachOK {
			continue
		}

		err := s.with(ctx, r, o.Name, statementTimeout, func(ctx context.Context, c mssql.Conn) error {
			facts, err := readTrust(ctx, c)
			for _, cert := range facts.certificates {
				if err == nil && !cert.private && strings.HasPrefix(strings.ToLower(cert.name), prefix) {
					err = c.Exec(ctx, tsql.DropTrust(cert.name))
				}
			}

			return err
		})
		if err != nil {
			return SetupResult{}, inReplica(o.Name, err)
		}
	}

	return SetupResult{
		Events: told(ag.EventReplicaRemoved, "removed %s from group %s; its volumes are kept",
			step.replica, r.Policy.Group),
	}, nil
}

// forget ends a removal after release has failed too often.
func forget(r *Report, step SetupStep) SetupResult {
	return SetupResult{Events: []ag.Event{{
		Type:   ag.EventWarning,
		Reason: ag.EventReplicaRemoved,
		Message: fmt.Sprintf(
			"removed %s from group %s; its volumes are kept. Other replicas may still trust its certificate %s%s_*: %s",
			step.replica, r.Policy.Group, certificatePrefix, step.replica,
			cmp.Or(RemovalFailure(r.Memory, step.replica), "no answer was recorded")),
	}}}
}

// removed reports whether the replica leaves and is out of the primary's configuration, so that it needs no trust.
func (s *Setup) removed(r *Report, replica string) bool {
	primary := r.Snapshot.Find(s.primary(r))
	return primary != nil && r.Policy.Leaves(replica) && primary.Omits(replica)
}

// forgetReleased takes a released replica out of the memory. Replicas are released from the highest down.
func forgetReleased(m *ag.Memory, step SetupStep) {
	if n := len(m.Replicas); (step.kind == stepRelease || step.kind == stepForget) &&
		n > 0 &&
		m.Replicas[n-1].Name == step.replica {
		m.Replicas = slices.Clone(m.Replicas[:n-1])
	}
}

// outdatedCopy reports whether a copy on a retained volume was refused because it is older than the primary's
// transaction log. Such a copy has nothing that the primary lacks (I4).
func outdatedCopy(r *Report, step SetupStep, refusal error) bool {
	e := mssql.AsError(refusal)

	return e != nil &&
		e.Kind == ag.ErrPerson &&
		strings.Contains(e.Message, advice.LacksLog) &&
		r.Memory.Returning(step.replica)
}

// reseedOutdated drops such a copy and has the database seeded.
func (s *Setup) reseedOutdated(ctx context.Context, r *Report, step SetupStep) error {
	err := s.with(ctx, r, step.replica, databaseTimeout, func(ctx context.Context, c mssql.Conn) error {
		return c.Exec(ctx, tsql.DropCopy(step.database))
	})
	if err != nil {
		return err
	}

	return s.copyAfter(ctx, r, step)
}
