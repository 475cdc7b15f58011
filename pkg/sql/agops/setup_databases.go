package agops

import (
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

// planDatabases plans the steps that add the wanted databases to the group, and that give every secondary a copy of
// each. Names are spelled as on the primary: see [Setup.resolveDatabaseNames].
func planDatabases(
	draft *draftPlan,
	policy ag.Policy,
	memory ag.Memory,
	snapshot ag.Snapshot,
	primary *ag.Replica,
	stalled []string,
	now time.Time,
) {
	for _, name := range wantedDatabases(policy, primary) {
		hasConflict := planNameConflicts(draft, policy, memory, snapshot, primary, name)
		add := SetupStep{kind: stepAddDatabase, replica: primary.Name, database: name}

		if isInGroup(primary, name) {
			// A running task is still polled, because it may take the database out of the group again.
			if isTaskInProgress(memory, add) {
				draft.addStep(add)
			}

			planCopies(draft, snapshot, primary, name, stalled)

			continue
		}

		isMissing := userDatabaseIndex(primary, name) < 0
		specWasEdited := policy.Generation > 1

		switch {
		case !hasConflict && awaitsFirstSecondary(draft, snapshot):
			// No replica can get a copy yet. After a while, the database is created outside the group.
			if isMissing && timeAsPrimary(memory, now) >= firstJoinTimeout {
				draft.addStep(SetupStep{kind: stepCreateDatabase, replica: primary.Name, database: name})
			}

			draft.addWait("database %s joins when a replica has joined", name)
		case specWasEdited && isMissing && awaitsDatabaseObject(draft, memory, add, now):
			draft.addWait("database %s is created in a few seconds, unless a SQLServerDatabase declares it", name)
		case hasConflict:
			draft.addWait("database %s joins when no replica has another one of that name", name)
		default:
			draft.addStep(add)
		}
	}
}

// wantedDatabases returns the names of the databases that belong in the group: those of the spec, undeclared ones that
// the policy adds, those that were recovered with the whole server, and those that are in the group already.
func wantedDatabases(policy ag.Policy, primary *ag.Replica) []string {
	names := slices.Clone(policy.Databases)
	for _, db := range objectsync.UndeclaredOutsideGroup(policy, primary) {
		if objectsync.JoinsUndeclared(policy, db) && !slices.Contains(primary.Manager.RemovedDatabases, db.Name) {
			names = append(names, db.Name)
		}
	}

	for _, name := range primary.Manager.RecoveredDatabases {
		exists := userDatabaseIndex(primary, name) >= 0
		if exists && !slices.Contains(names, name) && !objectsync.HasObject(policy, name) {
			names = append(names, name)
		}
	}

	for _, db := range primary.Local.Databases {
		if !slices.Contains(names, db.Name) {
			names = append(names, db.Name)
		}
	}

	return names
}

// isInGroup reports whether the primary has a database of exactly this name in the group.
func isInGroup(primary *ag.Replica, name string) bool {
	return slices.ContainsFunc(primary.Local.Databases, func(db ag.Database) bool { return db.Name == name })
}

// planNameConflicts plans a step for each secondary that has a database of this name outside the group, which keeps it
// from getting a copy. It reports whether it has planned any.
func planNameConflicts(
	draft *draftPlan,
	policy ag.Policy,
	memory ag.Memory,
	snapshot ag.Snapshot,
	primary *ag.Replica,
	name string,
) bool {
	grouped := isInGroup(primary, name)
	if !grouped && slices.Contains(primary.Manager.RemovedDatabases, name) {
		return false // A person took the database out of the group. The task that would add it reports that.
	}

	planned := false
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		if replica.Name == primary.Name || !isIdleSecondary(replica) {
			continue
		}

		if grouped && awaitsMaster(policy, replica, name) {
			continue
		}

		step := SetupStep{kind: stepResolveConflict, replica: replica.Name, database: name}
		if hasConflictingDatabase(replica, name, grouped) || isTaskInProgress(memory, step) {
			draft.addStep(step)
			planned = true
		}
	}

	return planned
}

// objectGracePeriod is how long a name that was added to spec.databases waits for a SQLServerDatabase of the
// same manifest, which may want to run init scripts, restore or import. listedPrefix marks the entry of
// the memory that has the start of that wait.
const (
	objectGracePeriod = 5 * time.Second
	listedPrefix      = "listed: "
)

// awaitsDatabaseObject reports whether a name that is new in spec.databases is still within objectGracePeriod. It keeps
// the start of that period in the draft, for the memory.
func awaitsDatabaseObject(draft *draftPlan, memory ag.Memory, add SetupStep, now time.Time) bool {
	if !lastTried(memory.Setup, add).IsZero() {
		return false
	}

	entry := ag.SetupStep{Step: listedPrefix + add.database, LastAttemptAt: now}
	if i := slices.IndexFunc(memory.Setup, func(s ag.SetupStep) bool { return s.Step == entry.Step }); i >= 0 {
		entry = memory.Setup[i]
	}

	draft.listed = append(draft.listed, entry)

	return now.Sub(entry.LastAttemptAt).Abs() < objectGracePeriod
}

// firstJoinTimeout is how long a new database waits for the first secondary, whose connection to the primary may take
// two minutes. After that, the database is created outside the group so that its application can start,
// and joins later.
const firstJoinTimeout = 3 * time.Minute

// timeAsPrimary returns how long ago the current primary got its role. Without a history, it returns firstJoinTimeout,
// so that nothing waits.
func timeAsPrimary(memory ag.Memory, now time.Time) time.Duration {
	if len(memory.History) == 0 {
		return firstJoinTimeout
	}

	return now.Sub(memory.History[0].CompletedAt)
}

// awaitsFirstSecondary reports whether replicas are about to join, and no secondary that can hold data is
// connected yet.
func awaitsFirstSecondary(draft *draftPlan, snapshot ag.Snapshot) bool {
	joinIsPlanned := slices.ContainsFunc(draft.steps, SetupStep.isPartOfJoin)
	hasDataSecondary := slices.ContainsFunc(snapshot.Replicas, func(replica ag.Replica) bool {
		return replica.Mode != ag.ModeConfigurationOnly && isConnected(&replica)
	})

	return joinIsPlanned && !hasDataSecondary
}

// omitDatabasesWithObjects returns the policy without the databases that have a SQLServerDatabase object, which takes
// precedence. If the objects cannot be listed, any database may have one, so the policy adds none to the group.
func (s *Setup) omitDatabasesWithObjects(ctx context.Context, key ag.Key, policy ag.Policy) ag.Policy {
	if s == nil || s.Objects == nil {
		return policy
	}

	names, err := s.Objects.DatabaseObjects(ctx, key)
	if err != nil {
		policy.JoinUndeclared = false
		names = policy.Databases
	}

	return objectsync.WithDatabaseObjects(policy, names)
}

// planCopies plans for each secondary that lacks a copy of a database of the group. It restarts a seeding that has
// failed, stops one that fills the transaction log, and otherwise waits.
func planCopies(draft *draftPlan, snapshot ag.Snapshot, primary *ag.Replica, name string, stalled []string) {
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		if replica.Name == primary.Name || replica.Mode == ag.ModeConfigurationOnly || replica.SeenByPrimary == nil {
			continue
		}

		isStalled := slices.Contains(stalled, replica.Name)
		joined := slices.ContainsFunc(replica.SeenByPrimary.Databases, func(db ag.Database) bool {
			return db.Name == name && db.Joined
		})

		// The primary may list a dropped copy as joined, also after a reseed whose seeding never starts.
		overdue := isStalled && repair.IsCopyDropped(replica, name)
		if joined && !overdue {
			continue
		}

		if !replica.SeenByPrimary.Seeding && draft.awaitsCertificate(replica) {
			continue
		}

		stopped := databaseWithStoppedSeeding(snapshot, primary, replica)
		hasFailed := slices.Contains(replica.SeenByPrimary.SeedingFailed, name) && !replica.SeenByPrimary.Seeding
		mustStop := stopped == name && (replica.SeenByPrimary.Seeding || !replica.Rebuilding())
		maySeed := stopped == "" && !replica.Rebuilding()
		mustRestart := maySeed && (hasFailed || isStalled)

		if mustStop || mustRestart {
			draft.addStep(SetupStep{kind: stepSeed, replica: replica.Name, database: name}) // This step does both.
			continue
		}

		if !slices.Contains(draft.report.Seeding, replica.Name) {
			draft.report.Seeding = append(draft.report.Seeding, replica.Name)
		}

		draft.addWait("database %s is on its way to %s", name, replica.Name)
	}
}

// isIdleSecondary reports whether a secondary is connected, and nothing is being copied to it. Only then may a task
// resolve a name conflict there, or be polled: its result decides whether the database must be seeded again.
func isIdleSecondary(replica *ag.Replica) bool {
	if replica.Local.Role != ag.RoleSecondary || !isConnected(replica) {
		return false
	}

	return !replica.SeenByPrimary.Seeding && !replica.Rebuilding()
}

// hasConflictingDatabase reports whether a secondary has a database of this name outside the group. One in state
// RESTORING counts only if the primary's database is in the group, because it cannot be joined before that.
func hasConflictingDatabase(replica *ag.Replica, name string, groupedOnPrimary bool) bool {
	return slices.ContainsFunc(replica.Local.UserDatabases, func(db ag.UserDatabase) bool {
		if db.Name != name || db.InGroup {
			return false
		}

		return db.State == ag.DatabaseOnline || (db.State == ag.DatabaseRestoring && groupedOnPrimary)
	})
}

// isTaskInProgress reports whether the step's task was still running when it was last polled.
func isTaskInProgress(memory ag.Memory, step SetupStep) bool {
	return slices.ContainsFunc(memory.Setup, func(t ag.SetupStep) bool {
		return t.Step == step.String() && t.UnderWay()
	})
}

// hasManagerWithoutTasks reports whether some instance manager is too old for tasks. The pass then adds databases
// itself, with the operator's own login, as release 0.1.0 did.
func hasManagerWithoutTasks(snapshot ag.Snapshot) bool {
	return slices.ContainsFunc(snapshot.Replicas, func(r ag.Replica) bool {
		return r.Manager.Reach == ag.ReachOK && r.Manager.Level < ag.LevelTasks
	})
}

// resolveDatabaseNames rewrites the report so that each declared database has one spelling everywhere: that of the
// primary. Only a server's collation can say whether two spellings name the same database. A server is asked only if
// it has no database of exactly that name.
func (s *Setup) resolveDatabaseNames(ctx context.Context, report *Report) {
	primaryName := s.primaryName(report)
	if primaryName == "" || len(report.Policy.Databases) == 0 {
		return
	}

	report.Policy.Databases = slices.Clone(report.Policy.Databases)
	report.Snapshot.Replicas = slices.Clone(report.Snapshot.Replicas)
	primary := report.Snapshot.Find(primaryName)

	for i, name := range report.Policy.Databases {
		if userDatabaseIndex(primary, name) < 0 && len(primary.Local.UserDatabases) > 0 {
			if onPrimary := s.queryDatabaseName(ctx, report, primaryName, name); onPrimary != "" {
				name = onPrimary
				report.Policy.Databases[i] = name
			}
		}

		for j := range report.Snapshot.Replicas {
			s.respellOnSecondary(ctx, report, &report.Snapshot.Replicas[j], name)
		}
	}
}

// respellOnSecondary gives a secondary's database this name in the snapshot, if its name differs only in case and the
// server treats both as the same.
func (s *Setup) respellOnSecondary(ctx context.Context, report *Report, replica *ag.Replica, name string) {
	server := &replica.Local

	similar := slices.IndexFunc(server.UserDatabases, func(db ag.UserDatabase) bool {
		return strings.EqualFold(db.Name, name)
	})
	if similar < 0 || server.Role != ag.RoleSecondary || userDatabaseIndex(replica, name) >= 0 {
		return
	}

	if s.queryDatabaseName(ctx, report, replica.Name, name) == server.UserDatabases[similar].Name {
		server.UserDatabases = slices.Clone(server.UserDatabases)
		server.UserDatabases[similar].Name = name
	}
}

// FindBlockedCopy returns a replica on which a name conflict blocks the copy of a database, with the cause. reason is
// empty if the conflict resolves without a person. All results are empty if there is no such replica.
func FindBlockedCopy(memory ag.Memory, database string) (replica, reason, why string) {
	for _, attempt := range memory.Setup {
		name, ok := strings.CutPrefix(attempt.Step, string(stepResolveConflict)+" "+database+" ")
		if !ok || strings.Contains(name, " ") { // With a space, the entry is about a database with a longer name.
			continue
		}

		if attempt.LastError != "" && !attempt.UnderWay() {
			reason, why = ag.SplitPersonError(attempt.LastError)
			return name, reason, why
		}
	}

	return "", "", ""
}

// userDatabaseIndex returns the index of the database with exactly this name in replica.Local.UserDatabases, or -1.
func userDatabaseIndex(replica *ag.Replica, name string) int {
	return slices.IndexFunc(replica.Local.UserDatabases, func(x ag.UserDatabase) bool { return x.Name == name })
}

// queryDatabaseName returns how a server spells the database that it finds under this name. It returns "" if there is
// none, or if the query fails.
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

// addDatabase adds a database to the group. It starts or polls the task that does so: see [Setup.runDatabaseTask].
func (s *Setup) addDatabase(ctx context.Context, report *Report, step SetupStep) (SetupResult, error) {
	backup, err := s.runDatabaseTask(ctx, report, step, ag.DatabaseTask{
		Group: report.Policy.GroupName,
		Name:  step.database,
	})
	result := SetupResult{Backup: backup}
	if err == nil {
		result.Events = normalEvent(eventDatabase, "database %s is in group %s", step.database, report.Policy.GroupName)
	}

	return result, err
}

// createDatabase creates a database that joins later. One that a person has dropped stays dropped.
func (s *Setup) createDatabase(ctx context.Context, report *Report, step SetupStep) (SetupResult, error) {
	result := SetupResult{}
	_, err := s.runDatabaseTask(ctx, report, step, ag.DatabaseTask{
		Group:   report.Policy.GroupName,
		Name:    step.database,
		Outside: true,
	})
	if err == nil {
		result.Events = normalEvent(eventDatabase,
			"database %s is on %s only: it joins group %s when another replica has joined",
			step.database, step.replica, report.Policy.GroupName)
	}

	return result, err
}

// runDatabaseTask has the instance manager of the step's replica run a task, which later passes poll until it ends. It
// returns the backup that the task has left on the data volume, if any.
func (s *Setup) runDatabaseTask(
	ctx context.Context,
	report *Report,
	step SetupStep,
	task ag.DatabaseTask,
) (backup string, err error) {
	replica := report.Snapshot.Find(step.replica)
	if s.Tasks == nil || hasManagerWithoutTasks(report.Snapshot) {
		return s.runDatabaseTaskInPass(ctx, report, step, task)
	}

	response, err := s.awaitTask(ctx, report, replica, longTaskTimeout, ag.Task{
		ID:       taskID(report, step),
		Kind:     ag.TaskDatabase,
		AGUID:    report.Policy.UID,
		Epoch:    report.Authority.Epoch,
		Database: &task,
	})

	// A manager that has not responded in this pass is assumed to continue the task that it had started.
	isAssumedRunning := response.State == "" && isTaskInProgress(report.Memory, step)
	if err != nil && (response.State == ag.TaskRunning || isAssumedRunning) {
		err = &ag.Error{Kind: ag.ErrUnreachable, Message: advice.UnderWay + err.Error()}
	}

	return response.Backup, err
}

// runDatabaseTaskInPass runs a task with the operator's own login, for instance managers that are too old for tasks.
func (s *Setup) runDatabaseTaskInPass(
	ctx context.Context,
	report *Report,
	step SetupStep,
	task ag.DatabaseTask,
) (backup string, err error) {
	ctx, cancel := context.WithTimeout(ctx, databaseTimeout)
	defer cancel()

	replica := report.Snapshot.Find(step.replica)
	joining := Joining{
		Namespace: report.Key.Namespace,
		Resource:  report.Key.Name,
		Replica:   step.replica,
		Dial: func(ctx context.Context) (mssql.Conn, error) {
			return s.Servers.Connect(ctx, report.Key, step.replica, replica.Pod)
		},
		Clock:          s.Clock,
		Task:           task,
		ReportProgress: func(string, int) {},
	}

	if task.Copy {
		return "", joining.resolveNameConflict(ctx)
	}

	const protectFailover = false // A pass cannot wait for the first copy.

	return joining.addDatabase(ctx, protectFailover)
}

// resolveNameConflict deals with a secondary's database that has the name of one of the group. If that database gets
// dropped, seeding is restarted, because SQL Server has abandoned it.
func (s *Setup) resolveNameConflict(ctx context.Context, report *Report, step SetupStep) error {
	if mayHoldLostCommits(report.Authority, step.replica) {
		return ag.NewPersonError(ag.ReasonCopyInTheWay,
			"database %s is outside the group here, and may have commits that a forced failover lost. "+
				"Save what you need from it, then run: %s",
			step.database, report.Policy.Commands().Reinit(step.replica))
	}

	_, err := s.runDatabaseTask(ctx, report, step, ag.DatabaseTask{
		Group: report.Policy.GroupName,
		Name:  step.database,
		Copy:  true,
	})
	switch {
	case hasMessage(err, msgLogTaken): // The task has dropped the copy.
		if seedErr := s.seedAfterConflict(ctx, report, step); seedErr != nil {
			return seedErr
		}

		return err
	case isOutdatedCopy(report, step, err):
		return s.reseedOutdated(ctx, report, step)
	case err != nil:
		return err
	}

	replica := report.Snapshot.Find(step.replica)
	if i := userDatabaseIndex(replica, step.database); i >= 0 {
		db := replica.Local.UserDatabases[i]
		if db.InGroup || db.State == ag.DatabaseRestoring {
			return nil // The task has joined the existing copy, so it needs no seeding.
		}
	}

	return s.seedAfterConflict(ctx, report, step)
}

// seedAfterConflict restarts the seeding of a database whose name conflict is resolved. If a server is unreachable, it
// marks the step as in progress, because nothing else would tell the next pass that a seeding is still due.
func (s *Setup) seedAfterConflict(ctx context.Context, report *Report, step SetupStep) error {
	err := s.restartSeeding(ctx, report, step)
	if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrUnreachable {
		return &ag.Error{Kind: ag.ErrUnreachable, Message: advice.UnderWay + e.Message}
	}

	return err
}

// restartSeeding restarts a seeding that was refused, has failed or has stalled. It first renews the group's right to
// create databases on the target. For a seeding that fills the transaction log, that right is withdrawn instead, so
// the same statements stop the seeding.
func (s *Setup) restartSeeding(ctx context.Context, report *Report, step SetupStep) error {
	replica := report.Snapshot.Find(step.replica)
	if err := s.updateSeedingPermission(ctx, report, step, replica); err != nil {
		return err
	}

	primary := report.Snapshot.Find(s.primaryName(report))
	stopped := databaseWithStoppedSeeding(report.Snapshot, primary, replica)
	isSeeding := replica.SeenByPrimary != nil && replica.SeenByPrimary.Seeding

	if stopped == "" || isSeeding {
		for _, batch := range tsql.RetrySeeding(report.Policy.GroupName, step.replica) {
			if err := s.execOnPrimary(ctx, report, batch); err != nil {
				return err
			}
		}
	}

	if stopped != "" {
		return seedingStoppedError(report.Policy, primary, stopped)
	}

	return nil
}

// updateSeedingPermission grants the group the right to create databases on a replica, or withdraws it while seeding
// must stay stopped. A replica that release 0.1.0 created as the first primary never got that right.
func (s *Setup) updateSeedingPermission(
	ctx context.Context,
	report *Report,
	step SetupStep,
	replica *ag.Replica,
) error {
	if s.Tasks != nil && replica.Manager.Level >= ag.LevelTasks {
		// The replica is a member already, so the task only sets the right. It does so as sa, who then owns the copies.
		return s.makeMember(ctx, report, step)
	}

	return s.withSession(ctx, report, step.replica, statementTimeout, func(ctx context.Context, conn mssql.Conn) error {
		return mssql.ExecGuarded(ctx, conn, tsql.GrantCreateAnyDatabase(report.Policy.GroupName))
	})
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

// KeptBackups returns one sentence for each backup that a task has left on a data volume and that must be kept.
func KeptBackups(memory ag.Memory) []string {
	var sentences []string
	for _, attempt := range memory.Setup {
		if strings.HasPrefix(attempt.Step, keptPrefix) {
			sentences = append(sentences, attempt.Step)
		}
	}

	return sentences
}
