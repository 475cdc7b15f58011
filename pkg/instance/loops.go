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
	// enabled is false if this run does not need the loop.
	enabled bool
	// awaited makes the instance manager wait for the loop before it exits. Loops that may upload are not awaited: a
	// failover takes the container's exit as proof that the server has stopped, so no upload may delay it (B4). The
	// spool survives an interrupted upload.
	awaited bool
	set     loopSet
}

// loopSet says where a loop runs besides in a real pod.
type loopSet int

const (
	podOnly         loopSet = iota
	simulated               // also in [Loops.SimulatedLoops]
	operatorSupport         // also in [Loops.OperatorSupportLoops]
)

// allLoops returns all background loops in the order of their start. The simulation's digests depend on that order.
// grouped is true if the server is a replica of a group.
func (m *manager) allLoops(grouped bool) []loop {
	const (
		always   = true
		awaited  = true
		detached = false
	)

	leased := m.HasLease()
	spooled := m.takesBackups()

	return []loop{
		{name: "write lease", run: m.guard.WriteLeaseLoop, enabled: grouped, awaited: awaited, set: simulated},
		{name: "Lease", run: m.guard.LeaseLoop, enabled: leased, awaited: awaited, set: simulated},
		{name: "commit rule", run: m.commitRule.RuleLoop, enabled: leased, awaited: awaited, set: simulated},
		{name: "health check", run: m.guard.HealthLoop, enabled: grouped, awaited: awaited, set: simulated},
		{name: "queued tasks", run: m.taskLoop, enabled: always, awaited: awaited, set: simulated},
		{name: "resuming databases", run: m.commitRule.ResumeLoop, enabled: leased, awaited: awaited, set: simulated},
		{name: "endpoint probes", run: m.prober.Loop, enabled: leased, awaited: awaited, set: simulated},
		{
			name:    "waking idle databases",
			run:     m.commitRule.CheckpointLoop,
			enabled: !leased,
			awaited: awaited,
			set:     simulated,
		},
		{name: "record of databases", run: m.databases.RecordLoop, enabled: grouped, awaited: awaited, set: simulated},
		{name: "scheduled backups", run: m.backups.Loop, enabled: spooled, awaited: detached, set: simulated},
		{name: "backup tasks", run: m.backups.TaskLoop, enabled: spooled, awaited: detached, set: simulated},
		{name: "restores", run: m.restorer.Loop, enabled: spooled, awaited: detached, set: simulated},
		{name: "server restore", run: m.recoverer.Loop, enabled: spooled, awaited: detached, set: simulated},
		{name: "restore tests", run: m.restoreTester.Loop, enabled: spooled, awaited: detached, set: simulated},
		{name: "replacing databases", run: m.replacer.Loop, enabled: spooled, awaited: detached, set: simulated},
		{name: "seeding from the store", run: m.seeder.Loop, enabled: spooled, awaited: detached, set: simulated},
		{name: "number of changes", run: m.changes.Loop, enabled: m.changes != nil, awaited: detached, set: simulated},
		{name: "login check and repair", run: m.LoginLoop, enabled: always, awaited: awaited, set: operatorSupport},
		{
			name:    "send and redo queues",
			run:     m.monitor.QueueLoop,
			enabled: grouped,
			awaited: awaited,
			set:     operatorSupport,
		},
		{
			name:    "copying logins and jobs",
			run:     m.copier.CopyLoop,
			enabled: grouped,
			awaited: awaited,
			set:     operatorSupport,
		},
		{name: "login tasks", run: m.copier.LoginTaskLoop, enabled: always, awaited: awaited, set: operatorSupport},
		{name: "backup history", run: m.databases.BackupLoop, enabled: always, awaited: awaited, set: operatorSupport},
		{
			name:    "survey of databases",
			run:     m.databases.SurveyLoop,
			enabled: always,
			awaited: awaited,
			set:     operatorSupport,
		},
		{
			name:    "certificates and master keys",
			run:     m.keys.Loop,
			enabled: always,
			awaited: detached,
			set:     operatorSupport,
		},
		{name: "server settings", run: m.settings.Loop, enabled: always, awaited: detached, set: operatorSupport},
		{name: "volume usage", run: m.meter.Loop, enabled: always, awaited: detached, set: podOnly},
		{name: "log held for secondaries", run: m.meter.HeldLogLoop, enabled: grouped, awaited: awaited, set: podOnly},
		{
			name:    "logins inside a contained group",
			run:     m.copier.InsideLoop,
			enabled: grouped,
			awaited: awaited,
			set:     podOnly,
		},
		{
			name:    "log growth of a standalone server",
			run:     m.databases.LogLoop,
			enabled: !grouped,
			awaited: awaited,
			set:     podOnly,
		},
		{name: "closing for a cutover", run: m.closer.Loop, enabled: always, awaited: detached, set: podOnly},
		{name: "encryption", run: m.encryptor.Loop, enabled: always, awaited: detached, set: podOnly},
		{name: "init scripts", run: m.scripts.Loop, enabled: always, awaited: detached, set: podOnly},
		{
			name:    "tasks for Windows logins",
			run:     m.copier.WindowsTaskLoop,
			enabled: always,
			awaited: detached,
			set:     podOnly,
		},
		{
			name:    "moving tempdb and releasing volumes",
			run:     m.mounts.Loop,
			enabled: always,
			awaited: detached,
			set:     podOnly,
		},
		{
			name: "deleting abandoned uploads",
			run: func(ctx context.Context) {
				m.uploads.Loop(ctx, func() time.Time { return m.Clock.Now().Wall }, m.Log)
			},
			enabled: always,
			awaited: detached,
			set:     podOnly,
		},
		{name: "statistics for metrics", run: m.stats.Loop, enabled: always, awaited: detached, set: podOnly},
		{
			name:    "noticing a detached volume",
			run:     m.detachedVolumeLoop,
			enabled: !grouped,
			awaited: detached,
			set:     podOnly,
		},
		{name: "fencing by annotation", run: m.fenceLoop, enabled: m.api != nil, awaited: awaited, set: podOnly},
	}
}
