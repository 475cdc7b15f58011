package repair

import (
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Before data flows the secondary writes its whole log file: 100 GB take minutes on a fast disk.
func TestALargeCopyGetsTheTimeToBeMade(t *testing.T) {
	t.Parallel()
	snap := ag.Snapshot{Replicas: []ag.Replica{{
		Name:          "mssql-1",
		Mode:          ag.ModeSynchronous,
		SeenByPrimary: &ag.Remote{Connected: true, Databases: []ag.Database{{Name: "app"}}},
	}}}

	remote := snap.Replicas[0].SeenByPrimary
	var w ag.Watch
	for _, x := range []struct {
		name         string
		after        time.Duration
		stream       bool
		copied, size int64
		stalled      bool
	}{
		{name: "nothing is there", after: 0, stream: false, copied: 0, size: 0, stalled: false},
		{name: "the stream begins", after: 4 * time.Minute, stream: true, copied: 0, size: 100e9, stalled: false},
		{
			name:    "the log file is written",
			after:   80 * time.Minute,
			stream:  true,
			copied:  0,
			size:    100e9,
			stalled: false,
		},
		{name: "data flows", after: 100 * time.Minute, stream: true, copied: 1, size: 100e9, stalled: false},
		{name: "and stands still", after: 213 * time.Minute, stream: true, copied: 1, size: 100e9, stalled: false},
		{name: "for too long", after: 214 * time.Minute, stream: true, copied: 1, size: 100e9, stalled: true},
		{name: "the stream has ended", after: 215 * time.Minute, stream: false, copied: 0, size: 0, stalled: false},
		{
			name:    "and the copy does not join",
			after:   220 * time.Minute,
			stream:  false,
			copied:  0,
			size:    0,
			stalled: true,
		},
	} {
		remote.Seeding = x.stream
		remote.SeededBytes = x.copied

		remote.SeedingSize = x.size
		w.Seedings = TrackSeedings(snap, w, ag.Clock{Began: x.after, Ended: x.after})
		if got := slices.Contains(FindStalledSeedings(w, x.after), "mssql-1"); got != x.stalled {
			t.Errorf("%s: stalled %t after %s", x.name, got, x.after)
		}
	}
}

func TestASeedingThatNeverStartsIsRestartedEarlyOnce(t *testing.T) {
	t.Parallel()
	lacking := func(name string) ag.Replica {
		return ag.Replica{
			Name:          name,
			Mode:          ag.ModeSynchronous,
			SeenByPrimary: &ag.Remote{Connected: true, Databases: []ag.Database{{Name: "app"}}},
		}
	}

	snap := ag.Snapshot{Replicas: []ag.Replica{lacking("mssql-1"), lacking("mssql-2")}}
	var w ag.Watch
	for _, x := range []struct {
		name            string
		after           time.Duration
		queued, stalled bool
	}{
		{name: "nothing is there", after: 0, queued: false, stalled: false},
		{name: "not yet", after: 59 * time.Second, queued: false, stalled: false},
		{name: "another one is sent", after: 2 * time.Minute, queued: true, stalled: false},
		{name: "none is sent", after: 3 * time.Minute, queued: false, stalled: true},
		{name: "it was restarted", after: 7 * time.Minute, queued: false, stalled: false},
		{name: "in vain", after: 8 * time.Minute, queued: true, stalled: true},
	} {
		snap.Replicas[1].SeenByPrimary.Seeding = x.queued
		w.Seedings = TrackSeedings(snap, w, ag.Clock{Began: x.after, Ended: x.after})
		if got := slices.Contains(FindStalledSeedings(w, x.after), "mssql-1"); got != x.stalled {
			t.Errorf("%s: stalled %t after %s", x.name, got, x.after)
		}

		if x.stalled {
			w.Seedings = WithRestartedSeeding(w, "mssql-1", x.after)
		}
	}
}

// A seeding takes hours: what would end it is not done, and the other replicas are helped meanwhile.
func TestASeedingKeepsOnlyItsOwnReplicaFromBeingHelped(t *testing.T) {
	t.Parallel()
	g := group(func(r *Replica) { r.SeenByPrimary.Connected = false })

	g.Memory = ill(ag.SymptomNotSynchronizing, 4, 0) // the next step restarts both endpoints
	g.Primary.Local.RequiredToCommit = 0
	for seeded, want := range map[int]string{
		0: "restart endpoints [mssql-1 mssql-0]\n",
		1: "",
		2: "restart endpoints [mssql-1]\n",
	} {
		for i := 1; i < 3; i++ {
			g.Replicas[i].SeenByPrimary.Seeding = i == seeded
		}

		g.Seedings = []ag.SeedingSighting{
			{Replica: "mssql-1", Timeout: time.Hour},
			{Replica: "mssql-2", Timeout: time.Hour},
		}
		if got := text(Next(g)); got != want {
			t.Errorf("a copy to replica %d: got %q, want %q", seeded, got, want)
		}
	}
}

func TestADroppedCopyThatThePrimaryStillListsIsAwaited(t *testing.T) {
	t.Parallel()

	for _, x := range []struct {
		name    string
		reach   ag.Reach
		has     []ag.UserDatabase
		stalled bool
	}{
		{name: "it was dropped", reach: ag.ReachOK, has: nil, stalled: true},
		{name: "it is there", reach: ag.ReachOK, has: []ag.UserDatabase{{Name: "app"}}, stalled: false},
		{name: "the secondary does not respond", reach: ag.ReachUnknown, has: nil, stalled: false},
	} {
		r := ag.Replica{Name: "mssql-1", Mode: ag.ModeSynchronous}
		r.Local.Reach = x.reach
		r.Local.Role = ag.RoleSecondary
		r.Local.UserDatabases = x.has
		r.SeenByPrimary = &ag.Remote{Connected: true, Databases: []ag.Database{{Name: "app", Joined: true}}}
		w := ag.Watch{Seedings: TrackSeedings(ag.Snapshot{Replicas: []ag.Replica{r}}, ag.Watch{}, ag.Clock{})}

		if early := FindStalledSeedings(w, seedingStartTimeout-time.Second); len(early) > 0 {
			t.Errorf("%s: %v stalled before the seeding could start", x.name, early)
		}

		if got := slices.Contains(FindStalledSeedings(w, seedingStartTimeout), r.Name); got != x.stalled {
			t.Errorf("%s: stalled %t, want %t", x.name, got, x.stalled)
		}
	}
}

func TestTrackSeedings_APartialCopyOfUnknownProgressGetsADay(t *testing.T) {
	t.Parallel()

	for want, onReplica := range map[time.Duration][]ag.UserDatabase{
		24 * time.Hour:  {{Name: "orders", State: ag.DatabaseRestoring}},
		5 * time.Minute: nil,
	} {
		snapshot := ag.Snapshot{Replicas: []ag.Replica{{
			Local: ag.Local{Reach: ag.ReachOK, Role: ag.RoleSecondary, UserDatabases: onReplica},
			SeenByPrimary: &ag.Remote{
				Connected:      true,
				Seeding:        true,
				SeedingUnknown: true,
				Databases:      []ag.Database{{Name: "orders"}},
			},
		}}}

		if got := TrackSeedings(snapshot, ag.Watch{}, ag.Clock{}); len(got) != 1 || got[0].Timeout != want {
			t.Errorf("with %v on the replica: got %+v, want %s", onReplica, got, want)
		}
	}
}
