package agops

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// planDatabases brings the declared databases into the group, and the copies of all that are in it to
// the others. Names are those that the server uses: see spell.
func planDatabases(
	draft *draftPlan,
	policy ag.Policy,
	memory ag.Memory,
	snapshot ag.Snapshot,
	primary *ag.Replica,
	stalled []string,
	now time.Time,
) {
	names := slices.Clone(policy.Databases)
	for _, x := range objectsync.Undeclared(policy, primary) {
		if objectsync.JoinsUndeclared(policy, x) && !slices.Contains(primary.Manager.Removed, x.Name) {
			names = append(names, x.Name)
		}
	}

	for _, name := range primary.Manager.Recovered {
		if userDatabaseIndex(primary, name) >= 0 &&
			!slices.Contains(names, name) &&
			!objectsync.HasObject(policy, name) {
			names = append(names, name)
		}
	}

	for _, x := range primary.Local.Databases {
		if !slices.Contains(names, x.Name) {
			names = append(names, x.Name)
		}
	}

	for _, name := range names {
		join := SetupStep{kind: stepAddDatabase, replica: primary.Name, database: name}
		grouped := slices.ContainsFunc(primary.Local.Databases, func(x ag.Database) bool { return x.Name == name })

		removed := !grouped && slices.Contains(primary.Manager.Removed, name) // by a person: the task says so
		ways := 0
		for i := range snapshot.Replicas {
			replica := &snapshot.Replicas[i]
			way := SetupStep{kind: stepResolveConflict, replica: replica.Name, database: name}
			if replica.Name != primary.Name &&
				!removed &&
				isIdleSecondary(replica) &&
				!(grouped && awaitsMaster(policy, replica, name)) &&
				(hasConflictingDatabase(replica, name, grouped) || isTaskInProgress(memory, way)) {
				draft.steps = append(draft.steps, way)
				ways++
			}
		}

		switch {
		case !grouped && ways == 0 && awaitsFirstSecondary(draft, snapshot): // no replica could get a copy
			if userDatabaseIndex(primary, name) < 0 && timeAsPrimary(memory, now) >= firstJoinTimeout {
				draft.steps = append(draft.steps, SetupStep{
					kind:     stepCreateDatabase,
					replica:  primary.Name,
					database: name,
				})
			}

			draft.addWait("database %s joins when a replica has joined", name)
		case !grouped &&
			policy.Generation > 1 &&
			userDatabaseIndex(primary, name) < 0 &&
			awaitsDatabaseObject(draft, memory, join, now):
			draft.addWait("database %s is created in a few seconds, unless a SQLServerDatabase declares it", name)
		case !grouped && ways == 0, grouped && isTaskInProgress(memory, join): // the task may still take it out again
			draft.steps = append(draft.steps, join)
		case !grouped:
			draft.addWait("database %s joins when no replica has another one of that name", name)
		}

		if grouped {
			planCopies(draft, snapshot, primary, name, stalled)
		}
	}
}

// objectGracePeriod is how long a name that was added to spec.databases waits for a SQLServerDatabase of the
// same manifest, which may want to run init scripts, restore or import. listedPrefix marks the entry of
// the memory that has the start of that wait.
const (
	objectGracePeriod = 5 * time.Second
	listedPrefix      = "listed: "
)

// awaitsDatabaseObject reports whether that wait still lasts, and keeps its entry.
func awaitsDatabaseObject(draft *draftPlan, memory ag.Memory, join SetupStep, now time.Time) bool {
	if !lastTried(memory.Setup, join).IsZero() {
		return false
	}

	entry := ag.SetupStep{Step: listedPrefix + join.database, LastAttemptAt: now}
	if i := slices.IndexFunc(memory.Setup, func(t ag.SetupStep) bool { return t.Step == entry.Step }); i >= 0 {
		entry = memory.Setup[i]
	}

	draft.listed = append(draft.listed, entry)

	return now.Sub(entry.LastAttemptAt).Abs() < objectGracePeriod
}

// firstJoinTimeout is how long a new database waits for the first replica, which may need two minutes to dial the
// primary again. Then its application gets it without: it can join later.
const firstJoinTimeout = 3 * time.Minute

// timeAsPrimary is how long ago the primary was made one.
func timeAsPrimary(memory ag.Memory, now time.Time) time.Duration {
	if len(memory.History) == 0 {
		return firstJoinTimeout
	}

	return now.Sub(memory.History[0].CompletedAt)
}

// awaitsFirstSecondary: replicas are about to join, and none is there yet.
func awaitsFirstSecondary(draft *draftPlan, snapshot ag.Snapshot) bool {
	return slices.ContainsFunc(draft.steps, func(s SetupStep) bool {
		return s.kind == stepEndpoints || s.kind == stepAddReplica || s.kind == stepJoin
	}) && !slices.ContainsFunc(snapshot.Replicas, func(r ag.Replica) bool {
		return r.Mode != ag.ModeConfigurationOnly && r.Remote != nil && r.Remote.Connected
	})
}

// omitDatabasesWithObjects takes out of the policy what objects say better. While it is not known what
// they say, nothing joins.
func (s *Setup) omitDatabasesWithObjects(ctx context.Context, key ag.Key, policy ag.Policy) ag.Policy {
	if s == nil || s.Objects == nil {
		return policy
	}

	names, err := s.Objects.DatabaseObjects(ctx, key)
	if err != nil {
		policy.JoinUndeclared = false
		names = policy.Databases
	}

	return objectsync.LeaveToObjects(policy, names)
}

func planCopies(draft *draftPlan, snapshot ag.Snapshot, primary *ag.Replica, name string, stalled []string) {
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		if replica.Name == primary.Name || replica.Mode == ag.ModeConfigurationOnly || replica.Remote == nil {
			continue
		}

		// The primary may list a dropped copy as joined, also after a reseed whose seeding never starts.
		joined := slices.ContainsFunc(replica.Remote.Databases, func(x ag.Database) bool {
			return x.Name == name && x.Joined
		})
		overdue := slices.Contains(stalled, replica.Name) && repair.CopyDropped(replica, name)
		switch {
		case joined && !overdue:
		case !replica.Remote.Seeding && draft.awaitsCertificate(replica):
		case databaseWithStoppedSeeding(snapshot, primary, replica) == name &&
			(replica.Remote.Seeding || !replica.Rebuilding()),
			!replica.Rebuilding() &&
				databaseWithStoppedSeeding(snapshot, primary, replica) == "" &&
				((slices.Contains(replica.Remote.SeedingFailed, name) && !replica.Remote.Seeding) ||
					slices.Contains(stalled, replica.Name)):
			draft.steps = append(draft.steps, SetupStep{kind: stepSeed, replica: replica.Name, database: name})
		default:
			if !slices.Contains(draft.report.Seeding, replica.Name) {
				draft.report.Seeding = append(draft.report.Seeding, replica.Name)
			}

			draft.addWait("database %s is on its way to %s", name, replica.Name)
		}
	}
}

// isIdleSecondary: nothing is being copied to this secondary. Only then may a task make way there, or be asked how it
// has ended: that tells whether the database has to be copied again.
func isIdleSecondary(replica *ag.Replica) bool {
	return replica.Local.Role == ag.RoleSecondary &&
		replica.Remote != nil &&
		replica.Remote.Connected &&
		!replica.Remote.Seeding &&
		!replica.Rebuilding()
}

// hasConflictingDatabase: a secondary has a database of that name that is not the group's. One that is RESTORING
// can only be joined to a database that is grouped.
func hasConflictingDatabase(replica *ag.Replica, name string, grouped bool) bool {
	return slices.ContainsFunc(replica.Local.UserDatabases, func(x ag.UserDatabase) bool {
		return x.Name == name &&
			!x.Grouped &&
			(x.State == ag.DatabaseOnline || (x.State == ag.DatabaseRestoring && grouped))
	})
}

// isTaskInProgress: a task for this step had not ended when it was last asked for.
func isTaskInProgress(memory ag.Memory, step SetupStep) bool {
	return slices.ContainsFunc(memory.Setup, func(t ag.SetupStep) bool {
		return t.Step == step.String() && t.UnderWay()
	})
}

// hasManagerWithoutTasks: some instance manager does not know tasks yet. Then databases join as release
// 0.1.0 let them, by the operator's own login and in the pass.
func hasManagerWithoutTasks(snapshot ag.Snapshot) bool {
	return slices.ContainsFunc(snapshot.Replicas, func(r ag.Replica) bool {
		return r.Manager.Reach == ag.ReachOK && r.Manager.Level < ag.LevelTasks
	})
}

// resolveDatabaseNames gives declared databases the names that the primary uses, and databases of the others
// the same ones: whether two names are one is for each server's collation to say. A server is
// asked only where it has no database of exactly that name.
func (s *Setup) resolveDatabaseNames(ctx context.Context, report *Report) {
	p := s.primaryName(report)
	if p == "" || len(report.Policy.Databases) == 0 {
		return
	}

	report.Policy.Databases = slices.Clone(report.Policy.Databases)
	report.Snapshot.Replicas = slices.Clone(report.Snapshot.Replicas)
	for i, name := range report.Policy.Databases {
		if primary := report.Snapshot.Find(p); userDatabaseIndex(primary, name) < 0 &&
			len(primary.Local.UserDatabases) > 0 {
			if spelled := s.queryDatabaseName(ctx, report, p, name); spelled != "" {
				name = spelled
				report.Policy.Databases[i] = name
			}
		}

		for j := range report.Snapshot.Replicas {
			l := &report.Snapshot.Replicas[j].Local
			alike := slices.IndexFunc(l.UserDatabases, func(x ag.UserDatabase) bool {
				return strings.EqualFold(x.Name, name)
			})
			if alike < 0 || l.Role != ag.RoleSecondary || userDatabaseIndex(&report.Snapshot.Replicas[j], name) >= 0 {
				continue
			}

			if s.queryDatabaseName(ctx, report, report.Snapshot.Replicas[j].Name, name) == l.UserDatabases[alike].Name {
				l.UserDatabases = slices.Clone(l.UserDatabases)
				l.UserDatabases[alike].Name = name
			}
		}
	}
}

// KeptFrom tells which replica a copy of a database of the group does not come to, and why. The reason is empty when
// that passes without a person.
func KeptFrom(memory ag.Memory, database string) (replica, reason, why string) {
	for _, attempt := range memory.Setup {
		name, ok := strings.CutPrefix(attempt.Step, string(stepResolveConflict)+" "+database+" ")
		if ok && !strings.Contains(name, " ") && attempt.LastError != "" && !attempt.UnderWay() {
			reason, why = ag.PersonNeeded(attempt.LastError)
			return name, reason, why
		}
	}

	return "", "", ""
}

func userDatabaseIndex(replica *ag.Replica, name string) int {
	return slices.IndexFunc(replica.Local.UserDatabases, func(x ag.UserDatabase) bool { return x.Name == name })
}

func (s *Setup) queryDatabaseName(ctx context.Context, report *Report, replica, name string) (spelled string) {
	_ = s.withSession(ctx, report, replica, statementTimeout, func(ctx context.Context, conn mssql.Conn) error {
		row, err := mssql.FirstRow(conn.Query(ctx, tsql.SpelledName(name)))
		if row != nil {
			spelled = row.Text(tsql.DatabaseName)
		}

		return err
	})

	return spelled
}

// addDatabase lets a database join. The manager of the primary does it and the next passes ask
// how far it is; where there are older managers the pass does it itself.
func (s *Setup) addDatabase(ctx context.Context, report *Report, step SetupStep) (SetupResult, error) {
	backup, err := s.runDatabaseTask(ctx, report, step, ag.DatabaseTask{
		Group: report.Policy.Group,
		Name:  step.database,
	})
	result := SetupResult{Backup: backup}
	if err == nil {
		result.Events = normalEvent(eventDatabase, "database %s is in group %s", step.database, report.Policy.Group)
	}

	return result, err
}

// createDatabase creates a database that joins later. One that a person has dropped stays dropped.
func (s *Setup) createDatabase(ctx context.Context, report *Report, step SetupStep) (SetupResult, error) {
	result := SetupResult{}
	_, err := s.runDatabaseTask(ctx, report, step, ag.DatabaseTask{
		Group:   report.Policy.Group,
		Name:    step.database,
		Outside: true,
	})
	if err == nil {
		result.Events = normalEvent(eventDatabase,
			"database %s is on %s only: it joins group %s when another replica has joined",
			step.database, step.replica, report.Policy.Group)
	}

	return result, err
}

func (s *Setup) runDatabaseTask(
	ctx context.Context,
	report *Report,
	step SetupStep,
	task ag.DatabaseTask,
) (backup string, err error) {
	seen := report.Snapshot.Find(step.replica)
	if s.Tasks == nil || hasManagerWithoutTasks(report.Snapshot) {
		ctx, cancel := context.WithTimeout(ctx, databaseTimeout)
		defer cancel()

		j := Joining{
			Namespace: report.Key.Namespace,
			Resource:  report.Key.Name,
			Replica:   step.replica,
			Dial: func(ctx context.Context) (mssql.Conn, error) {
				return s.Servers.Connect(ctx, report.Key, step.replica, seen.Pod)
			},
			Clock: s.Clock,
			Task:  task,
			Say:   func(string, int) {},
		}
		if task.Copy {
			return "", j.resolveNameConflict(ctx)
		}

		return j.addDatabase(ctx, false)
	}

	answer, err := s.awaitTask(ctx, report, seen, longTaskTimeout,
		ag.Task{
			ID:       taskID(report, step),
			Kind:     ag.TaskDatabase,
			AGUID:    report.Policy.UID,
			Epoch:    report.Authority.Epoch,
			Database: &task,
		})
	// A manager that has not answered in this pass is assumed to continue the task that it had started.
	if err != nil && (answer.State == ag.TaskRunning || (answer.State == "" && isTaskInProgress(report.Memory, step))) {
		err = &ag.Error{Kind: ag.ErrUnreachable, Message: advice.UnderWay + err.Error()}
	}

	return answer.Backup, err
}

// resolveNameConflict looks after a database of the same name on a secondary. Where one was dropped the
// server has given up seeding, and is told to begin again.
func (s *Setup) resolveNameConflict(ctx context.Context, report *Report, step SetupStep) error {
	if n := report.Authority.Notes; n != nil && slices.Contains(n.MayHoldMore, step.replica) {
		return ag.NeedPerson(ag.ReasonCopyInTheWay,
			"database %s is outside the group here, and may have commits that a forced failover lost. "+
				"Save what you need from it, then run: %s",
			step.database, report.Policy.Commands().Reinit(step.replica))
	}

	_, err := s.runDatabaseTask(ctx, report, step, ag.DatabaseTask{
		Group: report.Policy.Group,
		Name:  step.database,
		Copy:  true,
	})
	if hasMessage(err, msgLogTaken) { // the copy was dropped
		return cmp.Or(s.seedAfterConflict(ctx, report, step), err)
	}

	if isOutdatedCopy(report, step, err) {
		return s.reseedOutdated(ctx, report, step)
	}

	seen := report.Snapshot.Find(step.replica)
	if i := userDatabaseIndex(seen, step.database); err != nil ||
		(i >= 0 && (seen.Local.UserDatabases[i].Grouped || seen.Local.UserDatabases[i].State == ag.DatabaseRestoring)) {
		return err
	}

	return s.seedAfterConflict(ctx, report, step)
}

// seedAfterConflict has a database copied to where nothing is in its way any more. While that cannot be asked for, the
// step is still under way: nothing else would tell the next pass.
func (s *Setup) seedAfterConflict(ctx context.Context, report *Report, step SetupStep) error {
	err := s.restartSeeding(ctx, report, step)
	if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrUnreachable {
		return &ag.Error{Kind: ag.ErrUnreachable, Message: advice.UnderWay + e.Message}
	}

	return err
}

// restartSeeding starts a seeding that was refused, has failed or does not go on: the group needs
// the right to create databases on the target first. A replica that was made by release 0.1.0
// as the first primary never got it. For a seeding that fills the log, the right is withdrawn instead, so
// the same steps end it.
func (s *Setup) restartSeeding(ctx context.Context, report *Report, step SetupStep) error {
	seen := report.Snapshot.Find(step.replica)
	var err error
	if s.Tasks != nil && seen.Manager.Level >= ag.LevelTasks {
		// it is one: what remains is GRANT, by sa, who then owns the copies
		err = s.makeMember(ctx, report, step, false)
	} else {
		err = s.withSession(ctx, report, step.replica, statementTimeout,
			func(ctx context.Context, conn mssql.Conn) error {
				return mssql.ExecGuarded(ctx, conn, tsql.GrantCreateAnyDatabase(report.Policy.Group))
			})
	}

	primary := report.Snapshot.Find(s.primaryName(report))
	stopped := databaseWithStoppedSeeding(report.Snapshot, primary, seen)
	for _, batch := range tsql.RetrySeeding(report.Policy.Group, step.replica) {
		if err == nil && (stopped == "" || (seen.Remote != nil && seen.Remote.Seeding)) {
			err = s.execOnPrimary(ctx, report, batch)
		}
	}

	if err == nil && stopped != "" {
		return seedingStoppedError(report.Policy, primary, stopped)
	}

	return err
}

// A backup that a task had to leave on a data volume is recorded as a setup step that is never run, so
// that people see it. A restore of the database needs that file until there is a newer full backup.
const (
	keptPrefix          = "keep "
	keptBackupRetention = 7 * 24 * time.Hour
)

func recordKeptBackup(memory *ag.Memory, step SetupStep, backup string, now time.Time) {
	memory.Setup = append(memory.Setup, ag.SetupStep{
		Step: keptPrefix + backup + " on " + step.replica +
			" until there is a newer full backup of database " + step.database,
		LastAttemptAt: now,
	})
}

// KeptBackups are the sentences about such backups.
func KeptBackups(memory ag.Memory) []string {
	var out []string
	for _, attempt := range memory.Setup {
		if strings.HasPrefix(attempt.Step, keptPrefix) {
			out = append(out, attempt.Step)
		}
	}

	return out
}
