package chain_test

import (
	"encoding/json"
	"errors"
	"math/big"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// minute counts from an hour before Berlin's clock goes back.
func minute(n int) time.Time { return time.Date(2026, 10, 25, 0, n, 0, 0, time.UTC) }

func lsn(block uint32) chain.LSN { return chain.NewLSN(35, block, 1) }

// set makes a set whose kind is the first letter of its ID. Differentials have the base f1.
func set(id string, at int, first, last uint32, changes ...func(*chain.Set)) chain.Set {
	s := chain.Set{
		ID:        id,
		SetGUID:   id,
		Kind:      map[byte]chain.Kind{'f': chain.Full, 'd': chain.Differential, 'l': chain.Log}[id[0]],
		BaseGUID:  "f1",
		Database:  "orders",
		FirstLSN:  lsn(first),
		LastLSN:   lsn(last),
		FirstFork: "a",
		LastFork:  "a",
		End:       minute(at),
		Finish:    minute(at),
		Epoch:     1,
	}
	for _, change := range changes {
		change(&s)
	}

	return s
}

func secondTerm(s *chain.Set) {
	s.Epoch, s.PreviousEpoch, s.TermSince, s.TermStartLSN = 2, 1, minute(25), lsn(2).Block()
}

func forced(s *chain.Set) {
	secondTerm(s)
	s.TermForced, s.LastFork, s.ForkPointLSN = true, "b", lsn(2)
}

func berlin(s *chain.Set) { s.Zone = "Europe/Berlin" }
func simple(s *chain.Set) { s.RecoveryModel = chain.Simple }

func TestPlan(t *testing.T) {
	t.Parallel()
	f1 := set("f1", 0, 1, 1)
	l1 := set("l1", 10, 1, 2)
	plain := []chain.Set{f1, l1, set("d1", 15, 3, 3), set("l2", 20, 2, 4), set("l3", 30, 4, 5)}
	holed := []chain.Set{f1, l1, set("d1", 25, 4, 4), set("l3", 30, 3, 5)}
	bulk := []chain.Set{f1, l1, set("l2", 20, 2, 3, func(s *chain.Set) { s.BulkLogged = true }), set("l3", 30, 3, 4)}

	lost := []chain.Set{f1, l1, set("l2", 20, 2, 3), set("l3", 30, 2, 4, forced)}
	doubled := []chain.Set{f1, set("l1", 55, 1, 2, berlin), set("l2", 65, 2, 3, berlin), set("l3", 90, 3, 4, berlin)}
	for _, c := range []struct {
		name    string
		sets    []chain.Set
		at      time.Time
		refused []string
		want    string
	}{
		{name: "a log", sets: plain, at: minute(5), refused: nil, want: "f1 l1@2026-10-25T00:05:00.000"},
		{
			name:    "a differential",
			sets:    plain,
			at:      minute(25),
			refused: nil,
			want:    "f1 d1 l2 l3@2026-10-25T00:25:00.000",
		},
		{
			name:    "a datetime does not round up",
			sets:    plain,
			at:      minute(5).Add(999 * time.Millisecond),
			refused: nil,
			want:    "f1 l1@2026-10-25T00:05:00.997",
		},
		{name: "latest", sets: plain, at: time.Time{}, refused: nil, want: "f1 d1 l2 l3"},
		{name: "refused", sets: plain, at: time.Time{}, refused: []string{"d1"}, want: "f1 l1 l2 l3"},
		{
			name:    "latest behind a hole",
			sets:    plain,
			at:      time.Time{},
			refused: []string{"l2"},
			want: "f1 d1|the backups of orders after 2026-10-25T00:15:00Z, until " +
				"2026-10-25T00:30:00Z, cannot be restored: a backup that they need is missing",
		},
		{
			name:    "too early",
			sets:    plain,
			at:      minute(-1),
			refused: nil,
			want:    "TooEarly: the earliest restorable time is 2026-10-25T00:00:00Z",
		},
		{
			name:    "too late",
			sets:    plain,
			at:      minute(31),
			refused: nil,
			want:    "TooLate: the latest restorable time is 2026-10-25T00:30:00Z",
		},
		{
			name:    "in a hole",
			sets:    holed,
			at:      minute(20),
			refused: nil,
			want:    "MissingLog: the nearest restorable times are 2026-10-25T00:10:00Z and 2026-10-25T00:25:00Z",
		},
		{name: "no full", sets: plain[1:], at: minute(5), refused: nil, want: "NoFullBackup: "},
		{name: "nothing", sets: nil, at: minute(5), refused: nil, want: "NoBackups: "},
		{
			name:    "damaged log",
			sets:    []chain.Set{f1, l1, set("l2", 20, 2, 3, func(s *chain.Set) { s.Damaged = true })},
			at:      minute(15),
			refused: nil,
			want:    "TooLate: the latest restorable time is 2026-10-25T00:10:00Z",
		},
		{
			name:    "damaged full",
			sets:    []chain.Set{f1, set("f2", 5, 2, 2, func(s *chain.Set) { s.Damaged = true }), l1},
			at:      time.Time{},
			refused: nil,
			want:    "f1 l1",
		},
		{name: "quiet", sets: []chain.Set{f1, l1, set("l2", 70, 2, 2)}, at: minute(40), refused: nil, want: "f1 l1"},
		{
			name:    "in a bulk-logged log",
			sets:    bulk,
			at:      minute(15),
			refused: nil,
			want:    "BulkLogged: the nearest restorable times are 2026-10-25T00:10:00Z and 2026-10-25T00:20:00Z",
		},
		{name: "at its end", sets: bulk, at: minute(20), refused: nil, want: "f1 l1 l2"},
		{
			name:    "SIMPLE",
			sets:    []chain.Set{set("f1", 0, 1, 1, simple), set("d1", 10, 2, 2, simple), set("d2", 20, 3, 3, simple)},
			at:      minute(15),
			refused: nil,
			want:    "f1 d1|orders is restorable to 2026-10-25T00:10:00Z only (SIMPLE recovery)",
		},
		{
			name:    "a dying primary's log",
			sets:    []chain.Set{f1, l1, set("l2", 20, 2, 3), set("l3", 30, 2, 4, secondTerm)},
			at:      time.Time{},
			refused: nil,
			want:    "f1 l1 l3",
		},
		{
			name:    "the abandoned branch",
			sets:    lost,
			at:      minute(15),
			refused: nil,
			want: "f1 l1 l2@2026-10-25T00:15:00.000|a forced failover may have lost commits between " +
				"2026-10-25T00:10:00Z and 2026-10-25T00:25:00Z (15m); this restore follows the abandoned branch, " +
				"which has them",
		},
		{
			name: "an abandoned branch with the only full backup",
			sets: []chain.Set{
				set("f2", 15, 3, 3, func(s *chain.Set) { s.TermSince = minute(1) }),
				set("l2", 20, 2, 4),
				lost[3],
			},
			at:      minute(18),
			refused: nil,
			want: "f2 l2@2026-10-25T00:18:00.000|a forced failover may have lost commits between " +
				"2026-10-25T00:01:00Z and 2026-10-25T00:25:00Z (24m); this restore follows the abandoned branch, " +
				"which has them",
		},
		{
			name:    "the surviving branch",
			sets:    lost,
			at:      minute(22),
			refused: nil,
			want: "f1 l1 l3@2026-10-25T00:22:00.000|a forced failover may have lost commits between " +
				"2026-10-25T00:10:00Z and 2026-10-25T00:25:00Z (15m); " +
				"this restore follows the database that survived, " +
				"which may lack them",
		},
		{name: "the first 02:20", sets: doubled, at: minute(20), refused: nil, want: "f1 l1@2026-10-25T02:20:00.000"},
		{
			name:    "the second 02:20",
			sets:    doubled,
			at:      minute(80),
			refused: nil,
			want:    "f1 l1 l2 l3@2026-10-25T02:20:00.000",
		},
		{
			name:    "the log across the change",
			sets:    doubled,
			at:      minute(62),
			refused: nil,
			want:    "DoubledHour: the nearest restorable times are 2026-10-25T00:55:00Z and 2026-10-25T01:05:00.001Z",
		},
		{
			name:    "unknown zone",
			sets:    []chain.Set{f1, set("l1", 10, 1, 2, func(s *chain.Set) { s.Zone = "Mars" })},
			at:      minute(5),
			refused: nil,
			want:    "UnknownZone: the latest restorable time is 2026-10-25T00:00:00Z",
		},
	} {
		r, err := chain.Plan(chain.Archive{Sets: c.sets}, "orders", c.at, c.refused)
		got := strings.Join(append([]string{ids(r)}, r.Notes...), "|")
		if u, ok := errors.AsType[*chain.Unreachable](err); ok {
			_, nearest, _ := strings.Cut(u.Error(), "; ")
			got = string(u.Reason) + ": " + nearest
		}

		if got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}

func TestKeep(t *testing.T) {
	t.Parallel()

	weeks := []chain.Set{
		set("f1", 0, 1, 1),
		set("l1", 10, 1, 2),
		set("f2", 15, 3, 3),
		set("l2", 20, 2, 4),
		set("l3", 30, 4, 5),
	}
	for _, c := range []struct {
		name     string
		sets     []chain.Set
		existing []string
		from     int
		want     string
	}{
		{name: "the chain of the oldest moment", sets: weeks, existing: nil, from: 25, want: "f2 l2 l3"},
		{
			name:     "an old chain of a database that exists",
			sets:     weeks,
			existing: []string{"orders"},
			from:     99,
			want:     "f2 l2 l3",
		},
		{name: "a database that is gone", sets: weeks, existing: nil, from: 99, want: ""},
		{
			name:     "no proof",
			sets:     slices.Delete(slices.Clone(weeks), 3, 4),
			existing: nil,
			from:     25,
			want:     "f1 l1 f2 l3 held",
		},
		{
			name:     "the base of a differential",
			sets:     append(weeks[:5:5], set("d1", 40, 6, 6)),
			existing: nil,
			from:     25,
			want:     "f1 f2 l2 l3 d1",
		},
		{
			name:     "only full backups",
			sets:     []chain.Set{weeks[0], weeks[2], set("f3", 40, 6, 6)},
			existing: nil,
			from:     25,
			want:     "f2 f3",
		},
	} {
		kept := chain.Keep(chain.Archive{Sets: c.sets}, c.existing, minute(c.from))
		var got []string
		for _, s := range c.sets {
			if kept.IDs[s.ID] {
				got = append(got, s.ID)
			}
		}

		if len(kept.KeptWhole) > 0 {
			got = append(got, "held")
		}

		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: kept %v, want %s", c.name, got, c.want)
		}
	}
}

func TestContinues(t *testing.T) {
	t.Parallel()

	known := chain.Archive{Sets: []chain.Set{set("l1", 10, 1, 2), set("l2", 20, 2, 3)}}
	for name, c := range map[string]struct {
		next chain.Set
		want chain.Reason
	}{
		"touching":                 {next: set("l3", 30, 3, 4), want: ""},
		"empty":                    {next: set("l3", 30, 3, 3), want: ""},
		"after a foreign backup":   {next: set("l3", 30, 4, 5), want: chain.MissingLog},
		"after a forced failover":  {next: set("l3", 30, 2, 4, forced), want: ""},
		"after the dying log only": {next: set("l3", 30, 3, 4, secondTerm), want: chain.MissingLog},
		"after an unknown term": {
			next: set("l3", 30, 3, 4, func(s *chain.Set) {
				s.Epoch = 3
				s.PreviousEpoch = 2
			}),
			want: chain.BrokenLine,
		},
		"after a restore in itself": {
			next: set("l3", 30, 2, 4, func(s *chain.Set) { s.LastFork, s.ForkPointLSN = "b", lsn(3) }),
			want: chain.BrokenLine,
		},
	} {
		var got chain.Reason
		if hole := chain.FindHoleBefore(known, c.next); hole != nil {
			got = hole.Reason
		}

		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func FuzzLSN(f *testing.F) {
	f.Add("35000000012800001", "35000000012800002")
	f.Add("9999999999999999999999999", "0000000000000000001")
	f.Add("1e5", "-1")
	f.Add("1+00000000000001", "")
	f.Fuzz(func(t *testing.T, a, b string) {
		x, errA := chain.ParseLSN(a)
		if digits := a != "" && len(a) <= 25 && strings.Trim(a, "0123456789") == ""; digits != (errA == nil) {
			t.Fatalf("ParseLSN(%q): %v", a, errA)
		}

		y, errB := chain.ParseLSN(b)
		if errA != nil || errB != nil {
			return
		}

		bigX, _ := new(big.Int).SetString(a, 10)
		bigY, _ := new(big.Int).SetString(b, 10)
		if text, _ := json.Marshal(x); x.Compare(y) != bigX.Cmp(bigY) || string(text) != `"`+bigX.String()+`"` {
			t.Errorf("%s against %s is %d, and it is written as %s", a, b, x.Compare(y), text)
		}
	})
}
