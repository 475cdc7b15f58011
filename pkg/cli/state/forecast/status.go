package forecast

import (
	"cmp"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/decide"
)

// unnamedDatabase stands for all databases of a group that the status does not name.
const unnamedDatabase = "of the group"

// notChecked stands for the refusal of a replica while the status has no verdicts.
const notChecked = "the operator has not checked it"

// HasVerdicts reports whether the status says who can take over. The operator withdraws all its verdicts when it cannot
// check the group.
func HasVerdicts(group *v1alpha1.SQLServerAvailabilityGroup) bool {
	return slices.ContainsFunc(group.Status.ReplicaStatuses, func(status v1alpha1.ReplicaStatus) bool {
		return status.FailoverReady || status.FailoverRefusal != ""
	})
}

// Of returns the state of a group according to its spec and status.
//
// The status has less than the operator sees. What it leaves out is taken to be in order, unless the operator's verdict
// on a replica says otherwise.
func Of(group *v1alpha1.SQLServerAvailabilityGroup) State {
	policy, err := kubestore.PolicyFromGroup(group)
	if err != nil {
		return State{} // The operator decides nothing either, while the list of fenced replicas is unreadable.
	}

	state := State{
		input:               decide.Input{Policy: policy, Authority: authorityOf(group, policy)},
		unexplainedRefusals: map[string]string{},
		forceRefusals:       map[string]string{},
		isUnchecked:         !HasVerdicts(group),
	}

	for _, spec := range policy.Replicas {
		state.input.Snapshot.Replicas = append(state.input.Snapshot.Replicas, replicaOf(group, spec))
	}

	state.adoptVerdicts(group)

	return state
}

// authorityOf rebuilds the record of the group's Lease.
func authorityOf(group *v1alpha1.SQLServerAvailabilityGroup, policy ag.Policy) ag.Authority {
	stored := group.Status.Authority
	if stored == nil {
		return ag.Authority{}
	}

	authority := ag.Authority{
		Exists:        true,
		AGUID:         policy.UID,
		Epoch:         stored.Epoch,
		LastPrimary:   stored.Holder,
		StaleReplicas: slices.Clone(stored.Stale),
	}
	if stored.Holder != "" {
		authority.Holder = runOf(stored.Holder)
	}

	if operation := stored.Operation; operation != nil {
		authority.Operation = &ag.Operation{
			ID:     operation.ID,
			Kind:   ag.OperationKind(operation.Kind),
			Phase:  ag.OperationPhase(operation.Phase),
			From:   operation.From,
			Target: operation.Target,
		}
	}

	rule := cmp.Or(group.Status.CommitRule, &v1alpha1.CommitRuleStatus{})
	for _, name := range rule.Set {
		authority.CommitRule.Members = append(authority.CommitRule.Members, ag.Member{Replica: name})
	}

	// With clusterType NONE the status has the number that the primary applies, and the Lease relies on none.
	if policy.IsClusterTypeExternal {
		authority.CommitRule.RequiredSecondaries = rule.K
	}

	return authority
}

// runOf makes up the identity of a replica's container, which the status does not have.
func runOf(name string) ag.Run { return ag.Run{Replica: name, PodUID: name, Nonce: name} }

// newReplica returns a replica whose pod and instance manager are in order, and whose server does not respond.
func newReplica(spec ag.ReplicaPolicy) ag.Replica {
	run := runOf(spec.Name)

	return ag.Replica{
		Name:         spec.Name,
		Ordinal:      spec.Ordinal,
		Mode:         spec.Mode,
		AutoFailover: spec.AutoFailover,
		Fenced:       spec.Fenced,
		Pod:          ag.Pod{Exists: true, UID: run.PodUID, Ready: true},
		Manager:      ag.ManagerStatus{Reach: ag.ReachOK, Nonce: run.Nonce},
		Local:        ag.Local{Reach: ag.ReachError},
	}
}

// replicaOf rebuilds what the operator has observed of one replica.
func replicaOf(group *v1alpha1.SQLServerAvailabilityGroup, spec ag.ReplicaPolicy) ag.Replica {
	replica := newReplica(spec)
	status := statusOrEmpty(group, spec.Name)
	role := cmp.Or(ag.Role(status.Role), ag.RoleNone)

	// A fenced secondary may still respond, but is about to stop.
	if spec.Fenced && role != ag.RolePrimary {
		stopServer(&replica)
		return replica
	}

	isPrimary := func(other v1alpha1.ReplicaStatus) bool { return ag.Role(other.Role) == ag.RolePrimary }
	if role != ag.RolePrimary && slices.ContainsFunc(group.Status.ReplicaStatuses, isPrimary) {
		replica.SeenByPrimary = &ag.Remote{Connected: status.Connected, Databases: copiesOf(group, spec, status)}
	}

	if !status.Reachable {
		return replica
	}

	replica.Local = ag.Local{Reach: ag.ReachOK, Role: role, Sequence: status.SequenceNumber, Version: status.Version}

	replica.Local.Databases = synchronizedCopies(status.DamagedDatabases)
	for _, name := range status.DamagedDatabases {
		replica.Manager.DamagedDatabases = append(replica.Manager.DamagedDatabases, ag.DamagedDatabase{Name: name})
	}

	if role == ag.RolePrimary {
		replica.Pod.RoleLabel = ag.RolePrimary
		replica.Local.Databases = synchronizedCopies(databaseNames(group))

		if rule := group.Status.CommitRule; rule != nil {
			replica.Local.RequiredToCommit = rule.K
		}
	}

	return replica
}

// statusOrEmpty returns the status of a replica, which is empty if the operator has not reported one.
func statusOrEmpty(group *v1alpha1.SQLServerAvailabilityGroup, name string) *v1alpha1.ReplicaStatus {
	return cmp.Or(cluster.StatusOf(group, name), &v1alpha1.ReplicaStatus{})
}

// databaseNames returns the databases that matter for a decision: those that are behind on some replica, and one that
// stands for the others. It returns none for a group without databases.
func databaseNames(group *v1alpha1.SQLServerAvailabilityGroup) []string {
	var names []string

	for _, status := range group.Status.ReplicaStatuses {
		isBehindInNone := status.SynchronizationState != "" && len(status.Databases) == 0
		if isBehindInNone || mayOmitDatabases(&status) {
			names = append(names, unnamedDatabase)
		}

		for _, database := range status.Databases {
			names = append(names, database.Name)
		}
	}

	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// mayOmitDatabases reports whether more databases may be behind on the replica than its status has room for.
func mayOmitDatabases(status *v1alpha1.ReplicaStatus) bool {
	return len(status.Databases) >= ag.MaxListedDatabases
}

// copiesOf returns the databases of a secondary, as the primary reports them.
func copiesOf(
	group *v1alpha1.SQLServerAvailabilityGroup,
	spec ag.ReplicaPolicy,
	status *v1alpha1.ReplicaStatus,
) []ag.Database {
	reportsNoCopy := status.SynchronizationState == "" && len(status.Databases) == 0
	if spec.Mode == ag.ModeConfigurationOnly || reportsNoCopy {
		return nil
	}

	copies := synchronizedCopies(databaseNames(group))
	for i := range copies {
		isListed := func(listed v1alpha1.ReplicaDatabaseStatus) bool { return listed.Name == copies[i].Name }

		switch j := slices.IndexFunc(status.Databases, isListed); {
		case j >= 0:
			copies[i].Sync = ag.SyncState(status.Databases[j].SynchronizationState)
			copies[i].Joined = copies[i].Sync != ag.SyncUnknown
			copies[i].Suspended = status.Databases[j].Suspended
		case mayOmitDatabases(status):
			// Nothing is known of this copy, so no forecast counts on it.
			copies[i].Sync = ag.SyncUnknown
			copies[i].Joined = false
		case len(status.Databases) == 0:
			copies[i].Sync = ag.SyncState(status.SynchronizationState)
		}

		copies[i].LagUnknown = getsNoLog(copies[i])
	}

	return copies
}

// getsNoLog reports whether a copy is known to receive no log, so that the operator cannot measure its lag. The status
// has no lag of the other copies. They count as not behind, which leaves a limit on data loss to the operator.
func getsNoLog(database ag.Database) bool {
	mayGetLog := []ag.SyncState{ag.SyncSynchronized, ag.SyncSynchronizing, ag.SyncUnknown}

	return database.Suspended || !slices.Contains(mayGetLog, database.Sync)
}

// synchronizedCopies returns a copy without any fault for each of the named databases.
func synchronizedCopies(names []string) []ag.Database {
	var copies []ag.Database
	for _, name := range names {
		copies = append(copies, ag.Database{
			Name:          name,
			State:         ag.DatabaseOnline,
			Sync:          ag.SyncSynchronized,
			Joined:        true,
			FailoverReady: true,
		})
	}

	return copies
}

// adoptVerdicts corrects the rebuilt state where the operator refuses a replica for a cause that the status does not
// show, so that no forecast counts on that replica.
func (s *State) adoptVerdicts(group *v1alpha1.SQLServerAvailabilityGroup) {
	for _, status := range group.Status.ReplicaStatuses {
		if cluster.CouldTakeOver(&status) {
			s.readyReplicas = append(s.readyReplicas, status.Name)
		}

		s.forceRefusals[status.Name] = status.ForceRefusal

		if server.TakesOverOnlyByName(&status) {
			s.manualReplicas = append(s.manualReplicas, status.Name)
		}

		if refusingRule(&status) == ag.RuleFullFailoverWait {
			s.input.Authority.NoWriteLease = true
		}
	}

	// Ruling out one replica can make another the winner, which the operator may refuse too.
	for range s.input.Snapshot.Replicas {
		for _, readiness := range s.runPass().Decision.Readiness {
			s.adoptRefusal(readiness, statusOrEmpty(group, readiness.Replica))
		}
	}

	s.adoptMissingQuorum(group)
}

// adoptRefusal rules out a replica that the operator refuses, if the decision on the rebuilt state finds it fit.
func (s *State) adoptRefusal(rebuilt ag.Readiness, stored *v1alpha1.ReplicaStatus) {
	replica := s.replica(rebuilt.Replica)
	if !replica.Local.Responded() || decisionBlamesReplica(rebuilt) {
		return
	}

	// Without a primary the operator's election is a real one, so a missing quorum rules the replica out too.
	losesElection := s.primary() == nil &&
		refusingRule(stored) == ag.RuleEnoughReplicasRespond &&
		rebuilt.Rule != ag.RuleEnoughReplicasRespond

	if s.isUnchecked || statusBlamesReplica(stored) || losesElection {
		_, why := ag.SplitRefusal(stored.FailoverRefusal)
		s.unexplainedRefusals[replica.Name] = cmp.Or(why, notChecked)
		replica.Pod.Terminating = true // Such a replica counts toward the quorum, but cannot win.
	}
}

// decisionBlamesReplica reports whether a replica that responds is refused for its own state, and not for the quorum or
// a setting.
func decisionBlamesReplica(readiness ag.Readiness) bool {
	return !readiness.CanTakeOver() && !readiness.OnlyByName && !isAboutGroup(readiness.Rule)
}

// statusBlamesReplica is decisionBlamesReplica for the verdict in the status.
func statusBlamesReplica(status *v1alpha1.ReplicaStatus) bool {
	isFit := cluster.CouldTakeOver(status) || server.TakesOverOnlyByName(status)

	return status.FailoverRefusal != "" && !isFit && !isAboutGroup(refusingRule(status))
}

// isAboutGroup reports whether a safety rule refuses a replica because the group lacks a quorum or a write lease.
func isAboutGroup(rule ag.Rule) bool {
	return rule == ag.RuleEnoughReplicasRespond || rule == ag.RuleFullFailoverWait
}

// refusingRule returns the safety rule by which the operator refuses the replica, or "".
func refusingRule(status *v1alpha1.ReplicaStatus) ag.Rule {
	rule, _ := ag.SplitRefusal(status.FailoverRefusal)
	return rule
}

// adoptMissingQuorum takes the vote from the replicas in doubt, if the operator lacks a quorum that the rebuilt state
// has. These are the witness and the replicas with an unexplained refusal.
func (s *State) adoptMissingQuorum(group *v1alpha1.SQLServerAvailabilityGroup) {
	onlyOperatorLacksQuorum := func(rebuilt ag.Readiness) bool {
		rule := refusingRule(statusOrEmpty(group, rebuilt.Replica))
		return rule == ag.RuleEnoughReplicasRespond && rebuilt.CanTakeOver()
	}
	if !slices.ContainsFunc(s.runPass().Decision.Readiness, onlyOperatorLacksQuorum) {
		return
	}

	for i := range s.input.Snapshot.Replicas {
		replica := &s.input.Snapshot.Replicas[i]
		if replica.Mode == ag.ModeConfigurationOnly || s.unexplainedRefusals[replica.Name] != "" {
			replica.Local.Sequence = 0
		}
	}
}
