package objectsync_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

func job(name, command string, enabled bool) ag.Job {
	return ag.Job{Name: name, Enabled: enabled, Steps: []ag.JobStep{{Name: "run", Command: command}}}
}

func TestJobs_Plan(t *testing.T) {
	t.Parallel()
	source := objectsync.ObjectList[ag.Job]{
		Complete: true,
		Objects:  []ag.Job{job("nightly", "a", true), job("hourly", "b", true), job("weekly", "c", false)},
		Dropped:  []objectsync.Ref{{Name: "old", LowerCaseName: "old"}},
	}
	here := []ag.Job{
		job("Nightly", "a", false),
		job("hourly", "other", false),
		job("own", "x", true),
		job("old", "y", false),
	}
	begun := objectsync.Record{
		CopyingHasBegun: true,
		Known: []objectsync.Ref{
			{Name: "hourly", LowerCaseName: "hourly"},
			{Name: "old", LowerCaseName: "old"},
		},
	}

	incomplete := source
	incomplete.Complete = false
	for name, x := range map[string]struct {
		source objectsync.ObjectList[ag.Job]
		record objectsync.Record
		mode   objectsync.Mode
		want   []string
	}{
		"only shown": {
			source: source,
			record: begun,
			mode:   objectsync.Report,
			want:   []string{"hourly has other steps", "weekly is missing", "own is only here", "old is only here"},
		},
		"the first comparison": {
			source: source,
			record: objectsync.Record{},
			mode:   objectsync.Sync,
			want:   []string{"create weekly", "hourly has other steps", "own is only here", "old is only here"},
		},
		"to be overwritten": {
			source: source,
			record: objectsync.Record{},
			mode:   objectsync.Overwrite,
			want:   []string{"change hourly", "create weekly", "own is only here", "old is only here"},
		},
		"followed": {
			source: source,
			record: begun,
			mode:   objectsync.Sync,
			want:   []string{"change hourly", "create weekly", "drop old", "own is only here"},
		},
		"the primary may lack what was": {
			source: incomplete,
			record: begun,
			mode:   objectsync.Sync,
			want:   []string{"change hourly", "create weekly", "own is only here", "old is only here"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			changes, differences, _ := objectsync.Jobs.Plan(x.source, 3, here, x.record, x.mode)
			var got []string
			for _, c := range changes {
				switch {
				case c.Old == nil:
					got = append(got, "create "+c.New.Name)
				case c.New == nil:
					got = append(got, "drop "+c.Old.Name)
				default:
					got = append(got, "change "+c.New.Name)
				}
			}

			for _, d := range differences {
				got = append(got, d.Login+" "+d.What)
			}

			if d := cmp.Diff(x.want, got); d != "" {
				t.Error(d)
			}
		})
	}
}

// Two servers take turns. Each time, what a person has enabled or disabled on the primary is so on the next one.
func TestRest_JobsStayAsTheUserLeftThem(t *testing.T) {
	t.Parallel()
	servers := [][]ag.Job{
		{job("nightly", "a", true), job("paused", "b", false)},
		{job("nightly", "a", false), job("paused", "b", false), job("own", "c", true)},
	}
	known := []objectsync.Ref{{Name: "nightly", LowerCaseName: "nightly"}, {Name: "paused", LowerCaseName: "paused"}}
	records := []objectsync.Record{{CopyingHasBegun: true, Known: known}, {CopyingHasBegun: true, Known: known}}

	set := func(i int, names []string, enabled bool) {
		for j := range servers[i] {
			if slices.Contains(names, servers[i][j].Name) {
				servers[i][j].Enabled = enabled
			}
		}
	}
	primary := 0
	for turn := range 10 {
		other := 1 - primary
		var off []string
		records[other], off = objectsync.PlanJobsOnSecondary(servers[other], records[other], servers[primary])
		set(other, off, false)

		if turn == 4 { // a person, just before a crash: the secondary has seen it
			set(primary, []string{"nightly"}, false)
			set(primary, []string{"paused"}, true)
			records[other], _ = objectsync.PlanJobsOnSecondary(servers[other], records[other], servers[primary])
		}

		want := []string{"nightly"}
		if turn >= 4 {
			want = []string{"paused"}
		}

		// The old primary does not know yet who is the next one.
		records[primary], off = objectsync.PlanJobsOnSecondary(servers[primary], records[primary], nil)
		set(primary, off, false)
		set(other, records[other].JobsToEnable, true)

		records[other].JobsToEnable = nil
		for i, l := range servers {
			var runs []string
			for _, j := range l {
				if j.Enabled && j.Name != "own" {
					runs = append(runs, j.Name)
				}
			}

			if i == other && !slices.Equal(runs, want) {
				t.Fatalf("turn %d: the primary %d runs %q, want %q", turn, i, runs, want)
			}

			if i != other && len(runs) > 0 {
				t.Fatalf("turn %d: the secondary %d runs %q, want none", turn, i, runs)
			}
		}

		if i := slices.IndexFunc(servers[1], func(j ag.Job) bool { return j.Name == "own" }); !servers[1][i].Enabled {
			t.Fatal("a job of the server itself was disabled")
		}

		primary = other
	}
}

// A primary whose agent is starting cannot enable them yet: the next one takes them over as they ran before.
func TestDue_AJobThatWaitsIsNotDisabled(t *testing.T) {
	t.Parallel()
	here := []ag.Job{job("nightly", "a", false), job("hourly", "b", true), job("paused", "c", false)}
	known := []objectsync.Ref{
		{Name: "nightly", LowerCaseName: "nightly"},
		{Name: "hourly", LowerCaseName: "hourly"},
		{Name: "paused", LowerCaseName: "paused"},
	}

	primary := objectsync.JobsForNextPrimary(here, objectsync.Record{JobsToEnable: []string{"nightly"}})
	next, _ := objectsync.PlanJobsOnSecondary(here, objectsync.Record{
		Known:        known,
		JobsToEnable: []string{"nightly", "hourly"},
	}, primary)
	if !slices.Equal(next.JobsToEnable, []string{"nightly", "hourly"}) {
		t.Errorf("the next primary runs %q", next.JobsToEnable)
	}
}
