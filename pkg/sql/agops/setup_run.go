package agops

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/rotation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	// createTimeout limits CREATE and JOIN, which were seen to take far less time (FG 4.6).
	createTimeout = 30 * time.Second
	// databaseTimeout covers CREATE DATABASE and the first backup of an empty one.
	databaseTimeout = 60 * time.Second
	// creationDeadline is the deadline of the operation that creates the group. Any later controller continues it.
	creationDeadline = 10 * time.Minute
)

// Reasons of events, as api/v1alpha1 spells them.
const (
	eventCreated  = "AvailabilityGroupCreated"
	eventJoined   = "ReplicaJoined"
	eventDatabase = "DatabaseAdded"
	eventGranted  = "LeaseGranted"
)

func normalEvent(reason, format string, args ...any) []ag.Event {
	return []ag.Event{{Type: "Normal", Reason: reason, Message: fmt.Sprintf(format, args...)}}
}

func asSetupError(err error) *ag.Error {
	if err == nil {
		return nil
	}

	e := mssql.AsError(err)
	if e.Kind == ag.ErrUnknown {
		return asSwapError(err)
	}

	return e
}

// runRecordStep is a step that only changes the record.
func (s *Setup) runRecordStep(ctx context.Context, store Store, report *Report, step SetupStep) (SetupResult, error) {
	result := SetupResult{}
	if step.nextRecord != nil {
		next := step.nextRecord.Clone()
		if op := next.Operation; op != nil && op.StartedAt.IsZero() {
			op.StartedAt = s.Clock.Now().UTC()
			op.Deadline = op.StartedAt.Add(creationDeadline)
		}

		made, err := swapRecord(ctx, store, report, report.Authority, ag.Swap{Next: next, Why: step.String()})
		if err != nil {
			return result, err
		}

		result.Authority = &made
	}

	switch step.kind {
	case stepGrant:
		result.Events = normalEvent(eventGranted, "%s is granted the lease to make group %s",
			step.replica, report.Policy.Group)
	case stepConfirm:
		result.Initialized = true
		result.Change = &ag.RoleChange{
			Kind:   ag.ChangeBootstrap,
			To:     step.replica,
			Cause:  "the group was made",
			Epoch:  step.nextRecord.Epoch,
			Result: ag.ChangeDone,
		}
		result.Events = normalEvent(eventCreated, "group %s is made, %s is PRIMARY", report.Policy.Group, step.replica)
	case stepAdopt:
		result.Initialized = true
		result.Change = &ag.RoleChange{
			Kind:   ag.ChangeBootstrap,
			To:     step.replica,
			Cause:  "the group was there and is adopted",
			Epoch:  step.nextRecord.Epoch,
			Result: ag.ChangeDone,
		}
		result.Events = normalEvent(eventCreated, "group %s was there and is adopted, %s is PRIMARY",
			report.Policy.Group, step.replica)
	case stepInitialized:
		result.Initialized = true
		if len(report.Memory.History) == 0 {
			result.Change = &ag.RoleChange{
				Kind:   ag.ChangeBootstrap,
				To:     step.replica,
				Cause:  "the group is there",
				Epoch:  report.Authority.Epoch,
				Result: ag.ChangeDone,
			}
		}
	default:
	}

	return result, nil
}

// withSession opens a session with one server of the snapshot.
func (s *Setup) withSession(
	ctx context.Context,
	report *Report,
	replica string,
	timeout time.Duration,
	do func(context.Context, mssql.Conn) error,
) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	seen := report.Snapshot.Find(replica)
	if seen == nil || seen.Pod.IP == "" {
		return &ag.Error{Kind: ag.ErrUnreachable, Message: replica + " has no pod with an address: nothing was sent"}
	}

	c, err := s.Servers.Connect(ctx, report.Key, replica, seen.Pod)
	if err != nil {
		return markNeverSent(err)
	}

	defer func() { _ = c.Close() }()

	return do(ctx, c)
}

// primaryName is the server that says PRIMARY; the plan has made sure that there is one.
func (s *Setup) primaryName(report *Report) string {
	if p := report.Snapshot.Primaries(); len(p) == 1 {
		return p[0]
	}

	return ""
}

func (s *Setup) execOnPrimary(ctx context.Context, report *Report, batch string) error {
	return s.withSession(ctx, report, s.primaryName(report), statementTimeout,
		func(ctx context.Context, conn mssql.Conn) error {
			return conn.Exec(ctx, batch)
		})
}

func (s *Setup) createGroup(ctx context.Context, report *Report, step SetupStep) (SetupResult, error) {
	if err := s.exchangeTrust(ctx, report); err != nil {
		return SetupResult{}, err
	}

	return SetupResult{}, s.makeMember(ctx, report, step, true)
}

const (
	// taskPollInterval is the pause between two polls of a task, and taskTimeout is how long one pass
	// polls. The next pass continues.
	taskPollInterval = 500 * time.Millisecond
	taskTimeout      = 10 * time.Second
	// longTaskTimeout is how long a pass polls a task that may take hours: adding a database, or a join that was
	// requested before. It is short, because only passes detect failures.
	longTaskTimeout = time.Second
	// leaveTimeout covers one round of the primary's loop that maintains the commit rule, and its ALTER.
	leaveTimeout = 5 * time.Second
)

// makeMember lets the instance manager make its server a member, as sysadmin; one that is
// older than tasks leaves it to the operator's own login, as release 0.1.0 did.
func (s *Setup) makeMember(ctx context.Context, report *Report, step SetupStep, create bool) error {
	own := replicaSpec(report.Policy, step.replica)

	seen := report.Snapshot.Find(step.replica)
	t := ag.MemberTask{
		Group:        report.Policy.Group,
		External:     report.Policy.External,
		Create:       create,
		LeaseSeconds: int64(report.Policy.LeaseFor(seen) / time.Second),
		Replica: ag.ConfiguredReplica{
			Server:     step.replica,
			Mode:       own.Mode,
			URL:        own.URL,
			Readable:   own.Readable,
			IntentOnly: own.IntentOnly,
		},
		Contained: report.Policy.Contained,
	}
	if s.Tasks == nil || seen == nil || seen.Manager.Level < ag.LevelTasks {
		return s.withSession(ctx, report, step.replica, createTimeout,
			func(ctx context.Context, conn mssql.Conn) error {
				return MakeMember(ctx, conn, s.Clock, t, report.Policy.Timing.Q, "", func(string) {})
			})
	}

	if primary := report.Snapshot.Find(s.primaryName(report)); primary != nil && !create {
		t.NoSeeding = databaseWithStoppedSeeding(report.Snapshot, primary, seen) != ""
		if seen.Remote == nil || !seen.Remote.Seeding {
			t.FromStore = databasesFromStore(report.Policy, report.Snapshot, primary, seen)
		}
	}

	patience := taskTimeout
	if isUnfinished(report.Memory.Setup, step) {
		patience = longTaskTimeout
	}

	_, err := s.awaitTask(ctx, report, seen, patience, ag.Task{
		ID:     taskID(report, step),
		Kind:   ag.TaskMember,
		AGUID:  report.Policy.UID,
		Epoch:  report.Authority.Epoch,
		Member: &t,
	})

	return err
}

func taskID(report *Report, step SetupStep) string {
	return fmt.Sprintf("%s/%d", step, report.Authority.Epoch)
}

// awaitTask asks for a task until it has ended, or until the pass has waited long enough: what is
// still under way then is no attempt that has failed. When the manager does not answer any more, the
// answer is its last one.
func (s *Setup) awaitTask(
	ctx context.Context,
	report *Report,
	replica *ag.Replica,
	patience time.Duration,
	task ag.Task,
) (ag.TaskAnswer, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()

	for last := (ag.TaskAnswer{}); ; {
		answer, err := s.Tasks.Task(ctx, report.Key, replica.Name, replica.Pod, task)
		switch {
		case err != nil:
			return last, &ag.Error{Kind: ag.ErrUnreachable, Message: err.Error()}
		case answer.State == ag.TaskDone:
			return answer, nil
		case answer.State != ag.TaskRunning && answer.Error != nil:
			return answer, answer.Error
		case answer.State != ag.TaskRunning:
			return answer, &ag.Error{
				Kind: ag.ErrUnknown,
				Message: fmt.Sprintf("the instance manager of %s answered %q and no reason",
					replica.Name, answer.State),
			}
		case !sleepWithinDeadline(ctx, s.Clock, taskPollInterval):
			text := answer.Step
			if answer.Percent > 0 {
				text = fmt.Sprintf("%s (%d %%)", text, answer.Percent)
			}

			return answer, &ag.Error{Kind: ag.ErrUnreachable, Message: text}
		}

		last = answer
	}
}

func replicaSpec(policy ag.Policy, name string) tsql.Replica {
	for _, r := range policy.Replicas {
		if r.Name == name {
			return tsql.Replica{
				Server:     r.Name,
				URL:        r.URL,
				Mode:       r.Mode,
				Readable:   r.Readable,
				IntentOnly: policy.IntentOnly,
			}
		}
	}

	return tsql.Replica{Server: name}
}

// changeMember adds a replica to the primary's configuration or changes its mode. A
// synchronous one enters the record first (R16), by a swap of this very step (R18).
func (s *Setup) changeMember(ctx context.Context, store Store, report *Report, step SetupStep) (SetupResult, error) {
	if err := s.exchangeTrust(ctx, report); err != nil {
		return SetupResult{}, err
	}

	result := SetupResult{}
	if step.mode == ag.ModeSynchronous && !s.Omit.Has("R16") {
		made, err := s.recordRuleMember(ctx, store, report, step, false)
		if err != nil {
			return result, err
		}

		result.Authority = &made
	}

	if step.kind == stepMode && step.mode == ag.ModeAsynchronous {
		if err := s.releaseFromCommitRule(ctx, report, step); err != nil {
			return result, err
		}
	}

	return result, s.withSession(ctx, report, s.primaryName(report), statementTimeout,
		func(ctx context.Context, conn mssql.Conn) error {
			now, err := serverTime(ctx, conn)
			if err != nil {
				return err
			}

			// Late, the keeper of the rule may have taken the member for one that has left.
			guard := tsql.Guard{
				Group: report.Policy.Group,
				Until: now.Add(report.Policy.Timing.Q),
				Roles: []ag.Role{ag.RolePrimary},
			}
			if step.kind == stepAddReplica {
				added := replicaSpec(report.Policy, step.replica)
				added.Mode = step.mode

				return mssql.ExecGuarded(ctx, conn, tsql.AddReplica(guard, report.Policy.External, added))
			}

			return mssql.ExecGuarded(ctx, conn, tsql.ModifyReplicaMode(guard, step.replica, step.mode))
		})
}

// releaseFromCommitRule has the keeper of the primary go on without a replica first: SQL Server refuses to have fewer
// synchronous replicas than commits need, or closes the databases. A manager of 0.1.0 cannot be asked.
func (s *Setup) releaseFromCommitRule(ctx context.Context, report *Report, step SetupStep) error {
	primary := report.Snapshot.Find(s.primaryName(report))
	if s.Tasks == nil ||
		!report.Policy.External ||
		primary == nil ||
		primary.Manager.Level < ag.LevelTasks ||
		s.Omit.Has("step-aside") {
		return nil
	}

	_, err := s.awaitTask(ctx, report, primary, leaveTimeout, ag.Task{
		ID:    taskID(report, step),
		Kind:  ag.TaskStepAside,
		AGUID: report.Policy.UID,
		Epoch: report.Authority.Epoch,
		Aside: &ag.AsideTask{Replica: step.replica, Leaves: true},
	})

	return err
}

// recordRuleMember records a member with its present volume. stale keeps it from being elected
// until a primary has seen it SYNCHRONIZED.
func (s *Setup) recordRuleMember(
	ctx context.Context,
	store Store,
	report *Report,
	step SetupStep,
	stale bool,
) (ag.Authority, error) {
	next := report.Authority.Clone()

	next.Rule.Number++
	m := ruleMemberOf(report.Snapshot, step.replica)
	if i := slices.IndexFunc(next.Rule.Set, func(x ag.Member) bool { return x.Replica == m.Replica }); i >= 0 {
		next.Rule.Set[i] = m
	} else {
		next.Rule.Set = append(next.Rule.Set, m)
	}

	if stale && !slices.Contains(next.Stale, step.replica) {
		next.Stale = append(next.Stale, step.replica)
	}

	made, err := swapRecord(ctx, store, report, report.Authority, ag.Swap{Next: next, Why: step.String()})
	if err == nil {
		report.Authority = made
	}

	return made, err
}

// joinReplica adds a server to the group. A server with another data volume than the recorded
// one has lost its copies, and is recorded again as stale.
func (s *Setup) joinReplica(ctx context.Context, store Store, report *Report, step SetupStep) (SetupResult, error) {
	if err := s.exchangeTrust(ctx, report); err != nil {
		return SetupResult{}, err
	}

	result := SetupResult{}
	if step.mode == ag.ModeSynchronous {
		now := ruleMemberOf(report.Snapshot, step.replica)
		recorded := slices.ContainsFunc(report.Authority.Rule.Set, func(m ag.Member) bool { return m == now })
		if !recorded {
			made, err := s.recordRuleMember(ctx, store, report, step, report.Authority.Rule.Has(step.replica))
			if err != nil {
				return result, err
			}

			result.Authority = &made
		}
	}

	err := s.makeMember(ctx, report, step, false)
	if err == nil {
		result.Events = normalEvent(eventJoined, "%s has joined group %s", step.replica, report.Policy.Group)
	}

	return result, err
}

func (s *Setup) setReadable(ctx context.Context, report *Report, step SetupStep) error {
	return s.execOnPrimary(ctx, report,
		tsql.ModifyReplicaReadable(report.Policy.Group, replicaSpec(report.Policy, step.replica)))
}

func (s *Setup) setCommitRule(ctx context.Context, report *Report, step SetupStep) error {
	return s.execOnPrimary(ctx, report,
		tsql.SetCommitRule(tsql.Guard{
			Group: report.Policy.Group,
			Roles: []ag.Role{ag.RolePrimary},
		}, step.requiredSecondaries))
}

// certificatePrefix of the servers' own endpoint certificates, and of the logins
// that their peers make from them.
const certificatePrefix = rotation.Prefix

// certificateName is new at each making: a server that lost its volume makes another
// one, and its peers trust it beside the old one.
func certificateName(server string, now time.Time) string {
	return rotation.Name(server, now)
}

// ownCertificate finds a certificate with a private key that a crash left without an endpoint.
func ownCertificate(f trustFacts, server string) string {
	for _, c := range f.certificates {
		if c.hasPrivateKey &&
			strings.HasPrefix(strings.ToLower(c.name), strings.ToLower(certificatePrefix+server+"_")) {
			return c.name
		}
	}

	return ""
}
