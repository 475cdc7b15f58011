package failover

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/forecast"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// observeDirectly prepares --direct, where no operator keeps the status up to date. It creates o.engine, observes the
// group once, and writes the result over the status in o.Group. If it succeeds, the caller must close the engine.
func (o *Options) observeDirectly(ctx context.Context) error {
	config, err := o.Factory.RESTConfig()
	if err != nil {
		return err
	}

	host, err := os.Hostname()
	if err != nil {
		host = "unknown"
	}

	user := o.WhoAmI(ctx)
	if user == "" {
		user = "unknown"
	}

	o.engine = o.Engine(config, o.Client, o.Factory.Clock(), "direct/"+user+"@"+host, o.printAction)
	ctx, cancel := context.WithTimeout(ctx, observeTimeout)
	defer cancel()

	report, err := o.engine.Look(ctx, o.groupKey(), o.Factory.Clock())
	if err != nil {
		o.engine.Close()
		return fmt.Errorf("read the state of %s: %w", o.Name, err)
	}

	if !report.Memory.Initialized {
		o.engine.Close()
		return exit.Errorf(exit.Refused, "", "%s is not initialized yet: there is no primary to replace", o.Name)
	}

	o.adoptObservation(report)

	// The blocks say why the engine does not act, and can suggest targets for a forced failover. While another process
	// owns an operation, the engine stops early, and its blocks are not usable.
	if report.Authority.Operation == nil {
		o.suggestedForceTargets = forceTargetsInBlocks(report.Decision.Blocks)
	}

	return nil
}

// adoptObservation makes the checks and the plan rest on what the engine has observed.
func (o *Options) adoptObservation(report agops.Report) {
	overwriteStatus(o.Group, report)

	state := forecast.OfPass(report.Pass())
	o.observedState = &state
	o.isRecordLost = findsRecordLost(report)
}

// findsRecordLost reports whether the Lease is missing, or the engine has found that it is foreign or outdated.
func findsRecordLost(report agops.Report) bool {
	waitsToRecreate := slices.ContainsFunc(report.Decision.Blocks,
		func(block ag.Block) bool { return block.Reason == ag.ReasonAuthorityLost })
	wouldRecreate := slices.ContainsFunc(report.Decision.Events,
		func(event ag.Event) bool { return event.Reason == ag.ReasonAuthorityLost })

	return !report.Authority.Exists || waitsToRecreate || wouldRecreate
}

// overwriteStatus replaces the group's status, in memory only, with what the engine has observed. With --direct the
// stored status is out of date, and the checks and the plan of the command read the status.
func overwriteStatus(group *v1alpha1.SQLServerAvailabilityGroup, report agops.Report) {
	status := &group.Status

	status.PrimaryReplica = ""
	overwriteAuthority(status, report.Authority)

	if status.Memory == nil {
		status.Memory = &v1alpha1.MemoryStatus{}
	}

	status.Memory.Certificates = kubestore.CertificateStatuses(report.Memory.Certificates)
	status.ReplicaStatuses = nil
	for _, replica := range report.Snapshot.Replicas {
		// Once the Lease exists, only its holder counts as the primary.
		if replica.Local.Role == ag.RolePrimary &&
			(replica.Name == report.Authority.Holder.Replica || !report.Authority.Exists) {
			status.PrimaryReplica = replica.Name
		}

		status.ReplicaStatuses = append(status.ReplicaStatuses, observedReplicaStatus(replica, report))
	}

	if primary := report.Snapshot.Find(status.PrimaryReplica); primary != nil {
		status.OutsideDatabases = nil
		for _, name := range report.Policy.DatabasesBlockingSwitchover(primary) {
			status.OutsideDatabases = append(status.OutsideDatabases, v1alpha1.OutsideDatabase{
				Name:             name,
				Reason:           v1alpha1.ReasonOnPrimaryOnly,
				Replicas:         []string{primary.Name},
				BlocksSwitchover: true,
			})
		}
	}
}

// overwriteAuthority copies the Lease's holder and operation into the status.
func overwriteAuthority(status *v1alpha1.SQLServerAvailabilityGroupStatus, record ag.Authority) {
	status.TargetPrimary = ""
	if status.Authority == nil {
		status.Authority = &v1alpha1.AuthorityStatus{}
	}

	status.Authority.Holder = record.Holder.Replica
	status.Authority.Operation = nil
	if op := record.Operation; op != nil {
		status.TargetPrimary = op.Target
		status.Authority.Operation = &v1alpha1.OperationStatus{
			ID:     op.ID,
			Kind:   string(op.Kind),
			Phase:  string(op.Phase),
			From:   op.From,
			Target: op.Target,
		}
	}
}

// observedReplicaStatus converts what the engine has observed of a replica to its entry in the group's status,
// including the verdict on whether it can be promoted.
func observedReplicaStatus(replica ag.Replica, report agops.Report) v1alpha1.ReplicaStatus {
	replicaStatus := v1alpha1.ReplicaStatus{
		Name:           replica.Name,
		Role:           string(replica.Local.Role),
		SequenceNumber: replica.Local.Sequence,
		Fenced:         replica.Fenced,
		Reachable:      replica.Local.Responded(),

		DamagedDatabases: replica.DatabasesWithDamagedPages(),
	}
	if replica.Mode == ag.ModeSynchronous {
		replicaStatus.AvailabilityMode = v1alpha1.SynchronousCommit
	}

	for _, readiness := range report.Decision.Readiness {
		if readiness.Replica == replica.Name {
			replicaStatus.FailoverReady = readiness.CanBePromoted
			kubestore.SetFailoverRefusal(&replicaStatus, readiness)
		}
	}

	return replicaStatus
}
