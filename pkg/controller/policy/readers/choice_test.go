package readers

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestReadersAreLedToSecondariesThatFollow(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 4, 5, 6, 7, 8, 0, time.UTC)
	primary := replica{Name: "p", Ready: true, Primary: true}
	secondary := func(name string, change ...func(*replica)) replica {
		r := replica{Name: name, Ready: true, Readable: true, Copies: copiesCurrent, Serves: true}
		for _, c := range change {
			c(&r)
		}
		return r
	}
	stale := func(r *replica) { r.Copies = copiesStale }
	unknown := func(r *replica) { r.Copies = copiesUnknown }
	outside := func(r *replica) { r.Serves = false }
	notReady := func(r *replica) { r.Ready = false }
	closed := func(r *replica) { r.Readable = false }
	unfit := func(ago time.Duration) func(*replica) {
		return func(r *replica) { r.Serves, r.Unfit = false, now.Add(-ago) }
	}
	for name, c := range map[string]struct {
		replicas          []replica
		fallback, limited bool
		want              string
	}{
		"all follow":                               {[]replica{primary, secondary("a"), secondary("b")}, true, false, "a b"},
		"a new one joins at once":                  {[]replica{primary, secondary("a"), secondary("b", outside)}, true, false, "a b"},
		"one is stale":                             {[]replica{primary, secondary("a", stale), secondary("b")}, true, false, "b"},
		"one is not ready":                         {[]replica{primary, secondary("a", notReady), secondary("b")}, false, false, "b"},
		"one returns, 9 s":                         {[]replica{primary, secondary("a", unfit(9*time.Second)), secondary("b")}, false, false, "b"},
		"one returns, 10 s":                        {[]replica{primary, secondary("a", unfit(10*time.Second)), secondary("b")}, false, false, "a b"},
		"the primary serves while one returns":     {[]replica{primary, secondary("a", unfit(time.Second))}, true, false, "p"},
		"nobody serves while one returns":          {[]replica{primary, secondary("a", unfit(time.Second))}, false, false, "a"},
		"none is readable, fallback":               {[]replica{primary, secondary("a", closed)}, true, false, "p"},
		"none is readable, no fallback":            {[]replica{primary, secondary("a", closed)}, false, false, ""},
		"all stale, fallback":                      {[]replica{primary, secondary("a", stale)}, true, false, "p"},
		"all stale, as in 0.1.0":                   {[]replica{primary, secondary("a", stale)}, false, false, "a"},
		"all stale, with a limit":                  {[]replica{primary, secondary("a", stale)}, false, true, ""},
		"no primary: who serves goes on":           {[]replica{secondary("a", unknown), secondary("b", unknown, outside)}, true, true, "a"},
		"no primary, upgraded meanwhile":           {[]replica{secondary("a", unknown, outside), secondary("b", unknown, outside)}, false, false, "a b"},
		"a promoted secondary serves no more":      {[]replica{{Name: "p", Ready: true, Primary: true, Serves: true}, secondary("a")}, true, false, "a"},
		"the primary is not ready, copies are old": {[]replica{{Name: "p", Primary: true}, secondary("a", stale)}, true, false, "a"},
	} {
		got := choose(facts{Replicas: c.replicas, Fallback: c.fallback, Limited: c.limited, Now: now})
		if text := strings.Join(slices.Sorted(maps.Keys(got)), " "); text != c.want {
			t.Errorf("%s: readers go to %q, want %q", name, text, c.want)
		}
	}
}

func TestCopiesAreJudgedByThePrimary(t *testing.T) {
	t.Parallel()
	follows := ag.Database{Name: "a", Joined: true, Sync: ag.SyncSynchronizing, LagSeconds: 30}
	with := func(change func(*ag.Database)) *ag.Remote {
		d := follows
		change(&d)
		return &ag.Remote{Connected: true, Databases: []ag.Database{follows, d}}
	}
	for name, c := range map[string]struct {
		remote *ag.Remote
		maxLag *int32
		want   copyState
	}{
		"no primary":                 {nil, nil, copiesUnknown},
		"disconnected":               {&ag.Remote{}, nil, copiesStale},
		"no databases":               {&ag.Remote{Connected: true}, ptr.To(int32(1)), copiesCurrent},
		"follows":                    {with(func(*ag.Database) {}), nil, copiesCurrent},
		"within the limit":           {with(func(*ag.Database) {}), ptr.To(int32(30)), copiesCurrent},
		"beyond the limit":           {with(func(d *ag.Database) { d.LagSeconds = 31 }), ptr.To(int32(30)), copiesStale},
		"lag unknown without limit":  {with(func(d *ag.Database) { d.LagUnknown = true }), nil, copiesCurrent},
		"lag unknown with a limit":   {with(func(d *ag.Database) { d.LagUnknown = true }), ptr.To(int32(30)), copiesStale},
		"suspended":                  {with(func(d *ag.Database) { d.Suspended = true }), nil, copiesStale},
		"not synchronizing":          {with(func(d *ag.Database) { d.Sync = ag.SyncNotSynchronizing }), nil, copiesStale},
		"a database is being seeded": {with(func(d *ag.Database) { d.Joined, d.Sync = false, ag.SyncUnknown }), nil, copiesCurrent},
	} {
		if got := copiesOf(c.remote, c.maxLag); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}
