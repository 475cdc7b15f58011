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

// allLoops returns all background loops in the order of their start. The simulation's traces depend on that order.
// inGroup is true if the server is a replica of a group.
func (m *manager) allLoops(inGroup bool) []loop {
	const (
		always     = true
		awaited    = true
		notAwaited = false
	)

	hasLease := m.HasLease()
	hasBackups := m.takesBackups()
	hasSettings := !m.Options.IsExpressWitness // Express lacks some options of the group's edition.

	// Before it exits, the instance manager waits for the awaited loops. set says whether the simulation runs a loop
	// too.
	return []loop{
		{name: "write lease", run: m.guard.WriteLeaseLoop, enabled: inGroup, awaited: awaited, set: simulated},
		{name: "Lease", run: m.guard.LeaseLoop, enabled: hasLease, awaited: awaited, set: simulated},
		{name: "commit rule", run: m.commitRule.RuleLoop, enabled: hasLease, awaited: awaited, set: simulated},
		{name: "health check", run: m.guard.HealthLoop, enabled: always, awaited: awaited, set: simulated},
		{name: "queued tasks", run: m.taskLoop, enabled: always, awaited: awaited, set: simulated},
		{name: "resuming databases", run: m.commitRule.ResumeLoop, enabled: hasLease, awaited: awaited, set: simulated},
		{name: "endpoint probes", run: m.prober.Loop, enabled: hasLease, awaited: awaited, set: simulated},
		{
			name:    "waking idle databases",
			run:     m.commitRule.CheckpointLoop,
			enabled: !hasLease,
			awaited: awaited,
			set:     simulated,
		},
		{name: "record of databases", run: m.databases.RecordLoop, enabled: inGroup, awaited: awaited, set: simulated},
		{name: "scheduled backups", run: m.backups.Loop, enabled: hasBackups, awaited: notAwaited, set: simulated},
		{name: "backup tasks", run: m.backups.TaskLoop, enabled: hasBackups, awaited: notAwaited, set: simulated},
		{name: "restores", run: m.restorer.Loop, enabled: hasBackups, awaited: notAwaited, set: simulated},
		{name: "server restore", run: m.recoverer.Loop, enabled: hasBackups, awaited: notAwaited, set: simulated},
		{name: "restore tests", run: m.restoreTester.Loop, enabled: hasBackups, awaited: notAwaited, set: simulated},
		{name: "replacing databases", run: m.replacer.Loop, enabled: hasBackups, awaited: notAwaited, set: simulated},
		{name: "seeding from the store", run: m.seeder.Loop, enabled: hasBackups, awaited: notAwaited, set: simulated},
		{
			name:    "DNS",
			run:     func(ctx context.Context) { m.prober.WatchNames(ctx, m.lookUp) },
			enabled: inGroup && m.lookUp != nil,
			awaited: notAwaited,
		},
		{
			name:    "number of changes",
			run:     m.changes.Loop,
			enabled: m.changes != nil,
			awaited: notAwaited,
			set:     simulated,
		},
		{name: "login check and repair", run: m.LoginLoop, enabled: always, awaited: awaited, set: operatorSupport},
		{
			name:    "send and redo queues",
			run:     m.monitor.QueueLoop,
			enabled: inGroup,
			awaited: awaited,
			set:     operatorSupport,
		},
		{
			name:    "copying logins and jobs",
			run:     m.copier.CopyLoop,
			enabled: inGroup,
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
			awaited: notAwaited,
			set:     operatorSupport,
		},
		{
			name:    "server settings",
			run:     m.settings.Loop,
			enabled: hasSettings,
			awaited: notAwaited,
			set:     operatorSupport,
		},
		{name: "closed copies", run: m.closedCopiesLoop, enabled: always, awaited: awaited, set: podOnly},
		{name: "volume usage", run: m.meter.Loop, enabled: always, awaited: notAwaited, set: podOnly},
		{name: "log held for secondaries", run: m.meter.HeldLogLoop, enabled: inGroup, awaited: awaited, set: podOnly},
		{
			name:    "logins inside a contained group",
			run:     m.copier.ContainedGroupLoop,
			enabled: inGroup,
			awaited: awaited,
			set:     podOnly,
		},
		{
			name:    "log growth of a standalone server",
			run:     m.databases.LogLoop,
			enabled: !inGroup,
			awaited: awaited,
			set:     podOnly,
		},
		{name: "closing for a cutover", run: m.closer.Loop, enabled: always, awaited: notAwaited, set: podOnly},
		{name: "encryption", run: m.encryptor.Loop, enabled: always, awaited: notAwaited, set: podOnly},
		{name: "init scripts", run: m.scripts.Loop, enabled: always, awaited: notAwaited, set: podOnly},
		{
			name:    "tasks for Windows logins",
			run:     m.copier.WindowsTaskLoop,
			enabled: always,
			awaited: notAwaited,
			set:     podOnly,
		},
		{
			name:    "moving tempdb and releasing volumes",
			run:     m.mounts.Loop,
			enabled: always,
			awaited: notAwaited,
			set:     podOnly,
		},
		{
			name: "deleting abandoned uploads",
			run: func(ctx context.Context) {
				m.uploads.Loop(ctx, func() time.Time { return m.Clock.Now().Wall }, m.Log)
			},
			enabled: always,
			awaited: notAwaited,
			set:     podOnly,
		},
		{name: "statistics for metrics", run: m.stats.Loop, enabled: always, awaited: notAwaited, set: podOnly},
		{name: "outcomes of jobs", run: m.agentJobs.Loop, enabled: always, awaited: notAwaited, set: podOnly},
		{
			name:    "noticing a detached volume",
			run:     m.detachedVolumeLoop,
			enabled: !inGroup,
			awaited: notAwaited,
			set:     podOnly,
		},
		{name: "fencing by annotation", run: m.fenceLoop, enabled: m.api != nil, awaited: awaited, set: podOnly},
	}
}
