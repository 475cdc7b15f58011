//go:build linux

package simulation

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// rebuildCase is a replica that needs a copy of a busy database. A restore of its full backup takes about
// three minutes.
type rebuildCase struct {
	name   string
	faults []fault
	change func(*plan)
	// restores counts the full and differential backups that are restored, and seedings those of the
	// large database that begin.
	restores, seedings int
	// reason is part of why the store cannot serve, and traced a text of the trace.
	reason, traced string
	// holdsLog: the primary's log grows although nothing is seeded.
	holdsLog bool
	// pauses: a log backup must wait for the copy.
	pauses bool
	// seed is that of a random case, which may take any way to a complete copy.
	seed uint64
}

func TestSlow_Rebuild(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	const s, m = time.Second, time.Minute

	lose := fault{what: "lose-volume", who: "node:2", length: 5 * s}
	and := func(more ...fault) []fault { return append(more, lose) }
	for i, c := range []rebuildCase{
		{name: "lost volume", faults: and(), restores: 1},
		{
			name:     "denied seeding stays",
			faults:   and(),
			restores: 1,
			change: func(p *plan) {
				p.readings.DeniedSeedingStays = true
				p.readings.RefusedStaysOut = true
			},
		},
		{
			name:     "scaling over an outdated volume",
			faults:   []fault{{at: -2 * m, what: "scale", other: "2"}, {what: "scale", other: "3"}},
			restores: 1,
		},
		{
			name: "scaling",
			faults: []fault{
				{at: -2 * m, what: "scale", other: "2"},
				{at: -s, what: "empty-removed"},
				{what: "scale", other: "3"},
			},
			restores: 1,
		},
		{
			name:     "volume of the primary",
			faults:   []fault{{at: 10 * s, what: "lose-volume", who: "primary", length: 5 * s}},
			restores: 1,
		},
		{
			name:     "two replicas",
			faults:   []fault{{what: "lose-volume", who: "node:1", length: 5 * s}},
			restores: 1,
			holdsLog: true,
			change:   func(p *plan) { p.topology = ordinaryTopology(1) },
		},
		{name: "crash of the primary", faults: and(fault{at: 2 * m, what: "kill", who: "primary"}), restores: 1},
		{name: "switchover", faults: and(fault{at: 2 * m, what: "move", who: "node:1"}), restores: 1},
		{name: "restart in the download", faults: and(fault{at: 50 * s, what: "kill", who: "node:2"}), restores: 1},
		{name: "restart in the restore", faults: and(fault{at: 2 * m, what: "kill", who: "node:2"}), restores: 2},
		{
			name:     "newer full backup",
			faults:   and(fault{at: -m, what: "backup-create", who: "primary"}),
			restores: 1,
			holdsLog: true,
		},
		{
			name:     "log backups outrun the restores",
			faults:   and(),
			restores: 1,
			holdsLog: true,
			pauses:   true,
			change: func(p *plan) {
				p.size.rate = 120
				p.backups.request = 2 * s
				p.backups.policy.LogIntervalSeconds = 10
				p.topology.secondDatabase = false // its log backups would hide the pause
			},
		},
		{
			name:     "store away for a while",
			faults:   and(fault{at: 2 * m, what: "store-away", length: 4 * m}),
			restores: 1,
			holdsLog: true,
		},
		{
			name:     "store away at the start",
			faults:   and(fault{what: "store-away", length: 3 * m}),
			seedings: 1,
			reason:   "cannot read the backups",
		},
		{
			name:     "store stays away",
			faults:   and(fault{at: 2 * m, what: "store-away", length: 40 * m}),
			restores: 1,
			seedings: 1,
			reason:   "no progress for 30m",
		},
		{
			name:     "hole",
			faults:   and(fault{at: 100 * s, what: "foreign-log", who: "primary"}),
			restores: 3,
			holdsLog: true,
		},
		{name: "older primary", faults: and(), seedings: 1, change: func(p *plan) { p.of030 = []int{0} }},
		{name: "older replica", faults: and(), seedings: 1, change: func(p *plan) { p.of030 = []int{2} }},
		{
			name:     "seeding fills the log",
			faults:   and(fault{what: "store-away", length: 2 * m}),
			restores: 1,
			seedings: 1,
			reason:   "cannot read the backups",
			traced:   "seeding of database app was stopped",
			change: func(p *plan) {
				p.timings.SeedGigabyte = 5 * m
				p.backups.volume = 70 << 30
			},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			sample(t, i, 100)
			c.run(t)
		})
	}
}

// Up to three faults strike between the loss of a volume and the end of its rebuild.
func TestRebuild_UnderRandomFaults(t *testing.T) {
	t.Parallel()

	const s = time.Second
	for seed := uint64(1); seed <= 30; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			sample(t, 1, 2)
			d := backupsWith(seed).dice("rebuild")

			faults := []fault{{what: "lose-volume", who: "node:2", length: 5 * s}}
			var at time.Duration
			for range 1 + d.IntN(3) {
				at += 20*s + time.Duration(d.IntN(100_000))*time.Millisecond
				f := []fault{
					{what: "kill", who: "primary"},
					{what: "move", who: "node:1"},
					{what: "kill", who: "node:2"},
					{what: "store-away", length: time.Duration(10+d.IntN(240)) * s},
				}[d.IntN(4)]
				f.at = at
				faults = append(faults, f)
			}

			t.Logf("%+v", faults)
			rebuildCase{seed: seed, faults: faults, change: func(p *plan) { p.topology = ordinaryTopology(0) }}.run(t)
		})
	}
}

func (c rebuildCase) run(t *testing.T) {
	t.Helper()

	var faults []fault
	for _, f := range c.faults {
		f.at += quiet + 5*time.Minute
		faults = append(faults, f)
	}

	p := backupsWith(cmp.Or(c.seed, 2), faults...)
	p.strict = true
	p.limit = p.limit + 100*time.Minute
	p.size = &size{gigabytes: 32, rate: 20, modifies: 1, every: 2}
	p.backups.ratio = 0.4
	p.backups.volume = 1 << 40

	p.backups.rate = 256 << 20
	p.timings.BackupGigabyte = 4 * time.Second
	if c.change != nil {
		c.change(&p)
	}

	var seen rebuildWatch
	p.backups.meanwhile = func(b *backups) {
		b.c.w.mu.Lock()
		defer b.c.w.mu.Unlock()
		b.from = b.from.Add(3 * time.Minute) // the first full backup takes that long
		seen.watch(b)
	}
	r := simulate(t, p, passwords(t), c.traced != "" || os.Getenv("SIM_TRACE") != "")
	t.Logf("%+v; log backups paused for %s", seen, r.exam.logPause)

	traced := c.traced == "" ||
		slices.ContainsFunc(r.trace, func(l string) bool { return strings.Contains(l, c.traced) })
	if c.seed != 0 {
		if r.failed() || seen.refused || seen.restores+seen.seedings == 0 {
			t.Error(r.text())
		}

		return
	}

	switch {
	case r.failed():
		t.Errorf("the run has violations\n%s", r.text())
	case !traced:
		t.Errorf("the trace lacks the expected line\n%s", r.text())
	case seen.restores != c.restores:
		t.Errorf("%v restores, want %v\n%s", seen.restores, c.restores, r.text())
	case seen.seedings != c.seedings:
		t.Errorf("%v seedings, want %v\n%s", seen.seedings, c.seedings, r.text())
	case seen.refused:
		t.Errorf("a refusal was seen\n%s", r.text())
	case c.pauses && r.exam.logPause < 15*time.Second:
		t.Errorf("log backups paused for %v, want at least 15s\n%s", r.exam.logPause, r.text())
	case !strings.Contains(seen.reason, c.reason):
		t.Errorf("the reason is %q, want %q in it\n%s", seen.reason, c.reason, r.text())
	case c.reason == "" && seen.reason != "":
		t.Errorf("unexpected reason %q\n%s", seen.reason, r.text())
	case c.seedings == 0 && !c.holdsLog && seen.grown > 1<<30:
		t.Errorf("the log grew by %v bytes\n%s", seen.grown, r.text())
	}
}

// rebuildWatch is what is seen until the group has healed.
type rebuildWatch struct {
	restores, seedings int
	seeding, refused   bool
	reason             string
	// took is the time of the rebuild, and grown what the first server's volume has gained in it.
	took          time.Duration
	before, grown int64
}

func (x *rebuildWatch) watch(b *backups) {
	c := b.c
	if c.check.finished {
		return
	}

	seeding := slices.ContainsFunc(c.check.work.running, func(p piece) bool {
		return p.Kind == engine.WorkSeeding && p.Database == database
	})
	if seeding && !x.seeding {
		x.seedings++
	}

	x.seeding = seeding
	x.restores = int(b.dataRestores)
	for _, n := range c.nodes {
		x.refused = x.refused || n.disk.Files.Refused() > 0
		if !n.alive() {
			continue
		}

		status := n.manager.handler.Status(n.manager.ctx)
		if len(status.Seeds.Stopped) > 0 {
			c.check.work.struck(fault{what: "full log"})
			b.plan.volume = 1 << 40 // a restore needs room for the grown log, also that of the exam
			c.nodes[2].disk.Files.SetCapacity(b.plan.volume)
		}

		for _, r := range status.Rebuilds {
			if r.Failure != "" {
				x.reason = r.Failure
			} else if used, _ := c.nodes[0].disk.Files.Space(); n.index > 0 {
				x.took += time.Second
				if x.before == 0 {
					x.before = used
				}

				x.grown = used - x.before
			}
		}
	}

	c.w.after(time.Second, func() { x.watch(b) })
}
