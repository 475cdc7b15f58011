package status

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// maxBootstrapAttempts is the number of failed attempts of one bootstrap step after which the bootstrap
// counts as failed.
const maxBootstrapAttempts = 3

// GroupFacts holds all inputs of a group's status.
type GroupFacts struct {
	// Databases holds the group's SQLServerDatabase objects. The caller reads them only if HasDatabasesOutside is true.
	Databases []v1alpha1.SQLServerDatabase

	Group *v1alpha1.SQLServerAvailabilityGroup
	Scope *scope.Scope
	// Report is the engine's report of this pass, or nil if the engine did not run or failed.
	Report *agops.Report
	Now    time.Time
	// Err joins all errors of this pass.
	Err error
	// PhasesHaveNotRun is true until this process has run the phases for the group once. Until then, Scope has no
	// findings of the phases.
	PhasesHaveNotRun bool
	// MissingRoute is set while a primary is up but the write Service is not known to route to it.
	MissingRoute *CutOff
	// Unreported is what earlier passes have found without writing a status.
	Unreported UnreportedOutage
	Backups    scope.BackupReport
}

// Initialized reports whether the availability group has been created in SQL Server.
func (f GroupFacts) Initialized() bool {
	if f.Report != nil && f.Report.Memory.Initialized {
		return true
	}

	return f.Group.Status.InitializationComplete
}

// Holder returns the replica that holds the grant to be primary, or "" if there is none or no Report.
func (f GroupFacts) Holder() string {
	if f.Report == nil {
		return ""
	}

	return f.Report.Pass().Holder()
}

// Operation returns the operation in progress, such as a failover, or nil.
func (f GroupFacts) Operation() *ag.Operation {
	if f.Report == nil {
		return nil
	}

	return f.Report.Authority.Operation
}

// roleText returns a replica's role as messages show it.
func roleText(role ag.Role) string {
	if role == ag.RoleUnknown {
		return "unknown"
	}

	return string(role)
}

// SafeTargets returns the number of replicas that can be promoted now without data loss.
func (f GroupFacts) SafeTargets() int {
	count := 0
	if f.Report != nil {
		for _, readiness := range f.Report.Decision.Readiness {
			if readiness.CanBePromoted {
				count++
			}
		}
	}

	return count
}

// failedBootstrapStep returns the step of the group's creation that has failed maxBootstrapAttempts times or more. It
// returns nil if there is none, or if the group already exists.
func (f GroupFacts) failedBootstrapStep() *ag.SetupStep {
	if f.Report == nil || f.Initialized() {
		return nil
	}

	for i, step := range f.Report.Memory.Setup {
		if step.Attempts >= maxBootstrapAttempts && step.LastError != "" {
			return &f.Report.Memory.Setup[i]
		}
	}

	return nil
}

// IsOutdated reports whether the Lease record changed while the engine observed the servers. The facts are then
// inconsistent, and the caller must not write the status.
func (f GroupFacts) IsOutdated() bool {
	return f.Report != nil && f.Report.IsOutdated()
}

// WhyUnhealthy returns why the group is not healthy enough for planned work, or "" if it is. It requires a Report.
// A group that can never fail over automatically only needs a target for a switchover. So does one whose primary has an
// old token: that primary cannot record in the Lease that commits wait for a secondary again, however long it runs.
func (f GroupFacts) WhyUnhealthy() string {
	health := judgeHealthy(f)

	isFailoverUnproven := slices.ContainsFunc(f.Report.Setup.Blocks, func(block ag.Block) bool {
		return block.Reason == ag.ReasonFailoverUnproven
	})
	primaryHasOldToken := slices.Contains(f.Scope.OldTokens, f.Holder())
	lacksOnlyFailover := health.reason == v1alpha1.ReasonNoSafeCandidate && f.Report.Decision.Successor != ""

	if health.reason == v1alpha1.ReasonAllGood || (lacksOnlyFailover && (isFailoverUnproven || primaryHasOldToken)) {
		return ""
	}

	return health.message
}

// HasRejoined reports whether the replica in a new pod has joined the group again and has caught up. A fenced replica
// counts as rejoined, because it never will. The result is false during an operation, such as a failover.
func (f GroupFacts) HasRejoined(pod *corev1.Pod) bool {
	if f.Report == nil || f.Operation() != nil {
		return false
	}

	replica := f.Report.Snapshot.Find(pod.Name)
	if replica == nil {
		return false
	}

	if replica.Pod.Exists && replica.Pod.UID != string(pod.UID) {
		return false // the engine has observed another pod of this replica
	}

	caughtUp, _ := isReplicaCaughtUp(f, replica)

	return caughtUp || replica.Fenced
}
