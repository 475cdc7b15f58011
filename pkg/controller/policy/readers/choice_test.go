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
		r := replica{Name: name, Ready: true, Readable: true, Copies: copiesCurrent, ServesReads: true}
		for _, c := range change {
			c(&r)
		}

		return r
	}
	stale := func(r *replica) { r.Copies = copiesStale }
	unknown := func(r *replica) { r.Copies = copiesUnknown }
	outside := func(r *replica) { r.ServesReads = false }
	notReady := func(r *replica) { r.Ready = false }

	closed := func(r *replica) { r.Readable = false }
	unfit := func(ago time.Duration) func(*replica) {
		return func(r *replica) {
			r.ServesReads = false
			r.LastUnfitAt = now.Add(-ago)
		}
	}
	for name, c := range map[string]struct {
		replicas []replica
		fallback bool
		want     string
	}{
		"all follow": {
			replicas: []replica{primary, secondary("a"), secondary("b")},
			fallback: true,
			want:     "a b",
		},
		"a new one joins at once": {
			replicas: []replica{primary, secondary("a"), secondary("b", outside)},
			fallback: true,
			want:     "a b",
		},
		"one is stale": {
			replicas: []replica{primary, secondary("a", stale), secondary("b")},
			fallback: true,
			want:     "b",
		},
		"one is not ready": {
			replicas: []replica{primary, secondary("a", notReady), secondary("b")},
			fallback: false,
			want:     "b",
		},
		"one returns, 9 s": {
			replicas: []replica{primary, secondary("a", unfit(9*time.Second)), secondary("b")},
			fallback: false,
			want:     "b",
		},
		"one returns, 10 s": {
			replicas: []replica{primary, secondary("a", unfit(10*time.Second)), secondary("b")},
			fallback: false,
			want:     "a b",
		},
		"the primary serves while one returns": {
			replicas: []replica{primary, secondary("a", unfit(time.Second))},
			fallback: true,
			want:     "p",
		},
		"nobody serves while one returns": {
			replicas: []replica{primary, secondary("a", unfit(time.Second))},
			fallback: false,
			want:     "a",
		},
		"none is readable, fallback": {
			replicas: []replica{primary, secondary("a", closed)},
			fallback: true,
			want:     "p",
		},
		"none is readable, no fallback": {
			replicas: []replica{primary, secondary("a", closed)},
			fallback: false,
			want:     "",
		},
		"all stale, fallback": {
			replicas: []replica{primary, secondary("a", stale)},
			fallback: true,
			want:     "p",
		},
		"all stale, no fallback": {
			replicas: []replica{primary, secondary("a", stale)},
			fallback: false,
			want:     "",
		},
		"no primary: who serves goes on": {
			replicas: []replica{secondary("a", unknown), secondary("b", unknown, outside)},
			fallback: true,
			want:     "a",
		},
		"no primary: who does not serve may be stale": {
			replicas: []replica{secondary("a", unknown, outside), secondary("b", unknown, outside)},
			fallback: false,
			want:     "",
		},
		"a promoted secondary serves no more": {
			replicas: []replica{{Name: "p", Ready: true, Primary: true, ServesReads: true}, secondary("a")},
			fallback: true,
			want:     "a",
		},
		"the primary is not ready, copies are old": {
			replicas: []replica{{Name: "p", Primary: true}, secondary("a", stale)},
			fallback: true,
			want:     "",
		},
	} {
		got := chooseReaders(facts{Replicas: c.replicas, FallsBackToPrimary: c.fallback, Now: now})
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
		"no primary":   {remote: nil, maxLag: nil, want: copiesUnknown},
		"disconnected": {remote: &ag.Remote{}, maxLag: nil, want: copiesStale},
		"no databases": {
			remote: &ag.Remote{Connected: true},
			maxLag: ptr.To(int32(1)),
			want:   copiesCurrent,
		},
		"follows": {remote: with(func(*ag.Database) {}), maxLag: nil, want: copiesCurrent},
		"within the limit": {
			remote: with(func(*ag.Database) {}),
			maxLag: ptr.To(int32(30)),
			want:   copiesCurrent,
		},
		"beyond the limit": {
			remote: with(func(d *ag.Database) { d.LagSeconds = 31 }),
			maxLag: ptr.To(int32(30)),
			want:   copiesStale,
		},
		"lag unknown without limit": {
			remote: with(func(d *ag.Database) { d.LagUnknown = true }),
			maxLag: nil,
			want:   copiesCurrent,
		},
		"lag unknown with a limit": {
			remote: with(func(d *ag.Database) { d.LagUnknown = true }),
			maxLag: ptr.To(int32(30)),
			want:   copiesStale,
		},
		"suspended": {
			remote: with(func(d *ag.Database) { d.Suspended = true }),
			maxLag: nil,
			want:   copiesStale,
		},
		"not synchronizing": {
			remote: with(func(d *ag.Database) { d.Sync = ag.SyncNotSynchronizing }),
			maxLag: nil,
			want:   copiesStale,
		},
		"a database is being seeded": {
			remote: with(func(d *ag.Database) {
				d.Joined = false
				d.Sync = ag.SyncUnknown
			}),
			maxLag: nil,
			want:   copiesCurrent,
		},
	} {
		if got := copyStateOf(c.remote, c.maxLag); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}
