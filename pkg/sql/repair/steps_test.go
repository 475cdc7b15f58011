package repair

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// How many steps a replica has behind it is stored, and read by later releases.
func TestTheRepairStepsKeepTheirNumbers(t *testing.T) {
	t.Parallel()
	rungs := func(steps []step) []ag.RepairStep {
		var out []ag.RepairStep
		for _, s := range steps {
			out = append(out, s.kind)
		}

		return out
	}

	want := []ag.RepairStep{ag.RungReseat, ag.RungEndpointOne, ag.RungReseat}
	for range 5 {
		want = append(want, ag.RungOffline, ag.RungBoth, ag.RungReseat)
	}

	want = append(want, ag.RungRejoin, ag.RungReseat, ag.RungReseed, ag.RungReseat)
	if got := rungs(standardSteps()); !slices.Equal(got, want) {
		t.Errorf("got %v\nwant %v", got, want)
	}

	ahead := []ag.RepairStep{
		ag.RungReseat, ag.RungRejoin, ag.RungReseat, ag.RungRejoin, ag.RungReseat, ag.RungRejoin, ag.RungReseat,
		ag.RungRejoin, ag.RungReseat,
	}
	if got := rungs(stepsForReplicaAhead()); !slices.Equal(got, ahead) {
		t.Errorf("of a replica that is ahead: got %v\nwant %v", got, ahead)
	}
}

// The primary's endpoint carries its other secondaries, too: a restart disconnects healthy ones.
func TestTheEndpointOfAPrimaryIsRestartedOnlyWhereThatClosesNothing(t *testing.T) {
	t.Parallel()

	for _, tt := range []struct {
		name        string
		k           int32
		sick, other bool
		want        bool
	}{
		{name: "the other secondary is the one that commits wait for", k: 1, sick: false, other: true, want: false},
		{name: "both are synchronized", k: 1, sick: true, other: true, want: false},
		{name: "only the sick one is", k: 1, sick: true, other: false, want: false},
		{name: "none is, and the databases are closed", k: 1, sick: false, other: false, want: true},
		{
			name:  "one of two that commits wait for is, and the databases are closed",
			k:     2,
			sick:  false,
			other: true,
			want:  true,
		},
		{name: "commits wait for none", k: 0, sick: true, other: true, want: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			g := group(func(sick *Replica) { sick.Synchronized = tt.sick })

			g.Primary.Local.RequiredToCommit = tt.k
			g.Replicas[2].Synchronized = tt.other
			if got := (&pass{Group: g}).mayRestartPrimaryEndpoint(); got != tt.want {
				t.Errorf("got %v", got)
			}
		})
	}
}

// While the primary's endpoint has to stay, nothing but the rejoin ends Msg 41104.
func TestAReplicaThatIsRefusedIsRejoinedSoonerWhereThePrimarysEndpointStays(t *testing.T) {
	t.Parallel()

	for _, healthy := range []bool{true, false} {
		g := group(func(sick *Replica) {
			sick.Local.Role = ag.RoleResolving
			sick.Synchronized = false
		})
		g.Replicas[2].Synchronized = healthy

		g.Memory = ill(ag.SymptomResolving, StepsThroughFirstRound, 0)
		g.Memory.Recoveries[0].LastMsg = ag.MsgResourcePreviousError
		if got := text(Next(g)); strings.Contains(got, "rejoin mssql-1") != healthy {
			t.Errorf("another secondary is synchronized %t: %q", healthy, got)
		}
	}
}

func TestTheRejoinOfARefusedReplicaDoesNotWaitForTheRefusedStep(t *testing.T) {
	t.Parallel()

	for since, wantsRejoin := range map[time.Duration]bool{time.Second: false, refusedReseatPause: true} {
		g := group(func(sick *Replica) {
			sick.Local.Role = ag.RoleResolving
			sick.Synchronized = false
		})
		g.Replicas[2].Synchronized = true

		g.Memory = ill(ag.SymptomResolving, StepsThroughFirstRound, 0)
		g.Memory.Recoveries[0].LastMsg = ag.MsgResourcePreviousError
		g.Memory.Recoveries[0].LastAttemptAt = now.Add(-since)

		if got := text(Next(g)); strings.Contains(got, "rejoin mssql-1") != wantsRejoin {
			t.Errorf("%s after the refusal: %q", since, got)
		}
	}
}

// After a forced failover that rejoin needs a person, who is not kept waiting for steps that cannot help.
func TestAPersonIsAskedSoonWhereOnlyTheRejoinIsLeft(t *testing.T) {
	t.Parallel()
	g := group(func(sick *Replica) {
		sick.Local.Role = ag.RoleResolving
		sick.Synchronized = false
		sick.MayHoldLostCommits = true
		sick.WhyCopiesAreNeeded = "it is needed"
	})

	g.Memory = ill(ag.SymptomResolving, StepsThroughFirstRound, 0)
	g.Memory.Recoveries[0].LastMsg = ag.MsgResourcePreviousError
	if p := Next(g); len(p.Actions) > 0 || !strings.Contains(text(p), "it is needed") {
		t.Errorf("got %q", text(p))
	}
}

func TestRefusedReseatsEndSoonerIfNoSecondaryIsConnected(t *testing.T) {
	t.Parallel()

	for _, isOtherConnected := range []bool{true, false} {
		g := group(func(sick *Replica) {
			sick.Local.Role = ag.RoleResolving
			sick.Synchronized = false
		})
		g.Primary.Local.RequiredToCommit = 0

		if !isOtherConnected {
			g.Replicas[2].Local = ag.Local{Reach: ag.ReachTimeout}
			g.Replicas[2].SeenByPrimary = nil
			g.Replicas[2].Synchronized = false
		}

		g.Memory = ill(ag.SymptomResolving, 1, 0)
		recovery := &g.Memory.Recoveries[0]
		recovery.Since = now.Add(-2 * shortRefusedReseatTimeout)
		recovery.Rung = ag.RungReseatAgain
		recovery.LastMsg = ag.MsgResourcePreviousError

		if got := text(Next(g)); strings.Contains(got, "re-seat mssql-1") != isOtherConnected {
			t.Errorf("another secondary is connected %t: %q", isOtherConnected, got)
		}
	}
}

func TestTheFirstReseatWaitsBrieflyWhileThePrimaryKeepsTheOldSession(t *testing.T) {
	t.Parallel()

	cases := map[string]struct {
		keepsSession bool
		resolvingFor time.Duration
		wantReseat   bool
	}{
		"the session is kept":          {true, 0, false},
		"the session is kept for long": {true, 3 * time.Second, true},
		"the session has ended":        {false, 0, true},
	}

	for name, c := range cases {
		g := group(func(sick *Replica) {
			sick.Local.Role = ag.RoleResolving
			sick.SeenByPrimary.Connected = c.keepsSession
		})
		g.Memory = ill(ag.SymptomResolving, 0, 0)
		g.Memory.Recoveries[0].Since = now.Add(-c.resolvingFor)

		if got := text(Next(g)); strings.Contains(got, "re-seat mssql-1") != c.wantReseat {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestAfterTheLastStepAPersonGetsACommand(t *testing.T) {
	t.Parallel()

	g := group(func(sick *Replica) { sick.Local.Role = ag.RoleResolving })
	g.Memory = ill(ag.SymptomResolving, reseedStepIndex+2, 0)

	if got := text(Next(g)); !strings.Contains(got, g.Policy.Commands().Reinit("mssql-1")) {
		t.Errorf("got %q", got)
	}
}
