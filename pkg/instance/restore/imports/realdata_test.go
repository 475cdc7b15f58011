//go:build linux

package imports

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/filekind"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/foreign"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
)

// TestRealData is described in docs/contributing/tests.md. F, D and L are full, differential and log backups.
func TestRealData(t *testing.T) {
	r := recorded{T: t, dir: os.Getenv("KUBECTL_MSSQL_REAL_DATA")}
	if r.dir == "" {
		t.Skip("needs recorded backups: make test-real-data DIR=FOLDER")
	}

	r.checkHistories()
	r.checkHeaders()
	r.checkBackupFile()
	fmt.Println("no data  sharepoint_config.bacpac, and the bytes of the other files of appveyor-lab")
}

// expect prints one line for a result, which must begin with want.
func (r recorded) expect(what, got, want string) {
	r.Helper()

	if !strings.HasPrefix(got, want) {
		r.Errorf("%s: got %s, want %s", what, got, want)
		return
	}

	fmt.Printf("ok       %s: %s\n", what, got)
}

func summary(steps []chain.Step) string {
	if len(steps) == 0 {
		return "no steps"
	}

	n := map[chain.Kind]int{}
	for _, s := range steps {
		n[s.Set.Kind]++
	}

	return fmt.Sprintf(
		"%s%s%d L, to %s",
		strings.Repeat("F + ", n[chain.Full]),
		strings.Repeat("D + ", n[chain.Differential]),
		n[chain.Log],
		steps[len(steps)-1].Set.LastLSN,
	)
}

// imported says what an import of files would restore, or why it is refused.
func imported(files []foreign.File, database string) string {
	d, obstacles := foreign.NewCatalog(files).Choose(database, "")
	var plan chain.Restore
	if d != nil {
		plan, obstacles = d.Plan()
	}

	if len(obstacles) == 0 {
		obstacles = d.Incomplete(plan.Steps[len(plan.Steps)-1].Set)
	}

	if len(obstacles) > 0 {
		return "refused: " + obstacles[0].String()
	}

	return summary(plan.Steps)
}

func (r recorded) without(files []foreign.File, part string) []foreign.File {
	rest := slices.DeleteFunc(slices.Clone(files), func(f foreign.File) bool { return strings.Contains(f.Name, part) })
	if len(rest) != len(files)-1 {
		r.Fatalf("expected one file with %s, got %d", part, len(files)-len(rest))
	}

	return rest
}

func (r recorded) database(files []foreign.File) *foreign.Database {
	d, obstacles := foreign.NewCatalog(files).Choose("", "")
	if d == nil {
		r.Fatal(obstacles)
	}

	return d
}

func (r recorded) checkHistories() {
	for _, c := range [][2]string{
		{"DiffRestore.json", "F + D + 5 L"},
		{"AgDiffRestore.json", "F + D + 5 L"},
		{"DiffIssues.json", "F + D + 196 L"},
		{"EmptyTLogData.json", "F + 1 L, to 14975000000273200001"},
		{"TLogBWFirstLastLsn.json", "F + 2 L"},
		{"broken_chain.json", "F + 2 L"},
		{"ContinuePointTest.xml", "F + D + 3 L, to 34000000025800001"},
		{"DbNameCaseChange.xml", "F + 6 L, to 34000000026100001"},
	} {
		r.expect(c[0], imported(r.history(c[0]), ""), c[1])
	}

	r.expect("DbNameCaseChange.xml, by name", imported(r.history("DbNameCaseChange.xml"), "RestoreTimeClean"),
		"F + 6 L, to 34000000026100001")

	files := r.history("DiffRestore.json")
	r.expect("DiffRestore.json without the D", imported(r.without(files, "Differential"), ""), "F + 8 L")
	a := r.database(files).Archive()
	r.expect("DiffRestore.json, continued from the F",
		summary(chain.Next(a, chain.Position{Last: a.Sets[0]}, nil).Steps), "8 L")

	d := r.database(r.history("DiffIssues.json"))
	plan, err := chain.Plan(d.Archive(), d.Name, time.Date(2017, 7, 18, 9, 0, 0, 0, time.UTC), nil)
	r.must(err)
	r.expect("DiffIssues.json at 2017-07-18 09:00 UTC", summary(plan.Steps), "F + D + 192 L")
}

func (r recorded) checkHeaders() {
	const ofOriginal, ofCopy = "F + D + 3 L, to 25000000022000001", "F + D + 3 L, to 39000000064200001"
	original := r.headers("RestoreTimeClean/")
	copied := r.headers("restoretimeclean2016/")
	r.expect("RestoreTimeClean", imported(original, ""), ofOriginal)
	r.expect("restoretimeclean2016", imported(copied, ""), ofCopy)
	r.expect("restoretimeclean2016 without *2_2.trn", imported(r.without(copied, "2_2.trn"), ""),
		"refused: a log backup is missing")
	r.expect("restoretimeclean2016 without *Clean_2.trn", imported(r.without(copied, "Clean_2.trn"), ""), ofCopy)

	cut := append(r.without(copied, "2_3.trn"), foreign.File{Name: "last.trn", Problem: "is cut short", Doubtful: true})
	for i := range cut {
		cut[i].Modified = time.Unix(int64(len(cut)-i), 0)
	}

	r.expect("restoretimeclean2016, its last log unreadable and copied first",
		imported(cut, ""), "refused: last.trn is cut short")
	both := slices.Concat(original, copied)
	r.expect("both folders", imported(both, ""), "refused: the files have 2 histories of RestoreTimeClean")
	r.expect("both folders, the original chosen", imported(both, "RestoreTimeClean@E4B9B1B7"), ofOriginal)
	r.expect("both folders, the copy chosen", imported(both, "RestoreTimeClean@6D3A541D"), ofCopy)

	striped := r.headers("RestoreTimeStripe/")
	r.expect("RestoreTimeStripe", imported(striped, ""), "F + 3 L, to 20000000024300001")

	refused := 0
	for _, f := range striped {
		if strings.Contains(imported(r.without(striped, f.Name), ""),
			"only 1 of them can be read; add the other files") {
			refused++
		}
	}

	r.expect("RestoreTimeStripe without each stripe",
		fmt.Sprintf("%d of %d refused", refused, len(striped)), "8 of 8 refused")

	d := r.database(r.headers("OlaMsFilter/"))
	r.expect("OlaMsFilter, an empty log",
		fmt.Sprintf("%d usable, %d cut short", len(d.Archive().Sets), len(d.LeftOut())), "1 usable, 0 cut short")
}

func (r recorded) checkBackupFile() {
	const name = "docker/pubs.bak"
	r.expect("pubs.bak, its header", imported(r.headers(name), "pubs"), "F + 0 L, to 37000000042400001")
	chosen := func(path string) string {
		c, err := upload.Choose([]string{path})
		r.must(err)
		backups := slices.DeleteFunc(c.Files, func(f upload.Local) bool { return f.Kind != filekind.Backup })

		return fmt.Sprintf("%d to send, %d cut short", len(backups), len(c.Damaged))
	}
	r.expect("pubs.bak, the file", chosen(filepath.Join(r.dir, name)), "1 to send, 0 cut short")
	content := r.content(name)
	part := filepath.Join(r.TempDir(), "part.bak")
	r.must(os.WriteFile(part, content[:2<<20], 0o600))
	r.expect("pubs.bak, its first 2 MiB", chosen(part), "0 to send, 1 cut short")

	missed := 0
	end := bytes.Index(content, []byte("ESET"))
	for n := 4096; n <= end; n += 4096 {
		if !filekind.IsCutShort(
			content[:min(n, filekind.HeadBytes)], content[max(n-filekind.TailBytes, 0):n], int64(n),
		) {
			missed++
		}
	}

	r.expect("pubs.bak, cut at each 4 KiB of its set",
		fmt.Sprintf("%d of %d cuts missed", missed, end/4096), "0 of 890 ")
}
