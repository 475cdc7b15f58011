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
		{name: "write lease", run: m.guard.WriteLeaseLoop, when: grouped, awaited: awaited, set: simulated},
		{name: "Lease", run: m.guard.LeaseLoop, when: leased, awaited: awaited, set: simulated},
		{name: "commit rule", run: m.commitRule.RuleLoop, when: leased, awaited: awaited, set: simulated},
		{name: "health check", run: m.guard.HealthLoop, when: grouped, awaited: awaited, set: simulated},
		{name: "queued tasks", run: m.taskLoop, when: always, awaited: awaited, set: simulated},
		{name: "resuming databases", run: m.commitRule.ResumeLoop, when: leased, awaited: awaited, set: simulated},
		{name: "endpoint probes", run: m.prober.Loop, when: leased, awaited: awaited, set: simulated},
		{name: "waking idle databases", run: m.commitRule.WakeLoop, when: !leased, awaited: awaited, set: simulated},
		{name: "record of databases", run: m.databases.RecordLoop, when: grouped, awaited: awaited, set: simulated},
		{name: "scheduled backups", run: m.backups.Loop, when: spooled, awaited: detached, set: simulated},
		{name: "backup tasks", run: m.backups.TaskLoop, when: spooled, awaited: detached, set: simulated},
		{name: "restores", run: m.restorer.Loop, when: spooled, awaited: detached, set: simulated},
		{name: "server restore", run: m.recoverer.Loop, when: spooled, awaited: detached, set: simulated},
		{name: "restore tests", run: m.restoreTester.Loop, when: spooled, awaited: detached, set: simulated},
		{name: "replacing databases", run: m.replacer.Loop, when: spooled, awaited: detached, set: simulated},
		{name: "seeding from the store", run: m.seeder.Loop, when: spooled, awaited: detached, set: simulated},
		{name: "number of changes", run: m.changes.Loop, when: m.changes != nil, awaited: detached, set: simulated},
		{name: "login check and repair", run: m.LoginLoop, when: always, awaited: awaited, set: duty},
		{name: "send and redo queues", run: m.monitor.QueueLoop, when: grouped, awaited: awaited, set: duty},
		{name: "copying logins and jobs", run: m.copier.CopyLoop, when: grouped, awaited: awaited, set: duty},
		{name: "login tasks", run: m.copier.LoginTaskLoop, when: always, awaited: awaited, set: duty},
		{name: "backup history", run: m.databases.BackupLoop, when: always, awaited: awaited, set: duty},
		{name: "survey of databases", run: m.databases.SurveyLoop, when: always, awaited: awaited, set: duty},
		{name: "certificates and master keys", run: m.keys.Loop, when: always, awaited: detached, set: duty},
		{name: "server settings", run: m.settings.Loop, when: always, awaited: detached, set: duty},
		{name: "volume usage", run: m.meter.Loop, when: always, awaited: detached, set: podOnly},
		{name: "log held for secondaries", run: m.meter.HeldLogLoop, when: grouped, awaited: awaited, set: podOnly},
		{
			name:    "logins inside a contained group",
			run:     m.copier.InsideLoop,
			when:    grouped,
			awaited: awaited,
			set:     podOnly,
		},
		{
			name:    "log growth of a standalone server",
			run:     m.databases.LogLoop,
			when:    !grouped,
			awaited: awaited,
			set:     podOnly,
		},
		{name: "closing for a cutover", run: m.closer.Loop, when: always, awaited: detached, set: podOnly},
		{name: "encryption", run: m.encryptor.Loop, when: always, awaited: detached, set: podOnly},
		{name: "init scripts", run: m.scripts.Loop, when: always, awaited: detached, set: podOnly},
		{
			name:    "tasks for Windows logins",
			run:     m.copier.WindowsTaskLoop,
			when:    always,
			awaited: detached,
			set:     podOnly,
		},
		{
			name:    "moving tempdb and releasing volumes",
			run:     m.mounts.Loop,
			when:    always,
			awaited: detached,
			set:     podOnly,
		},
		{
			name: "deleting abandoned uploads",
			run: func(ctx context.Context) {
				m.uploads.Loop(ctx, func() time.Time { return m.Clock.Now().Wall }, m.Log)
			},
			when:    always,
			awaited: detached,
			set:     podOnly,
		},
		{name: "statistics for metrics", run: m.stats.Loop, when: always, awaited: detached, set: podOnly},
		{name: "noticing a detached volume", run: m.watchVolume, when: !grouped, awaited: detached, set: podOnly},
		{name: "fencing by annotation", run: m.fenceLoop, when: m.api != nil, awaited: awaited, set: podOnly},
	}
}
