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

func scalingOf(policy ag.Policy, memory ag.Memory, snapshot ag.Snapshot, authority ag.Authority) scaling.Group {
	return scaling.Group{
		Policy:    policy,
		Memory:    memory,
		Snapshot:  snapshot,
		Authority: authority,
		Primary:   undisputedPrimary(snapshot, authority),
	}
}

// withReplicas starts the list of replicas in the memory of a group that has just been created.
func withReplicas(memory ag.Memory, policy ag.Policy) ag.Memory {
	if memory.Initialized && len(memory.Replicas) == 0 {
		memory.Replicas = policy.Known
	}

	return memory
}

// rememberReplicas saves the replicas that the group has. It reports whether it found some that the policy lacks: the
// pass has not observed those, and must start again.
func (e *Engine) rememberReplicas(ctx context.Context, report *Report) (again bool, err error) {
	m := report.Memory

	m.Replicas = report.Scaling().Known()
	found := len(m.Replicas) > len(report.Policy.Replicas)
	if !m.Initialized && !found {
		return false, nil // a group that does not exist yet follows its spec
	}

	if err := e.saveMemory(ctx, report, m); err != nil || !found {
		return false, err
	}

	// An outdated CRD drops the list. That must not stop every pass.
	loaded, err := e.store.Load(ctx, report.Key)

	return len(loaded.Policy.Replicas) > len(report.Policy.Replicas), err
}

// planRemoval plans the next step for the replicas that leave.
func planRemoval(draft *draftPlan, group scaling.Group) {
	x := group.Next()
	if x.Replica == "" {
		return
	}

	step := SetupStep{replica: x.Replica}
	switch x.Step {
	case scaling.Wait, scaling.SwitchOver, scaling.Unlabel, scaling.LeaveRule: // the decision and planLeave do these
		draft.addWait("removing %s: %s", x.Replica, x.Text)
		return
	case scaling.LowerRequired:
		step = SetupStep{kind: stepCommitRule, replica: group.Primary.Name, requiredSecondaries: x.Required}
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
		if step.kind == fallback[0] && areAttemptsUsedUp(group.Memory, step) {
			draft.steps = append(draft.steps, step) // keeps the count of its attempts
			step.kind = fallback[1]
		}
	}

	draft.steps = append(draft.steps, step)
}

func areAttemptsUsedUp(memory ag.Memory, step SetupStep) bool {
	return slices.ContainsFunc(memory.Setup, func(t ag.SetupStep) bool {
		return t.Step == step.String() && t.Attempts >= maxAttempts
	})
}

// RemovalFailure returns the error of the newest step of this replica's removal, or "".
func RemovalFailure(memory ag.Memory, replica string) string {
	for _, attempt := range memory.Setup {
		for _, kind := range []stepKind{stepMode, stepRemove, stepDropGroup, stepRelease} {
			if attempt.Step == (SetupStep{kind: kind, replica: replica}).String() &&
				attempt.Attempts > 0 &&
				attempt.LastError != "" {
				return attempt.LastError
			}
		}
	}

	return ""
}

// planScaling plans for a replica that leaves or is not in the group yet. It reports whether planMember
// has nothing to add.
func planScaling(draft *draftPlan, group scaling.Group, replica *ag.Replica) bool {
	c := group.Primary.Lists(replica.Name)
	switch {
	case c != nil && group.Authority.Notes != nil && slices.Contains(group.Authority.Notes.MayHoldMore, replica.Name):
		return false // it leaves that list only as a full member
	case group.StandsIn(replica):
		return false // it enters the commit rule as a new replica does (R16)
	case group.Policy.Leaves(replica.Name):
		// One that lost its volume joins again while it has a vote: the removal of another can need it for the quorum.
		return c == nil ||
			c.Mode == ag.ModeAsynchronous ||
			replica.Local.Role != ag.RoleNone ||
			(group.Next().Replica == replica.Name && !group.Next().Blocked)
	case c != nil &&
		c.Mode == ag.ModeAsynchronous &&
		holdsLog(replica) &&
		len(databasesFromStore(group.Policy, group.Snapshot, group.Primary, replica)) > 0 &&
		group.Before(replica) == "":
		step := SetupStep{kind: stepRemove, replica: replica.Name} // it is then added like a new one
		draft.steps = append(draft.steps, step)

		return !areAttemptsUsedUp(group.Memory, step)
	case c != nil || replica.Local.Reach != ag.ReachOK:
		return false
	case scaling.HasGroup(replica) &&
		replica.Local.GroupID == group.Primary.Local.GroupID &&
		!group.Authority.Notes.Names(replica.Name):
		// Its configuration is from before its removal. ADD REPLICA gives it a new ID, with which that
		// one cannot connect.
		draft.steps = append(draft.steps, SetupStep{kind: stepDropGroup, replica: replica.Name})
		return true
	}

	before := group.Before(replica)
	if before != "" {
		draft.addWait("%s is added when %s has caught up", replica.Name, before)
	}

	return before != ""
}

// removeReplica takes a replica out of the primary's configuration, unless that has changed since the pass read it.
func (s *Setup) removeReplica(ctx context.Context, report *Report, step SetupStep) error {
	primary := report.Snapshot.Find(s.primaryName(report))

	return s.withSession(ctx, report, primary.Name, statementTimeout, func(ctx context.Context, conn mssql.Conn) error {
		guard := tsql.Guard{
			Group:    report.Policy.Group,
			Until:    primary.Local.At.Add(statementTimeout),
			Roles:    []ag.Role{ag.RolePrimary},
			Sequence: primary.Local.Sequence,
		}

		err := mssql.ExecGuarded(ctx, conn, guard.Wrap(tsql.RemoveReplica(report.Policy.Group, step.replica)))
		if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrGuard {
			return &ag.Error{Kind: ag.ErrUnreachable, Message: "the configuration of the group has just changed"}
		}

		return err
	})
}

// dropGroup drops the group on a server that the primary does not list. Its endpoint stops first, so that the statement
// cannot reach the primary. Its copies stay, RESTORING.
func (s *Setup) dropGroup(ctx context.Context, report *Report, step SetupStep) error {
	l := report.Snapshot.Find(step.replica).Local

	return s.withSession(ctx, report, step.replica, createTimeout, func(ctx context.Context, conn mssql.Conn) error {
		if l.EndpointName != "" {
			if err := conn.Exec(ctx, tsql.StopEndpoint(l.EndpointName)); err != nil {
				return err
			}
		}

		return mssql.ExecGuarded(ctx, conn, tsql.DropFormerGroup(report.Policy.Group, l.At.Add(createTimeout)))
	})
}

// dropTrustInReplica makes the servers that respond forget the endpoint certificates of a removed replica.
func (s *Setup) dropTrustInReplica(ctx context.Context, report *Report, step SetupStep) (SetupResult, error) {
	prefix := strings.ToLower(certificatePrefix + step.replica + "_")
	for i := range report.Snapshot.Replicas {
		other := &report.Snapshot.Replicas[i]
		if other.Name == step.replica || other.Local.Reach != ag.ReachOK {
			continue
		}

		err := s.withSession(ctx, report, other.Name, statementTimeout,
			func(ctx context.Context, conn mssql.Conn) error {
				facts, err := readTrust(ctx, conn)
				for _, cert := range facts.certificates {
					if err == nil && !cert.hasPrivateKey && strings.HasPrefix(strings.ToLower(cert.name), prefix) {
						err = conn.Exec(ctx, tsql.DropTrust(cert.name))
					}
				}

				return err
			})
		if err != nil {
			return SetupResult{}, prefixWithReplica(other.Name, err)
		}
	}

	return SetupResult{
		Events: normalEvent(ag.EventReplicaRemoved, "removed %s from group %s; its volumes are kept",
			step.replica, report.Policy.Group),
	}, nil
}

// forgetReplica ends a removal after release has failed too often.
func forgetReplica(report *Report, step SetupStep) SetupResult {
	return SetupResult{Events: []ag.Event{{
		Type:   ag.EventWarning,
		Reason: ag.EventReplicaRemoved,
		Message: fmt.Sprintf(
			"removed %s from group %s; its volumes are kept. Other replicas may still trust its certificate %s%s_*: %s",
			step.replica, report.Policy.Group, certificatePrefix, step.replica,
			cmp.Or(RemovalFailure(report.Memory, step.replica), "no answer was recorded")),
	}}}
}

// isRemoved reports whether the replica leaves and is out of the primary's configuration, so that it needs no trust.
func (s *Setup) isRemoved(report *Report, replica string) bool {
	primary := report.Snapshot.Find(s.primaryName(report))
	return primary != nil && report.Policy.Leaves(replica) && primary.Omits(replica)
}

// forgetReleased takes a released replica out of the memory. Replicas are released from the highest down.
func forgetReleased(memory *ag.Memory, step SetupStep) {
	if n := len(memory.Replicas); (step.kind == stepRelease || step.kind == stepForget) &&
		n > 0 &&
		memory.Replicas[n-1].Name == step.replica {
		memory.Replicas = slices.Clone(memory.Replicas[:n-1])
	}
}

// isOutdatedCopy reports whether a copy on a retained volume was refused because it is older than the primary's
// transaction log. Such a copy has nothing that the primary lacks (I4).
func isOutdatedCopy(report *Report, step SetupStep, refusal error) bool {
	e := mssql.AsError(refusal)

	return e != nil &&
		e.Kind == ag.ErrPerson &&
		strings.Contains(e.Message, advice.LacksLog) &&
		report.Memory.Returning(step.replica)
}

// reseedOutdated drops such a copy and has the database seeded.
func (s *Setup) reseedOutdated(ctx context.Context, report *Report, step SetupStep) error {
	err := s.withSession(ctx, report, step.replica, databaseTimeout, func(ctx context.Context, conn mssql.Conn) error {
		return conn.Exec(ctx, tsql.DropCopy(step.database))
	})
	if err != nil {
		return err
	}

	return s.seedAfterConflict(ctx, report, step)
}
