package decide

import (
	"slices"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The Lease of a group of three was lost, and mssql-0 has the highest sequence number.
func TestWithoutALeaseAnUnconfirmedNumberDoesNotOutrankLaterCommits(t *testing.T) {
	t.Parallel()

	type state struct {
		term, change int64
		wasPrimary   bool
		log          string
	}

	cases := map[string]struct {
		replicas [3]state
		// rival is the replica that a person is offered first. If it is "", mssql-0 wins.
		rival string
	}{
		"another was primary, with less log": {
			replicas: [3]state{{term: 3, log: "7"}, {term: 2, log: "6"}, {term: 2, wasPrimary: true, log: "6"}},
			rival:    "mssql-2",
		},
		"another has more log": {
			replicas: [3]state{{term: 3, log: "5"}, {term: 2, log: "6"}, {term: 2, log: "5"}},
			rival:    "mssql-1",
		},
		"another has more log, under the same count of promotions": {
			replicas: [3]state{
				{term: 2, change: 1, wasPrimary: true, log: "5"},
				{term: 2, log: "6"},
				{term: 2, log: "5"},
			},
			rival: "mssql-1",
		},
		"it has only restarted alone": {
			replicas: [3]state{{term: 3, wasPrimary: true, log: "6"}, {term: 2, log: "6"}, {term: 2, log: "5"}},
		},
		"it is offline, and shows its slowest secondary": {
			replicas: [3]state{{term: 2, change: 1, log: "5"}, {term: 2, log: "6"}, {term: 2, log: "5"}},
		},
		"a majority has left the earlier primary": {
			replicas: [3]state{
				{term: 3, change: 1, log: "6"},
				{term: 3, log: "6"},
				{term: 2, wasPrimary: true, log: "7"},
			},
		},
	}

	for name, c := range cases {
		in := settledInput(t)
		for i, state := range c.replicas {
			replica := &in.Snapshot.Replicas[i]
			replica.Local.Role = ag.RoleResolving
			replica.Local.Sequence = state.term<<32 + state.change
			replica.Local.Databases[0].HardenedLSN = state.log

			replica.Local.PrimaryName = ""
			if state.wasPrimary {
				replica.Local.PrimaryName = replica.Name
			}
		}

		v := newView(in).withRecreatedRecord()
		winner := v.holdElection(electionOptions{}).winner
		offered := v.whyPersonMustChoose(nil).forceTargets

		if c.rival == "" && winner != "mssql-0" {
			t.Errorf("%s: the winner is %q, want mssql-0", name, winner)
		}

		if c.rival != "" && (winner != "" || !slices.Equal(offered, []string{c.rival, "mssql-0"})) {
			t.Errorf(
				"%s: the winner is %q and a person is offered %v, want a choice of %s",
				name,
				winner,
				offered,
				c.rival,
			)
		}
	}
}
