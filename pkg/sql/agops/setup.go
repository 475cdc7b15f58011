package agops

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Setup makes the group, brings its members in and its databases up. Every step is
// planned from what is observed and recorded, never from what was done before: it
// continues after a crash at any point, and it adopts a group that is there. It never
// drops a group.
type Setup struct {
	Servers Servers
	// Kept lends the sessions that the observer keeps open, for statements that leave no state in a session.
	// If it is nil, Servers is used.
	Kept Servers
	// Tasks has instance managers do what only a member of sysadmin may do. If it is nil, Servers is used.
	Tasks Tasks
	// Objects lists the SQLServerDatabase objects, which take precedence over spec.databases. It may be nil.
	Objects DatabaseObjects
	Clock   clock.Clock
	// Random provides the bytes of throwaway passwords. Outside tests, it reads crypto/rand.
	Random func([]byte) error
	// Omit turns safety rules off. It is empty except in tests that prove that a rule is needed.
	Omit ag.Omit
}

// SetupReport says what is missing.
type SetupReport struct {
	// Done is true if the group is created, every replica of the spec is a member, and every
	// database is in the group and on every data replica.
	Done bool
	// Step is the step that this pass tried, or "". Err is its error.
	Step string
	Err  *ag.Error
	// Waiting says what is waited for, one sentence each.
	Waiting []string
	// Blocks are what only a person can solve.
	Blocks []ag.Block
	// Joined are the replicas that are members, and Seeding are those that are still being seeded.
	Joined  []string
	Seeding []string
}

// stepKind is what a step does.
type stepKind string

const (
	stepEndpoints       stepKind = "make endpoints"
	stepGrant           stepKind = "grant the lease to"
	stepCreate          stepKind = "create group on"
	stepConfirm         stepKind = "confirm the group on"
	stepAdopt           stepKind = "adopt the group on"
	stepAddReplica      stepKind = "add replica"
	stepJoin            stepKind = "join"
	stepRedial          stepKind = "restart the endpoint of"
	stepMode            stepKind = "change availability mode of"
	stepLeaveRule       stepKind = "take out of the commit rule"
	stepReadable        stepKind = "change readability of"
	stepAddDatabase     stepKind = "add database"
	stepCreateDatabase  stepKind = "create database"
	stepResolveConflict stepKind = "make way for"
	stepSeed            stepKind = "seed again to"
	stepCommitRule      stepKind = "set commit rule on"
	stepInitialized     stepKind = "recognise the group on"
)

// SetupStep is one step.
type SetupStep struct {
	kind     stepKind
	replica  string
	database string
	// nextRecord is the record that the step writes to the Lease. It is nil for steps that send statements.
	nextRecord *ag.Authority
	// requiredSecondaries is the value that stepCommitRule sets.
	requiredSecondaries int32
	mode                ag.Mode
}

// String is one line; it is also the step's name in the memory.
func (s SetupStep) String() string {
	parts := []string{string(s.kind)}
	if s.database != "" {
		parts = append(parts, s.database)
	}

	if s.replica != "" && s.kind != stepAddDatabase && s.kind != stepCreateDatabase {
		parts = append(parts, s.replica)
	}

	return strings.Join(parts, " ")
}

// countsAttempts tells whether attempts are counted: those of steps that speak SQL.
func (s SetupStep) countsAttempts() bool {
	switch s.kind {
	case stepGrant, stepConfirm, stepAdopt, stepInitialized, stepLeaveRule:
		return false
	case stepEndpoints, stepCreate, stepAddReplica, stepJoin, stepRedial, stepMode, stepReadable, stepAddDatabase,
		stepCreateDatabase, stepResolveConflict, stepSeed, stepCommitRule:
	case stepRemove, stepDropGroup, stepRelease, stepForget, stepRecreateEndpoint:
	}

	return true
}

// SetupPlan is what to do next.
type SetupPlan struct {
	Report SetupReport
	// Memory already counts the attempt at Step.
	Memory ag.Memory
	Step   *SetupStep
}

// draftPlan collects steps in the order in which they are wanted.
type draftPlan struct {
	report SetupReport
	steps  []SetupStep
	omit   ag.Omit
	// listed are the entries of awaitsDatabaseObject.
	listed []ag.SetupStep
	// certificates are those of the memory.
	certificates ag.Certificates
}

// awaitsCertificate reports whether a replica must get a certificate before it gets copies, and says so once.
func (d *draftPlan) awaitsCertificate(replica *ag.Replica) bool {
	b := ag.Block{Reason: ag.ReasonCertificateMissing, Replica: replica.Name, Message: d.certificates.Awaited(replica)}
	if b.Message != "" && !slices.Contains(d.report.Blocks, b) {
		d.report.Blocks = append(d.report.Blocks, b)
	}

	return b.Message != ""
}

func (d *draftPlan) addWait(format string, args ...any) {
	d.report.Waiting = append(d.report.Waiting, fmt.Sprintf(format, args...))
}

func (d *draftPlan) addBlock(reason, replica, format string, args ...any) {
	d.report.Blocks = append(d.report.Blocks, ag.Block{
		Reason:  reason,
		Replica: replica,
		Message: fmt.Sprintf(format, args...),
	})
}

// Plan chooses the next step. It is pure. Once there is a group, that is the one whose last try is the
// longest ago, so that none that cannot succeed yet holds up the others. Seedings to the stalled replicas do not go on.
func (s *Setup) Plan(
	policy ag.Policy,
	memory ag.Memory,
	snapshot ag.Snapshot,
	authority ag.Authority,
	stalled []string,
	now time.Time,
) SetupPlan {
	d := &draftPlan{omit: s.Omit, certificates: memory.Certificates}
	switch {
	case policy.Paused:
		d.addWait("the group is paused")
	case !memory.Initialized:
		planGroup(d, policy, memory, snapshot, authority, now)
	default:
		planDroppedEndpoints(d, snapshot)
		planMembers(d, policy, memory, snapshot, authority, stalled, now)
	}

	plan := SetupPlan{Report: d.report, Memory: memory}
	plan.Report.Done = memory.Initialized &&
		!policy.Paused &&
		len(d.steps) == 0 &&
		len(d.report.Waiting) == 0 &&
		len(d.report.Blocks) == 0

	plan.Memory.Setup = append(pruneAttempts(memory.Setup, d.steps, now), d.listed...)
	var tried time.Time
	for i := range d.steps {
		step := d.steps[i]
		if ok, why := mayTry(plan.Memory.Setup, step, now, memory.Initialized); !ok {
			if why.Reason != "" {
				plan.Report.Blocks = append(plan.Report.Blocks, why)
			} else {
				plan.Report.Waiting = append(plan.Report.Waiting, why.Message)
			}

			if !memory.Initialized {
				break // the making of the group is one sequence
			}

			continue
		}

		if at := lastTried(plan.Memory.Setup, step); plan.Step == nil || at.Before(tried) {
			plan.Step = &step
			tried = at
		}

		if !memory.Initialized {
			break
		}
	}

	if plan.Step != nil {
		plan.Report.Step = plan.Step.String()
		if plan.Step.countsAttempts() {
			plan.Memory.Setup = countAttempt(plan.Memory.Setup, *plan.Step, now)
		}
	}

	return plan
}

// Reasons, as api/v1alpha1 spells them.
const (
	reasonBootstrapUsedUp = "BootstrapAttemptsUsedUp"
	reasonAttemptsUsedUp  = "AttemptsUsedUp"
	reasonNameMismatch    = "ServerNameMismatch"
	reasonLoginFailed     = "LoginFailed"
	reasonNotStarted      = "ServerDoesNotStart"
	reasonNoPrimary       = "NoPrimary"
	reasonNotInitialized  = "NotInitialized"
)

// SetupResult is what a step has achieved.
type SetupResult struct {
	Events      []ag.Event
	Authority   *ag.Authority
	Initialized bool
	Change      *ag.RoleChange
	// Backup is the path of a backup that the step left on the data volume, or "".
	Backup string
}

// Run carries out one step.
func (s *Setup) Run(ctx context.Context, store Store, report *Report, step SetupStep) (SetupResult, error) {
	switch step.kind {
	case stepGrant, stepAdopt, stepConfirm, stepInitialized, stepLeaveRule:
		return s.runRecordStep(ctx, store, report, step)
	case stepEndpoints:
		return SetupResult{}, s.makeEndpoints(ctx, report)
	case stepRecreateEndpoint:
		return s.recreateEndpoint(ctx, report, step)
	case stepCreate:
		return s.createGroup(ctx, report, step)
	case stepAddReplica, stepMode:
		return s.changeMember(ctx, store, report, step)
	case stepReadable:
		return SetupResult{}, s.setReadable(ctx, report, step)
	case stepJoin:
		return s.joinReplica(ctx, store, report, step)
	case stepRedial:
		return SetupResult{}, s.restartPrimaryEndpoint(ctx, report, step)
	case stepAddDatabase:
		return s.addDatabase(ctx, report, step)
	case stepCreateDatabase:
		return s.createDatabase(ctx, report, step)
	case stepResolveConflict:
		return SetupResult{}, s.resolveNameConflict(ctx, report, step)
	case stepSeed:
		return SetupResult{}, s.restartSeeding(ctx, report, step)
	case stepRemove:
		return SetupResult{}, s.removeReplica(ctx, report, step)
	case stepDropGroup:
		return SetupResult{}, s.dropGroup(ctx, report, step)
	case stepForget:
		return forgetReplica(report, step), nil
	case stepRelease:
		return s.dropTrustInReplica(ctx, report, step)
	case stepCommitRule:
		return SetupResult{}, s.setCommitRule(ctx, report, step)
	}

	return SetupResult{}, &ag.Error{Kind: ag.ErrUnknown, Message: "no procedure for " + step.String()}
}
