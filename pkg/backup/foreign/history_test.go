package foreign

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

func called(name string) func(*File) { return func(f *File) { f.Headers[0].Database = name } }

// on gives a set its server and recovery fork.
func on(server, fork string) func(*File) {
	return func(f *File) { f.Headers[0].Source, f.Headers[0].FirstFork, f.Headers[0].LastFork = server, fork, fork }
}

// crossing makes a log leave the fork 1 at its start.
func crossing(f *File) {
	f.Headers[0].FirstFork, f.Headers[0].ForkPointLSN = "1", f.Headers[0].FirstLSN
}

var (
	prod     = on("PROD", "1")
	original = []File{
		file("f", chain.Full, 0, 0, prod),
		file("1", chain.Log, 1, 1, prod),
		file("2", chain.Log, 2, 2, prod),
	}
	testCopy = file("c", chain.Full, 7, 9, on("TEST", "2"))
)

func keys(steps []chain.Step) (all []string) {
	for _, s := range steps {
		all = append(all, s.Set.ID)
	}

	return all
}

func TestChoose_KnowsADatabaseByItsHistory(t *testing.T) {
	t.Parallel()
	shop := called("Shop")
	otherFamily := func(f *File) { f.Headers[0].Family = "B" }

	renamed := file("3", chain.Log, 3, 3, prod, shop)
	forked := file("x", chain.Log, 2, 9, on("TEST", "2"), crossing)
	for name, c := range map[string]struct {
		more         []File
		wanted, want string
	}{
		"another spelling": {
			more:   []File{file("3", chain.Log, 3, 3, prod, called("SALES"))},
			wanted: "",
			want:   "Sales [f 1 2 3] [] []",
		},
		"another replica": {
			more:   []File{file("3", chain.Log, 3, 3, on("PROD2", "1"), called("sales"))},
			wanted: "Sales",
			want:   "Sales [f 1 2 3] [] []",
		},
		"renamed, by the old name": {
			more:   []File{renamed},
			wanted: "Sales",
			want:   "Sales [f 1 2 3] [] [Sales was renamed to Shop",
		},
		"renamed, by the new name": {more: []File{renamed}, wanted: "shop", want: "Shop [f 1 2 3] []"},
		"renamed and back": {
			more:   []File{renamed, file("4", chain.Log, 4, 4, prod)},
			wanted: "",
			want:   "Sales [f 1 2 3 4] []",
		},
		"renamed, a differential": {
			more: []File{
				file("d", chain.Differential, 5, 5, prod, shop, func(f *File) { f.Headers[0].BaseGUID = "f" }),
			},
			wanted: "Sales",
			want:   "[f d] []",
		},
		"perhaps renamed": {
			more:   []File{file("g", chain.Full, 5, 5, prod, shop)},
			wanted: "Sales",
			want:   "Sales@1 or Shop@1",
		},
		"an attached copy": {
			more:   []File{file("x", chain.Log, 2, 2, prod, shop), file("y", chain.Log, 3, 3, prod, shop)},
			wanted: "Sales",
			want:   "[f 1 2] [] []",
		},
		"attached on another server": {
			more:   []File{file("x", chain.Log, 3, 3, on("TEST", "1"), shop)},
			wanted: "Sales",
			want:   "Sales@1 or Shop@1",
		},
		"attached with its own GUID": {
			more:   []File{file("x", chain.Log, 3, 3, prod, shop, func(f *File) { f.Headers[0].Binding = "B" })},
			wanted: "Sales",
			want:   "Sales@1 or Shop@1",
		},
		"renamed to make room": {
			more:   []File{renamed, file("g", chain.Full, 7, 9, on("PROD", "2"))},
			wanted: "Shop",
			want:   "[f 1 2 3] []",
		},
		"a newer copy": {
			more:   []File{testCopy},
			wanted: "",
			want:   "Sales@2 from TEST until 2026-10-25 02:09:00 (c), Sales@1 from PROD until 2026-10-25 02:02:00 (2)",
		},
		"an older copy": {
			more:   []File{file("c", chain.Full, 7, 1, on("TEST", "2"))},
			wanted: "Sales",
			want:   "Sales@1 or Sales@2",
		},
		"a copy in another spelling": {
			more:   []File{file("c", chain.Full, 7, 9, on("TEST", "2"), called("sales"))},
			wanted: "Sales",
			want:   "Sales@1 or sales@2",
		},
		"two servers of one name": {
			more:   []File{file("c", chain.Full, 7, 1, on("PROD", "2"))},
			wanted: "",
			want:   "Sales@1 or Sales@2",
		},
		"a copy with only logs": {more: []File{forked}, wanted: "", want: "Sales@1 or Sales@2"},
		"the original is chosen": {
			more:   []File{testCopy},
			wanted: "sales@1",
			want:   "Sales [f 1 2] [] [] [Sales@2 from TEST",
		},
		"the copy is chosen": {
			more:   []File{testCopy},
			wanted: "Sales@2",
			want:   "Sales [c] [] [] [Sales@1 from PROD",
		},
		"the copy's logs are chosen": {more: []File{forked}, wanted: "Sales@2", want: "Sales [f 1 x] []"},
		"an unknown history is chosen": {
			more:   []File{testCopy},
			wanted: "Sales@3",
			want:   "no backup of a user database Sales@3",
		},
		"a copy of another name": {
			more:   []File{file("c", chain.Full, 7, 9, on("PROD", "2"), shop)},
			wanted: "Sales",
			want:   "[f 1 2] [] [] []",
		},
		"a case-sensitive server": {
			more:   []File{file("c", chain.Full, 7, 9, on("PROD", "2"), called("sales"), otherFamily)},
			wanted: "Sales",
			want:   "[f 1 2] []",
		},
		"restored to a point in time": {
			more:   []File{file("x", chain.Log, 2, 9, on("PROD", "2"), crossing)},
			wanted: "",
			want:   "[f 1 x] [] [Sales was restored",
		},
		"restored, a new full backup": {
			more:   []File{file("g", chain.Full, 1, 9, on("PROD", "2"))},
			wanted: "",
			want:   "[g] [] [Sales was restored",
		},
		"a missing stripe": {
			more:   []File{file("3", chain.Log, 3, 3, prod, func(f *File) { f.Stripes = 2 })},
			wanted: "",
			want:   "can be read; add the other files of that backup]",
		},
	} {
		d, obstacles := NewCatalog(append(c.more, original...)).Choose(c.wanted, "new")
		got := fmt.Sprint(obstacles)
		if d != nil {
			r, obstacles := d.Plan()
			got = fmt.Sprint(obstacles)
			if len(obstacles) == 0 {
				_, notes := d.CheckFeatures(r.Steps, Target{})
				got = fmt.Sprintln(d.Name, keys(r.Steps), d.Gap(r.Steps[len(r.Steps)-1].Set), notes, d.LeftOut())
			}
		}

		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %q", name, got, c.want)
		}
	}
}

func TestContinue_StaysWithItsHistory(t *testing.T) {
	t.Parallel()
	tail := func(f *File) { f.Headers[0].Name, f.Headers[0].Offline = "cutover 1", true }
	with := func(more ...File) []File { return append(more, original...) }
	begun, _ := NewCatalog(original).Choose("", "")

	at := chain.Position{Last: begun.Backup("1").Set}
	forked := file("x", chain.Log, 2, 9, on("TEST", "2"), crossing, tail)
	for name, c := range map[string]struct {
		files                      []File
		wanted, steps, gap, awaits string
	}{
		"a last backup in another spelling": {
			files:  with(file("t", chain.Log, 3, 3, prod, called("SALES"), tail)),
			wanted: "",
			steps:  "[2 t]",
			gap:    "",
			awaits: "",
		},
		"a last backup, then a copy": {
			files:  with(file("t", chain.Log, 3, 3, prod, tail), testCopy),
			wanted: "",
			steps:  "[2 t]",
			gap:    "another history: Sales@2",
			awaits: "",
		},
		"a copy, then a log": {
			files:  with(file("c", chain.Full, 1, 99, on("TEST", "2"))),
			wanted: "",
			steps:  "[2]",
			gap:    "",
			awaits: "no log backup named",
		},
		"the last backup of a copy": {
			files:  with(forked),
			wanted: "",
			steps:  "[2]",
			gap:    "another history",
			awaits: "x is of another history",
		},
		"a copy that was chosen": {
			files:  with(forked),
			wanted: "Sales@2",
			steps:  "[x]",
			gap:    "",
			awaits: "",
		},
		"only a copy is left": {
			files:  []File{testCopy},
			wanted: "",
			steps:  "[]",
			gap:    "another history",
			awaits: "no log backup named",
		},
		"only the new name is left": {
			files:  []File{file("t", chain.Log, 2, 2, prod, called("Shop"), tail)},
			wanted: "Sales",
			steps:  "[t]",
			gap:    "",
			awaits: "",
		},
		"the source was restored": {
			files:  with(file("t", chain.Log, 2, 9, on("PROD", "2"), crossing, tail)),
			wanted: "Sales@1",
			steps:  "[t]",
			gap:    "",
			awaits: "",
		},
	} {
		d := NewCatalog(c.files).Continue(c.wanted, at.Last)
		next := chain.Next(d.Archive(), d.RefreshPosition(at), nil)
		gap := strings.Trim(fmt.Sprint(d.Gap(next.Head)), "[]")

		awaits := d.WhyNotReadyForCutover("cutover 1", next.Head)
		says := func(got, want string) bool { return strings.Contains(got, want) && (got == "") == (want == "") }
		if fmt.Sprint(keys(next.Steps)) != c.steps || !says(gap, c.gap) || !says(awaits, c.awaits) {
			t.Errorf("%s: steps %v, gap %q, awaits %q", name, keys(next.Steps), gap, awaits)
		}
	}
}
