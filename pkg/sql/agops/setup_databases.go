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
	d *draftPlan,
	p ag.Policy,
	m ag.Memory,
	snap ag.Snapshot,
	primary *ag.Replica,
	stalled []string,
	now time.Time,
) {
	names := slices.Clone(p.Databases)
	for _, x := range objectsync.Undeclared(p, primary) {
		if objectsync.JoinsUndeclared(p, x) && !slices.Contains(primary.Manager.Removed, x.Name) {
			names = append(names, x.Name)
		}
	}

	for _, name := range primary.Manager.Recovered {
		if databaseOf(primary, name) >= 0 && !slices.Contains(names, name) && !objectsync.HasObject(p, name) {
			names = append(names, name)
		}
	}

	for _, x := range primary.Local.Databases {
		if !slices.Contains(names, x.Name) {
			names = append(names, x.Name)
		}
	}

	for _, name := range names {
		join := SetupStep{kind: stepDatabase, replica: primary.Name, database: name}
		grouped := slices.ContainsFunc(primary.Local.Databases, func(x ag.Database) bool { return x.Name == name })

		removed := !grouped && slices.Contains(primary.Manager.Removed, name) // by a person: the task says so
		ways := 0
		for i := range snap.Replicas {
			r := &snap.Replicas[i]
			way := SetupStep{kind: stepMakeWay, replica: r.Name, database: name}
			if r.Name != primary.Name &&
				!removed &&
				free(r) &&
				!(grouped && awaitsMaster(p, r, name)) &&
				(inTheWay(r, name, grouped) || underWay(m, way)) {
				d.steps = append(d.steps, way)
				ways++
			}
		}

		switch {
		case !grouped && ways == 0 && joinsFirst(d, snap): // no replica could get a copy
			if databaseOf(primary, name) < 0 && aloneFor(m, now) >= firstJoinWithin {
				d.steps = append(d.steps, SetupStep{kind: stepApart, replica: primary.Name, database: name})
			}

			d.wait("database %s joins when a replica has joined", name)
		case !grouped && p.Generation > 1 && databaseOf(primary, name) < 0 && justListed(d, m, join, now):
			d.wait("database %s is created in a few seconds, unless a SQLServerDatabase declares it", name)
		case !grouped && ways == 0, grouped && underWay(m, join): // the task may still take it out again
			d.steps = append(d.steps, join)
		case !grouped:
			d.wait("database %s joins when no replica has another one of that name", name)
		}

		if grouped {
			planCopies(d, snap, primary, name, stalled)
		}
	}
}

// objectWithin is how long a name that was added to spec.databases waits for a SQLServerDatabase of the
// same manifest, which may want to run init scripts, restore or import. listedPrefix marks the entry of
// the memory that has the start of that wait.
const (
	objectWithin = 5 * time.Second
	listedPrefix = "listed: "
)

// justListed reports whether that wait still lasts, and keeps its entry.
func justListed(d *draftPlan, m ag.Memory, join SetupStep, now time.Time) bool {
	if !lastTried(m.Setup, join).IsZero() {
		return false
	}

	entry := ag.SetupStep{Step: listedPrefix + join.database, LastAttemptAt: now}
	if i := slices.IndexFunc(m.Setup, func(t ag.SetupStep) bool { return t.Step == entry.Step }); i >= 0 {
		entry = m.Setup[i]
	}

	d.listed = append(d.listed, entry)

	return now.Sub(entry.LastAttemptAt).Abs() < objectWithin
}

// firstJoinWithin is how long a new database waits for the first replica, which may need two minutes to dial the
// primary again. Then its application gets it without: it can join later.
const firstJoinWithin = 3 * time.Minute

// aloneFor is how long ago the primary was made one.
func aloneFor(m ag.Memory, now time.Time) time.Duration {
	if len(m.History) == 0 {
		return firstJoinWithin
	}

	return now.Sub(m.History[0].CompletedAt)
}

// joinsFirst: replicas are about to join, and none is there yet.
func joinsFirst(d *draftPlan, snap ag.Snapshot) bool {
	return slices.ContainsFunc(d.steps, func(s SetupStep) bool {
		return s.kind == stepEndpoints || s.kind == stepAddReplica || s.kind == stepJoin
	}) && !slices.ContainsFunc(snap.Replicas, func(r ag.Replica) bool {
		return r.Mode != ag.ModeConfigurationOnly && r.Remote != nil && r.Remote.Connected
	})
}

// leaveToObjects takes out of the policy what objects say better. While it is not known what they say, nothing joins.
func (s *Setup) leaveToObjects(ctx context.Context, key ag.Key, p ag.Policy) ag.Policy {
	if s == nil || s.Objects == nil {
		return p
	}

	names, err := s.Objects.DatabaseObjects(ctx, key)
	if err != nil {
		p.JoinUndeclared = false
		names = p.Databases
	}

	return objectsync.LeaveToObjects(p, names)
}

func planCopies(d *draftPlan, snap ag.Snapshot, primary *ag.Replica, name string, stalled []string) {
	for i := range snap.Replicas {
		r := &snap.Replicas[i]
		if r.Name == primary.Name || r.Mode == ag.ModeConfigurationOnly || r.Remote == nil {
			continue
		}

		// The primary may list a dropped copy as joined, also after a reseed whose seeding never starts.
		joined := slices.ContainsFunc(r.Remote.Databases, func(x ag.Database) bool {
			return x.Name == name && x.Joined
		})
		overdue := slices.Contains(stalled, r.Name) && repair.CopyDropped(r, name)
		switch {
		case joined && !overdue:
		case !r.Remote.Seeding && d.awaitsCertificate(r):
		case starved(snap, primary, r) == name && (r.Remote.Seeding || !r.Rebuilding()),
			!r.Rebuilding() &&
				starved(snap, primary, r) == "" &&
				((slices.Contains(r.Remote.SeedingFailed, name) && !r.Remote.Seeding) ||
					slices.Contains(stalled, r.Name)):
			d.steps = append(d.steps, SetupStep{kind: stepSeed, replica: r.Name, database: name})
		default:
			if !slices.Contains(d.report.Seeding, r.Name) {
				d.report.Seeding = append(d.report.Seeding, r.Name)
			}

			d.wait("database %s is on its way to %s", name, r.Name)
		}
	}
}

// free: nothing is being copied to this secondary. Only then may a task make way there, or be asked how it has
// ended: that tells whether the database has to be copied again.
func free(r *ag.Replica) bool {
	return r.Local.Role == ag.RoleSecondary &&
		r.Remote != nil &&
		r.Remote.Connected &&
		!r.Remote.Seeding &&
		!r.Rebuilding()
}

// inTheWay: a secondary has a database of that name that is not the group's. One that is RESTORING
// can only be joined to a database that is grouped.
func inTheWay(r *ag.Replica, name string, grouped bool) bool {
	return slices.ContainsFunc(r.Local.UserDatabases, func(x ag.UserDatabase) bool {
		return x.Name == name &&
			!x.Grouped &&
			(x.State == ag.DatabaseOnline || (x.State == ag.DatabaseRestoring && grouped))
	})
}

// underWay: a task for this step had not ended when it was last asked for.
func underWay(m ag.Memory, step SetupStep) bool {
	return slices.ContainsFunc(m.Setup, func(t ag.SetupStep) bool {
		return t.Step == step.String() && t.UnderWay()
	})
}

// oldManagers: some instance manager does not know tasks yet. Then databases join as release
// 0.1.0 let them, by the operator's own login and in the pass.
func oldManagers(snap ag.Snapshot) bool {
	return slices.ContainsFunc(snap.Replicas, func(r ag.Replica) bool {
		return r.Manager.Reach == ag.ReachOK && r.Manager.Level < ag.LevelTasks
	})
}

// spell gives declared databases the names that the primary uses, and databases of the others
// the same ones: whether two names are one is for each server's collation to say. A server is
// asked only where it has no database of exactly that name.
func (s *Setup) spell(ctx context.Context, r *Report) {
	p := s.primary(r)
	if p == "" || len(r.Policy.Databases) == 0 {
		return
	}

	r.Policy.Databases = slices.Clone(r.Policy.Databases)
	r.Snapshot.Replicas = slices.Clone(r.Snapshot.Replicas)
	for i, name := range r.Policy.Databases {
		if primary := r.Snapshot.Find(p); databaseOf(primary, name) < 0 && len(primary.Local.UserDatabases) > 0 {
			if spelled := s.spelled(ctx, r, p, name); spelled != "" {
				name = spelled
				r.Policy.Databases[i] = name
			}
		}

		for j := range r.Snapshot.Replicas {
			l := &r.Snapshot.Replicas[j].Local
			alike := slices.IndexFunc(l.UserDatabases, func(x ag.UserDatabase) bool {
				return strings.EqualFold(x.Name, name)
			})
			if alike < 0 || l.Role != ag.RoleSecondary || databaseOf(&r.Snapshot.Replicas[j], name) >= 0 {
				continue
			}

			if s.spelled(ctx, r, r.Snapshot.Replicas[j].Name, name) == l.UserDatabases[alike].Name {
				l.UserDatabases = slices.Clone(l.UserDatabases)
				l.UserDatabases[alike].Name = name
			}
		}
	}
}

// KeptFrom tells which replica a copy of a database of the group does not come to, and why. The reason is empty when
// that passes without a person.
func KeptFrom(m ag.Memory, database string) (replica, reason, why string) {
	for _, t := range m.Setup {
		name, ok := strings.CutPrefix(t.Step, string(stepMakeWay)+" "+database+" ")
		if ok && !strings.Contains(name, " ") && t.LastError != "" && !t.UnderWay() {
			reason, why = ag.PersonNeeded(t.LastError)
			return name, reason, why
		}
	}

	return "", "", ""
}

func databaseOf(r *ag.Replica, name string) int {
	return slices.IndexFunc(r.Local.UserDatabases, func(x ag.UserDatabase) bool { return x.Name == name })
}

func (s *Setup) spelled(ctx context.Context, r *Report, replica, name string) (spelled string) {
	_ = s.with(ctx, r, replica, statementTimeout, func(ctx context.Context, c mssql.Conn) error {
		row, err := mssql.FirstRow(c.Query(ctx, tsql.SpelledName(name)))
		if row != nil {
			spelled = row.Text(tsql.DatabaseName)
		}

		return err
	})

	return spelled
}

// addDatabase lets a database join. The manager of the primary does it and the next passes ask
// how far it is; where there are older managers the pass does it itself.
func (s *Setup) addDatabase(ctx context.Context, r *Report, step SetupStep) (SetupResult, error) {
	backup, err := s.databaseTask(ctx, r, step, ag.DatabaseTask{Group: r.Policy.Group, Name: step.database})
	result := SetupResult{Backup: backup}
	if err == nil {
		result.Events = told(eventDatabase, "database %s is in group %s", step.database, r.Policy.Group)
	}

	return result, err
}

// createDatabase creates a database that joins later. One that a person has dropped stays dropped.
func (s *Setup) createDatabase(ctx context.Context, r *Report, step SetupStep) (SetupResult, error) {
	result := SetupResult{}
	_, err := s.databaseTask(ctx, r, step, ag.DatabaseTask{Group: r.Policy.Group, Name: step.database, Outside: true})
	if err == nil {
		result.Events = told(eventDatabase,
			"database %s is on %s only: it joins group %s when another replica has joined",
			step.database, step.replica, r.Policy.Group)
	}

	return result, err
}

func (s *Setup) databaseTask(
	ctx context.Context,
	r *Report,
	step SetupStep,
	t ag.DatabaseTask,
) (backup string, err error) {
	seen := r.Snapshot.Find(step.replica)
	if s.Tasks == nil || oldManagers(r.Snapshot) {
		ctx, cancel := context.WithTimeout(ctx, databaseTimeout)
		defer cancel()

		j := Joining{
			Namespace: r.Key.Namespace,
			Resource:  r.Key.Name,
			Replica:   step.replica,
			Dial: func(ctx context.Context) (mssql.Conn, error) {
				return s.Servers.Connect(ctx, r.Key, step.replica, seen.Pod)
			},
			Clock: s.Clock,
			Task:  t,
			Say:   func(string, int) {},
		}
		if t.Copy {
			return "", j.makeWay(ctx)
		}

		return j.add(ctx, false)
	}

	answer, err := s.task(ctx, r, seen, databasePatience,
		ag.Task{
			ID:       taskID(r, step),
			Kind:     ag.TaskDatabase,
			AGUID:    r.Policy.UID,
			Epoch:    r.Authority.Epoch,
			Database: &t,
		})
	// A manager that has not answered in this pass is assumed to continue the task that it had started.
	if err != nil && (answer.State == ag.TaskRunning || (answer.State == "" && underWay(r.Memory, step))) {
		err = &ag.Error{Kind: ag.ErrUnreachable, Message: advice.UnderWay + err.Error()}
	}

	return answer.Backup, err
}

// makeWay looks after a database of the same name on a secondary. Where one was dropped the
// server has given up seeding, and is told to begin again.
func (s *Setup) makeWay(ctx context.Context, r *Report, step SetupStep) error {
	if n := r.Authority.Notes; n != nil && slices.Contains(n.MayHoldMore, step.replica) {
		return ag.NeedPerson(ag.ReasonCopyInTheWay,
			"database %s is outside the group here, and may have commits that a forced failover lost. "+
				"Save what you need from it, then run: %s", step.database, r.Policy.Commands().Reinit(step.replica))
	}

	_, err := s.databaseTask(ctx, r, step, ag.DatabaseTask{Group: r.Policy.Group, Name: step.database, Copy: true})
	if has(err, msgLogTaken) { // the copy was dropped
		return cmp.Or(s.copyAfter(ctx, r, step), err)
	}

	if outdatedCopy(r, step, err) {
		return s.reseedOutdated(ctx, r, step)
	}

	seen := r.Snapshot.Find(step.replica)
	if i := databaseOf(seen, step.database); err != nil ||
		(i >= 0 && (seen.Local.UserDatabases[i].Grouped || seen.Local.UserDatabases[i].State == ag.DatabaseRestoring)) {
		return err
	}

	return s.copyAfter(ctx, r, step)
}

// copyAfter has a database copied to where nothing is in its way any more. While that cannot be asked for, the step
// is still under way: nothing else would tell the next pass.
func (s *Setup) copyAfter(ctx context.Context, r *Report, step SetupStep) error {
	err := s.seedAgain(ctx, r, step)
	if e := mssql.AsError(err); e != nil && e.Kind == ag.ErrUnreachable {
		return &ag.Error{Kind: ag.ErrUnreachable, Message: advice.UnderWay + e.Message}
	}

	return err
}

// seedAgain starts a seeding that was refused, has failed or does not go on: the group needs
// the right to create databases on the target first. A replica that was made by release 0.1.0
// as the first primary never got it. For a seeding that fills the log, the right is withdrawn instead, so
// the same steps end it.
func (s *Setup) seedAgain(ctx context.Context, r *Report, step SetupStep) error {
	seen := r.Snapshot.Find(step.replica)
	var err error
	if s.Tasks != nil && seen.Manager.Level >= ag.LevelTasks {
		err = s.makeMember(ctx, r, step, false) // it is one: what remains is GRANT, by sa, who then owns the copies
	} else {
		err = s.with(ctx, r, step.replica, statementTimeout, func(ctx context.Context, c mssql.Conn) error {
			return mssql.ExecGuarded(ctx, c, tsql.GrantCreateAnyDatabase(r.Policy.Group))
		})
	}

	primary := r.Snapshot.Find(s.primary(r))
	stopped := starved(r.Snapshot, primary, seen)
	for _, batch := range tsql.RetrySeeding(r.Policy.Group, step.replica) {
		if err == nil && (stopped == "" || (seen.Remote != nil && seen.Remote.Seeding)) {
			err = s.onPrimary(ctx, r, batch)
		}
	}

	if err == nil && stopped != "" {
		return seedingStopped(r.Policy, primary, stopped)
	}

	return err
}

// A backup that a task had to leave on a data volume is recorded as a setup step that is never run, so
// that people see it. A restore of the database needs that file until there is a newer full backup.
const (
	keptPrefix = "keep "
	keptFor    = 7 * 24 * time.Hour
)

func keep(m *ag.Memory, step SetupStep, backup string, now time.Time) {
	m.Setup = append(m.Setup, ag.SetupStep{
		Step: keptPrefix + backup + " on " + step.replica +
			" until there is a newer full backup of database " + step.database,
		LastAttemptAt: now,
	})
}

// KeptBackups are the sentences about such backups.
func KeptBackups(m ag.Memory) []string {
	var out []string
	for _, t := range m.Setup {
		if strings.HasPrefix(t.Step, keptPrefix) {
			out = append(out, t.Step)
		}
	}

	return out
}
