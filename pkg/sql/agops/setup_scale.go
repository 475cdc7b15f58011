package agops

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/scaling"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	stepRemove    stepKind = "remove replica"
	stepDropGroup stepKind = "drop the former group on"
	stepDropTrust stepKind = "release"
	stepForget    stepKind = "forget"
)

// Scaling returns what the pass has seen, in the form that package scaling evaluates.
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

// withInitialReplicaList returns the memory with its list of replicas filled in from the policy, if the group has just
// been created and the list is still empty.
func withInitialReplicaList(memory ag.Memory, policy ag.Policy) ag.Memory {
	if memory.Initialized && len(memory.Replicas) == 0 {
		memory.Replicas = policy.KnownReplicas
	}

	return memory
}

// rememberReplicas saves the list of the group's replicas in the memory. It reports whether it found replicas that the
// policy lacks. The pass has not observed those, and must start again.
func (e *Engine) rememberReplicas(ctx context.Context, report *Report) (mustRestart bool, err error) {
	memory := report.Memory
	memory.Replicas = report.Scaling().KnownReplicas()

	foundMore := len(memory.Replicas) > len(report.Policy.Replicas)
	if !memory.Initialized && !foundMore {
		return false, nil // A group that does not exist yet follows its spec.
	}

	if err := e.saveMemory(ctx, report, memory); err != nil || !foundMore {
		return false, err
	}

	// An outdated CRD drops the list. That must not stop every pass, so the pass restarts only if the list was stored.
	loaded, err := e.store.Load(ctx, report.Key)

	return len(loaded.Policy.Replicas) > len(report.Policy.Replicas), err
}

// planRemoval plans the next step in removing a replica that the spec no longer has.
func planRemoval(draft *draftPlan, group scaling.Group) {
	next := group.NextRemovalStep()
	if next.Replica == "" {
		return
	}

	step := SetupStep{replica: next.Replica}
	switch next.Step {
	case scaling.Wait, scaling.SwitchOver, scaling.Unlabel, scaling.LeaveCommitRule:
		// These steps are not planned here. The pass's decision and planLeavingCommitRule take them.
		draft.addWait("removing %s: %s", next.Replica, next.Text)
		return
	case scaling.LowerRequired:
		step = SetupStep{
			kind:                stepSetRequiredSecondaries,
			replica:             group.Primary.Name,
			requiredSecondaries: next.Required,
		}
	case scaling.MakeAsynchronous:
		step.kind = stepChangeMode
		step.mode = ag.ModeAsynchronous
	case scaling.Remove:
		step.kind = stepRemove
	case scaling.DropGroup:
		step.kind = stepDropGroup
	case scaling.Release:
		step.kind = stepDropTrust
	}

	// These cleanup steps come after the replica has left the group. If one keeps failing, the next one is planned too,
	// so that the removal can finish. The failing step stays in the plan, to keep its count of attempts.
	if step.kind == stepDropGroup && areAttemptsUsedUp(group.Memory, step) {
		draft.addStep(step)
		step.kind = stepDropTrust
	}

	if step.kind == stepDropTrust && areAttemptsUsedUp(group.Memory, step) {
		draft.addStep(step)
		step.kind = stepForget
	}

	draft.addStep(step)
}

func areAttemptsUsedUp(memory ag.Memory, step SetupStep) bool {
	return slices.ContainsFunc(memory.Setup, func(attempt ag.SetupStep) bool {
		return attempt.Step == step.String() && attempt.Attempts >= maxAttempts
	})
}

// RemovalFailure returns the error of the step that failed last in the removal of a replica, or "" if the memory has
// none.
func RemovalFailure(memory ag.Memory, replica string) string {
	return newestFailure(memory, replica, stepChangeMode, stepRemove, stepDropGroup, stepDropTrust)
}

// newestFailure returns the newest error among a replica's steps of the given kinds, or "" if none has failed.
func newestFailure(memory ag.Memory, replica string, kinds ...stepKind) string {
	var newest ag.SetupStep
	for _, kind := range kinds {
		i := indexOfAttempt(memory.Setup, SetupStep{kind: kind, replica: replica})
		if i < 0 {
			continue
		}

		attempt := memory.Setup[i]
		hasFailed := attempt.Attempts > 0 && attempt.LastError != ""

		if hasFailed && !attempt.LastAttemptAt.Before(newest.LastAttemptAt) {
			newest = attempt
		}
	}

	return newest.LastError
}

// planScaling plans the special cases of a secondary that is being added to the group or removed from it. It returns
// true if nothing else is to be planned for the replica. With false, the caller treats it as an ordinary member.
func planScaling(draft *draftPlan, group scaling.Group, replica *ag.Replica) (handled bool) {
	configured := group.Primary.FindConfigured(replica.Name)

	switch {
	case configured != nil && mayHoldLostCommits(group.Authority, replica.Name):
		return false // The Lease lists the replica as a possible holder of lost commits until it is a full member.
	case group.IsNeededAsSubstitute(replica):
		return false // The replica becomes synchronous again, and enters the commit rule as a new one does (R16).
	case group.Policy.IsBeingRemoved(replica.Name):
		// planRemoval handles the replica, unless it has lost its volume and must join again so that it can vote.
		return !mustRejoinForQuorum(group, configured, replica)
	case configured != nil && mustBeRemovedBeforeRestore(group, configured, replica):
		step := SetupStep{kind: stepRemove, replica: replica.Name} // It is then added like a new replica.
		draft.addStep(step)

		return !areAttemptsUsedUp(group.Memory, step)
	case configured != nil || replica.Local.Reach != ag.ReachOK:
		return false
	}

	// A replica that returns after its removal still has the old configuration. ADD REPLICA gives it a new ID, with
	// which that configuration cannot connect.
	hasFormerGroup := scaling.HasGroup(replica) && replica.Local.GroupID == group.Primary.Local.GroupID
	if hasFormerGroup && !group.Authority.Notes.MayHoldLostCommits(replica.Name) {
		draft.addStep(SetupStep{kind: stepDropGroup, replica: replica.Name})
		return true
	}

	if replica.Name == group.WitnessWithoutSecondary() {
		return true // checkWitnessHasSecondary reports it.
	}

	if predecessor := group.ReplicaToAwaitBefore(replica); predecessor != "" {
		draft.addWait("%s is added when %s has caught up", replica.Name, predecessor)
		return true
	}

	return false
}

// mayHoldLostCommits reports whether the record marks a replica as possibly having commits that a forced failover lost.
func mayHoldLostCommits(authority ag.Authority, replica string) bool {
	return authority.Notes != nil && slices.Contains(authority.Notes.LostCommitHolders, replica)
}

// mustRejoinForQuorum reports whether a replica that is to be removed must first join the group again. That applies to
// a voter that has lost its volume, because removing another replica may need its vote. It does not apply if this
// replica can be removed right now.
func mustRejoinForQuorum(group scaling.Group, configured *ag.ConfiguredReplica, replica *ag.Replica) bool {
	hasVote := configured != nil && configured.Mode != ag.ModeAsynchronous
	if !hasVote || replica.Local.Role != ag.RoleNone {
		return false
	}

	next := group.NextRemovalStep()
	isRemovedNow := next.Replica == replica.Name && !next.Blocked

	return !isRemovedNow
}

// mustBeRemovedBeforeRestore reports whether a replica that has lost its databases must be removed from the group
// before it restores them from the backup store. The primary still keeps transaction log for the lost copies, and only
// REMOVE REPLICA frees it. The result is false until it is this replica's turn to restore.
func mustBeRemovedBeforeRestore(group scaling.Group, configured *ag.ConfiguredReplica, replica *ag.Replica) bool {
	if configured.Mode != ag.ModeAsynchronous || !primaryKeepsLogFor(replica) {
		return false
	}

	restoresFromStore := len(databasesFromStore(group.Policy, group.Snapshot, group.Primary, replica)) > 0

	return restoresFromStore && group.ReplicaToAwaitBefore(replica) == ""
}

// removeReplica takes a replica out of the primary's configuration, unless that has changed since the pass read it.
func (s *Setup) removeReplica(ctx context.Context, report *Report, step SetupStep) error {
	primary := report.Snapshot.Find(s.solePrimaryName(report))

	return s.withSession(ctx, report, primary.Name, statementTimeout, func(ctx context.Context, conn mssql.Conn) error {
		guard := tsql.Guard{
			Group:    report.Policy.GroupName,
			Until:    primary.Local.At.Add(statementTimeout),
			Roles:    []ag.Role{ag.RolePrimary},
			Sequence: primary.Local.Sequence,
		}

		err := mssql.ExecGuarded(ctx, conn, guard.Wrap(tsql.RemoveReplica(report.Policy.GroupName, step.replica)))
		if failure := mssql.AsError(err); failure != nil && failure.Kind == ag.ErrGuard {
			// The kind ErrUnreachable keeps this from counting as a failed attempt.
			return &ag.Error{Kind: ag.ErrUnreachable, Message: "the configuration of the group has just changed"}
		}

		return err
	})
}

// dropGroup drops the group on a server that the primary does not list. It stops the server's endpoint first, so that
// the statement cannot reach the primary. The server's copies stay, in state RESTORING.
func (s *Setup) dropGroup(ctx context.Context, report *Report, step SetupStep) error {
	server := report.Snapshot.Find(step.replica).Local

	return s.withSession(ctx, report, step.replica, createTimeout, func(ctx context.Context, conn mssql.Conn) error {
		if server.EndpointName != "" {
			if err := conn.Exec(ctx, tsql.StopEndpoint(server.EndpointName)); err != nil {
				return err
			}
		}

		return mssql.ExecGuarded(ctx, conn, tsql.DropFormerGroup(report.Policy.GroupName, server.At.Add(createTimeout)))
	})
}

// dropTrustInReplica drops the endpoint certificates of a removed replica on all other servers that respond.
func (s *Setup) dropTrustInReplica(ctx context.Context, report *Report, step SetupStep) (SetupResult, error) {
	dropCertificates := func(ctx context.Context, conn mssql.Conn) error {
		return dropCertificatesOfPeer(ctx, conn, step.replica)
	}

	for i := range report.Snapshot.Replicas {
		other := &report.Snapshot.Replicas[i]
		if other.Name == step.replica || other.Local.Reach != ag.ReachOK {
			continue
		}

		if err := s.withSession(ctx, report, other.Name, statementTimeout, dropCertificates); err != nil {
			return SetupResult{}, prefixWithReplica(other.Name, err)
		}
	}

	return SetupResult{
		Events: normalEvent(ag.EventReplicaRemoved, "removed %s from group %s; its volumes are kept",
			step.replica, report.Policy.GroupName),
	}, nil
}

// dropCertificatesOfPeer drops the certificates that the server behind conn has imported from a peer.
func dropCertificatesOfPeer(ctx context.Context, conn mssql.Conn, peer string) error {
	facts, err := readTrust(ctx, conn)
	if err != nil {
		return err
	}

	prefix := strings.ToLower(certificatePrefix + peer + "_")
	for _, cert := range facts.certificates {
		if cert.hasPrivateKey || !strings.HasPrefix(strings.ToLower(cert.name), prefix) {
			continue
		}

		if err := conn.Exec(ctx, tsql.DropTrust(cert.name)); err != nil {
			return err
		}
	}

	return nil
}

// warnAboutRemainingTrust returns the warning event that ends a replica's removal when its certificates could not be
// dropped on the other servers.
func warnAboutRemainingTrust(report *Report, step SetupStep) SetupResult {
	return SetupResult{Events: []ag.Event{{
		Type:   ag.EventWarning,
		Reason: ag.EventReplicaRemoved,
		Message: fmt.Sprintf(
			"removed %s from group %s; its volumes are kept. Other replicas may still trust its certificate %s%s_*: %s",
			step.replica, report.Policy.GroupName, certificatePrefix, step.replica,
			cmp.Or(newestFailure(report.Memory, step.replica, stepDropTrust), "no answer was recorded")),
	}}}
}

// isRemoved reports whether a replica is being removed and is already out of the primary's configuration. Such a
// replica needs no exchange of certificates.
func (s *Setup) isRemoved(report *Report, replica string) bool {
	primary := report.Snapshot.Find(s.solePrimaryName(report))
	return primary != nil && report.Policy.IsBeingRemoved(replica) && primary.IsMissingFromConfiguration(replica)
}

// forgetRemovedReplica takes a replica out of the memory after the last step of its removal. Replicas are removed from
// the highest ordinal down, so only the last one of the list can be meant.
func forgetRemovedReplica(memory *ag.Memory, step SetupStep) {
	if step.kind != stepDropTrust && step.kind != stepForget {
		return
	}

	last := len(memory.Replicas) - 1
	if last >= 0 && memory.Replicas[last].Name == step.replica {
		memory.Replicas = slices.Clone(memory.Replicas[:last])
	}
}

// isOutdatedCopy reports whether a copy could not join merely because it is too old. That happens when a replica is
// removed, and later added again with its old volume. Such a copy has nothing that the primary lacks, so it may be
// dropped (I4).
func isOutdatedCopy(report *Report, step SetupStep, joinErr error) bool {
	failure := mssql.AsError(joinErr)
	lacksLog := failure.HasCause(ag.CauseCopyLacksLog) && failure.Kind == ag.ErrPerson

	return lacksLog && report.Memory.MayHaveOldVolume(step.replica)
}

// reseedOutdated drops a secondary's copy that is too old to join the group, and has the database seeded again.
func (s *Setup) reseedOutdated(ctx context.Context, report *Report, step SetupStep) error {
	err := s.withSession(ctx, report, step.replica, databaseTimeout, func(ctx context.Context, conn mssql.Conn) error {
		return conn.Exec(ctx, tsql.DropCopy(step.database))
	})
	if err != nil {
		return err
	}

	return s.seedAfterConflict(ctx, report, step)
}
