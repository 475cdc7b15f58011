//go:build linux

package simulation

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// plan is all that a seed decides beforehand. What it decides later follows from the plan and the seed.
type plan struct {
	class    string // empty for a schedule that a test has written
	seed     uint64
	topology topology
	readings engine.Readings
	timings  engine.Timings
	observed engine.Observed
	// startTime is how long a server takes to start. With 0, each start takes up to four seconds.
	startTime time.Duration
	// colocatesController puts the first controller on the machine of the first replica.
	colocatesController bool
	// shortensTimeouts makes passes wait only briefly for a silent replica, as in the product. Without it, each pass of
	// an outage takes two seconds.
	shortensTimeouts bool
	// boundsAPIRequests gives the controllers' requests the product's deadlines. Without it, a request that an outage
	// of the API server has swallowed blocks its pass until the connection is found dead.
	boundsAPIRequests        bool
	failsafeHoldOffSeconds   int32
	failoverThresholdSeconds int32
	faults                   []fault
	// keptFaults has the indexes of the faults in the seed's whole schedule, if the plan was shortened.
	keptFaults []int
	// omittedRules are switched off in the product.
	omittedRules []string
	// checksEachStep turns on the checks of single statements and labels in step_checks.go.
	checksEachStep bool
	// lossNeedsForcedOperation accepts a loss only while the Lease records a forced operation. It is for schedules in
	// which only the product promotes.
	lossNeedsForcedOperation bool
	// managers080 has the indexes of the replicas whose instance managers are of release 0.8.0.
	managers080 []int
	// majorVersion is that of SQL Server. 0 means 16.
	majorVersion int
	settings     userSettings
	// backOff is nil unless the kubelets back off as real ones do. See crashes.go.
	backOff *backOffPlan
	// readsKeys makes the instance managers read certificates and master keys.
	readsKeys bool
	// backups is nil for a group without a backup policy.
	backups *backupPlan
	// size is nil where servers do everything at once.
	size *workloadSize
	// slowJoins is true if each join waits 30 s in vain for the logins, so that the first faults meet the setup.
	slowJoins bool
	// idleInterval is the longest time for which the group is idle. With 0 the controllers have no watches, and only
	// make a pass every 2 s.
	idleInterval time.Duration
	// firstStartDelay is how much longer a server takes to start on a blank volume.
	firstStartDelay time.Duration
	// maxWritePause is the longest time without an acknowledged commit that the faults may cause (I5). 0 means no
	// limit.
	maxWritePause time.Duration
	// toleratesKnownLimits counts the losses of limits.go separately, and not as violations.
	toleratesKnownLimits bool
	// strictHealing demands that the group heals completely, and ends the run when it has. See healing.go.
	strictHealing bool
	// needsWholeGroup is true if a group is healthy only when every living replica follows the primary.
	needsWholeGroup bool
	// spoilDiagnosis changes what status is printed from, and spoilScreen its text. Only tests of the checker set them.
	spoilDiagnosis func(*diagnosis.Diagnosis)
	spoilScreen    func(string) string
	// wholeManagers is true if the instance managers also create logins and survey their servers, as in a pod.
	wholeManagers bool
	// replaceBatch, if set, returns what a server gets in place of a batch. It runs with mu held.
	replaceBatch func(batch string) string
	// connectManager, if set, can change the ports of each instance manager. It runs with mu held.
	connectManager func(*manager, *instance.Ports)
	// script, if set, takes the place of the faults and of the checks at the end. It runs with mu held.
	script func(*cluster)
	// faultsEnd is when all faults end, and earliestEnd when a healthy run can end. By deadline, the group must accept
	// writes (I3).
	faultsEnd, earliestEnd, deadline time.Duration
}

// fault is one disturbance. Without a trigger it is injected at the time at. With one, it waits from then on for the
// nth event whose name begins with the trigger, and is injected delay later.
type fault struct {
	at time.Duration
	// kind selects a case in one of injector.faultHandlers.
	kind string
	// target selects a replica at the moment of the fault. See injector.findNode.
	target string
	// argument depends on the kind. It is often a second replica.
	argument string
	// length is how long the fault lasts, with these exceptions: it is the size of the jump for clock-jump, the time of
	// each write for slow-disk, the time of the upgrade scripts for upgrade, and how long the laptop sleeps for direct.
	length  time.Duration
	trigger string
	// nth is also the number of days for days-pass, and the index of the database for the faults of backups.
	nth   int
	delay time.Duration
}

// String returns one line of a schedule.
func (f fault) String() string {
	s := fmt.Sprintf("%6.1fs %s", f.at.Seconds(), f.kind)
	if f.target != "" {
		s += " " + f.target
	}

	if f.argument != "" {
		s += " " + f.argument
	}

	if f.length > 0 {
		s += fmt.Sprintf(" for %s", f.length.Round(10*time.Millisecond))
	}

	if f.trigger != "" {
		s += fmt.Sprintf(", %s after %q no. %d", f.delay.Round(time.Microsecond), f.trigger, f.nth)
	}

	return s
}

const (
	// faultsBeginAt leaves the group time for its setup.
	faultsBeginAt      = 60 * time.Second
	defaultFaultsEnd   = 450 * time.Second
	defaultEarliestEnd = 600 * time.Second
	defaultDeadline    = defaultFaultsEnd + 300*time.Second
)

// name returns the class and the seed, which identify the schedule.
func (p plan) name() string { return strings.TrimSpace(fmt.Sprintf("%s seed %d", p.class, p.seed)) }

// applyToResource writes the plan's settings into the custom resource.
func (p plan) applyToResource(group *v1alpha1.SQLServerAvailabilityGroup) {
	group.Spec.AutomaticFailover.FailsafeHoldOffSeconds = p.failsafeHoldOffSeconds
	group.Spec.AutomaticFailover.FailoverThresholdSeconds = p.failoverThresholdSeconds
	p.settings.applyToResource(group)

	if p.size != nil && p.size.allowsLongSwitchover {
		group.Spec.MaxSwitchoverDelaySeconds = 600
	}
}

func (p *plan) addFaults(faults ...fault) { p.faults = append(p.faults, faults...) }
