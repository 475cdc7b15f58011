//go:build linux

package instance

import (
	"context"
	"time"
)

// loop is work that continues in the background until its context ends.
type loop struct {
	name string
	run  func(context.Context)
	when bool
	// awaited makes the exit wait for the loop. The exit of the container proves that the server is dead, so it waits
	// for no upload (B4). The spool survives that.
	awaited bool
	set     loopSet
}

// loopSet says where a loop runs besides a pod.
type loopSet int

const (
	podOnly   loopSet = iota
	simulated         // in [Loops.Rounds]
	duty              // in [Loops.Duties]
)

// loops returns all loops in the order of their start. The simulation's digests depend on that order.
func (m *manager) loops(grouped bool) []loop {
	const always, awaited, detached = true, true, false
	leased := m.HasLease()
	spooled := m.takesBackups()

	return []loop{
		{name: "write lease", run: m.guard.WriteLeaseRounds, when: grouped, awaited: awaited, set: simulated},
		{name: "Lease", run: m.guard.LeaseRounds, when: leased, awaited: awaited, set: simulated},
		{name: "commit rule", run: m.keeper.KeepRounds, when: leased, awaited: awaited, set: simulated},
		{name: "health check", run: m.guard.HealthLoop, when: grouped, awaited: awaited, set: simulated},
		{name: "queued tasks", run: m.taskRounds, when: always, awaited: awaited, set: simulated},
		{name: "resuming databases", run: m.keeper.ResumeRounds, when: leased, awaited: awaited, set: simulated},
		{name: "endpoint probes", run: m.prober.Rounds, when: leased, awaited: awaited, set: simulated},
		{name: "waking idle databases", run: m.keeper.WakeRounds, when: !leased, awaited: awaited, set: simulated},
		{name: "record of databases", run: m.databases.RecordRounds, when: grouped, awaited: awaited, set: simulated},
		{name: "scheduled backups", run: m.backups.Rounds, when: spooled, awaited: detached, set: simulated},
		{name: "backup tasks", run: m.backups.TaskRounds, when: spooled, awaited: detached, set: simulated},
		{name: "restores", run: m.restorer.Rounds, when: spooled, awaited: detached, set: simulated},
		{name: "server restore", run: m.recoverer.Rounds, when: spooled, awaited: detached, set: simulated},
		{name: "restore tests", run: m.prover.Rounds, when: spooled, awaited: detached, set: simulated},
		{name: "replacing databases", run: m.replacer.Rounds, when: spooled, awaited: detached, set: simulated},
		{name: "seeding from the store", run: m.supplier.Rounds, when: spooled, awaited: detached, set: simulated},
		{name: "number of changes", run: m.changes.Rounds, when: m.changes != nil, awaited: detached, set: simulated},
		{name: "login check and repair", run: m.LoginLoop, when: always, awaited: awaited, set: duty},
		{name: "send and redo queues", run: m.monitor.QueueRounds, when: grouped, awaited: awaited, set: duty},
		{name: "copying logins and jobs", run: m.copier.CopyRounds, when: grouped, awaited: awaited, set: duty},
		{name: "login tasks", run: m.copier.LoginTaskRounds, when: always, awaited: awaited, set: duty},
		{name: "backup history", run: m.databases.BackupRounds, when: always, awaited: awaited, set: duty},
		{name: "survey of databases", run: m.databases.SurveyRounds, when: always, awaited: awaited, set: duty},
		{name: "certificates and master keys", run: m.keys.Rounds, when: always, awaited: detached, set: duty},
		{name: "server settings", run: m.settings.Rounds, when: always, awaited: detached, set: duty},
		{name: "volume usage", run: m.meter.Rounds, when: always, awaited: detached, set: podOnly},
		{name: "log held for secondaries", run: m.meter.HeldLogRounds, when: grouped, awaited: awaited, set: podOnly},
		{
			name:    "logins inside a contained group",
			run:     m.copier.InsideRounds,
			when:    grouped,
			awaited: awaited,
			set:     podOnly,
		},
		{
			name:    "log growth of a standalone server",
			run:     m.databases.LogRounds,
			when:    !grouped,
			awaited: awaited,
			set:     podOnly,
		},
		{name: "closing for a cutover", run: m.closer.Rounds, when: always, awaited: detached, set: podOnly},
		{name: "encryption", run: m.encryptor.Rounds, when: always, awaited: detached, set: podOnly},
		{name: "init scripts", run: m.scripts.Rounds, when: always, awaited: detached, set: podOnly},
		{
			name:    "tasks for Windows logins",
			run:     m.copier.WindowsTaskRounds,
			when:    always,
			awaited: detached,
			set:     podOnly,
		},
		{
			name:    "moving tempdb and releasing volumes",
			run:     m.mounts.Rounds,
			when:    always,
			awaited: detached,
			set:     podOnly,
		},
		{
			name: "deleting abandoned uploads",
			run: func(ctx context.Context) {
				m.uploads.Rounds(ctx, func() time.Time { return m.Clock.Now().Wall }, m.Log)
			},
			when:    always,
			awaited: detached,
			set:     podOnly,
		},
		{name: "statistics for metrics", run: m.stats.Rounds, when: always, awaited: detached, set: podOnly},
		{name: "noticing a detached volume", run: m.watchVolume, when: !grouped, awaited: detached, set: podOnly},
		{name: "fencing by annotation", run: m.fenceLoop, when: m.api != nil, awaited: awaited, set: podOnly},
	}
}
