package foreign

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// layout names the files of a backup job.
type layout func(database, kind string, at time.Time) string

var extensions = map[string]string{"FULL": ".bak", "DIFF": ".bak", "LOG": ".trn"}

func byFolders(database, kind string, at time.Time) string {
	return fmt.Sprintf("SQL01/%[1]s/%[2]s/SQL01_%[1]s_%[2]s_%[3]s", database, kind, at.Format("20060102_150405")) +
		extensions[kind]
}

// schedule returns weekly full, daily differential and hourly log backups of five databases. The last
// file is the newest of db1.
func schedule(name layout, hours int) (files []File) {
	for n, database := range []string{"HR", "db10", "db2", "Web", "db1"} {
		var base string
		for hour := range hours {
			at := night.Add(time.Duration(hour)*time.Hour - time.Duration(n)*time.Minute)
			add := func(word string, kind chain.Kind, megabytes int64) {
				f := file(name(database, word, at), kind, uint32(hour), 0) //nolint:gosec // small
				h := &f.Headers[0]
				f.Bytes = megabytes << 20
				f.Modified = at
				h.Database = database
				h.Family = database

				h.Start = at
				h.Finish = at
				if kind == chain.Full {
					base = h.SetGUID
				} else if kind == chain.Differential {
					h.BaseGUID = base
				}

				files, at = append(files, f), at.Add(10*time.Minute)
			}
			if add("LOG", chain.Log, 20); hour%(7*24) == 0 {
				add("FULL", chain.Full, 10_000)
			} else if hour%24 == 0 {
				add("DIFF", chain.Differential, int64(hour/24%7)*400)
			}
		}
	}

	return files
}

// outcome is that of a search. last is the ID of the plan's last set, or empty after a refusal.
type outcome struct {
	last, note string
	read       int
	ratio      float64
}

func runSearch(q Search, source []File) (o outcome) {
	files := make([]File, len(source))
	truth := map[string]File{}
	held := map[string]bool{}

	for i, f := range source {
		f.Hint = HintOf(f.Name)
		files[i], truth[f.Key] = File{
			Key:      f.Key,
			Name:     f.Name,
			Bytes:    f.Bytes,
			Modified: f.Modified,
			Hint:     f.Hint,
			Unread:   true,
		}, f
	}

	var bytes int64
	for more := true; more; {
		r := q.Step(files)
		for key := range held {
			held[key] = held[key] && r.Useful[key]
		}

		for _, f := range r.NextFiles {
			*f, held[f.Key], bytes, o.read = truth[f.Key], true, bytes+f.Bytes, o.read+1
		}

		more = len(r.NextFiles) > 0
		o.note = r.Note
	}

	if d, _ := NewCatalog(files).Choose(q.Wanted, q.NewName); d != nil {
		if p, obstacles := d.Plan(); len(obstacles) == 0 && len(d.Incomplete(p.Steps[len(p.Steps)-1].Set)) == 0 {
			for _, s := range p.Steps {
				o.last = s.Set.ID
				if !held[s.Set.Files[0].Key] {
					bytes += p.Bytes() // a second download fails every bound
				}
			}

			o.ratio = float64(bytes) / float64(p.Bytes())
		}
	}

	return o
}

func TestSearch_ReadsLittleMoreThanItRestores(t *testing.T) {
	t.Parallel()

	for name, l := range map[string]layout{
		"folders": byFolders,
		"maintenance plan": func(database, kind string, at time.Time) string {
			return database + at.Format("_backup_2006_01_02_150405") + "_1234567" + extensions[kind]
		},
		"counters": func(database, kind string, at time.Time) string {
			return fmt.Sprintf("%s/%s_%d.bak", database, kind, int(at.Sub(night).Hours()+1))
		},
	} {
		for _, hours := range []int{28*24 + 5, 30 * 24, 34*24 + 3} {
			files := schedule(l, hours)
			copied := hours == 30*24 && name != "counters"
			for i, n := range rand.New(rand.NewPCG(1, 2)).Perm(len(files)) { //nolint:gosec // seeded
				if copied {
					files[i].Modified = night.AddDate(0, 2, 0).Add(time.Duration(n) * time.Second)
				}
			}

			o := runSearch(Search{Wanted: "db1"}, files)
			t.Logf("%s, %d hours, copied at once %t: %d of %d files, %.3f",
				name, hours, copied, o.read, len(files), o.ratio)

			if o.last != files[len(files)-1].Key ||
				o.ratio > 1.2 ||
				!strings.HasPrefix(o.note, fmt.Sprint(len(files)-o.read, " of ")) {
				t.Errorf("%s, %d hours: %+v", name, hours, o)
			}
		}
	}
}

func TestSearch_IsNotMisledByNames(t *testing.T) {
	t.Parallel()
	const hours = 9 * 24

	rename := func(fromEnd int, name func(f *File) string) func([]File) {
		return func(files []File) {
			f := &files[len(files)-fromEnd]
			f.Name = name(f)
			f.Bytes = 5 << 30
		}
	}
	asHR := func(f *File) string { return strings.ReplaceAll(f.Name, "db1", "HR") }
	for name, change := range map[string]func([]File){
		"a manual backup":           rename(1, func(*File) string { return "final.trn" }),
		"a log among others":        rename(3, asHR),
		"a large last among others": rename(1, asHR),
		"the last among others":     func(files []File) { files[len(files)-1].Name = asHR(&files[len(files)-1]) },
		"an old date":               func(files []File) { files[len(files)-1].Name = byFolders("db1", "LOG", night) },
		"a new name": rename(1, func(f *File) string {
			f.Headers[0].Database = "Shop"
			return strings.ReplaceAll(f.Name, "db1", "Shop")
		}),
		"swapped names": func(files []File) {
			for i := range files {
				files[i].Name = strings.NewReplacer("db1", "HR", "HR", "db1").Replace(files[i].Name)
			}
		},
		"dates that run backwards": func(files []File) {
			for i, f := range files {
				files[i].Name, files[i].Modified = byFolders(f.Headers[0].Database, "FULL",
					night.Add(hours*time.Hour-f.Modified.Sub(night))), night.AddDate(0, 1, 0)
			}
		},
	} {
		files := schedule(byFolders, hours)
		change(files)

		if o := runSearch(Search{Wanted: "db1"}, files); o.last != files[len(files)-1].Key {
			t.Errorf("%s: %+v", name, o)
		}
	}

	files := schedule(byFolders, hours)
	rename(1, asHR)(files)

	last := files[len(files)-1]
	if o := runSearch(Search{Wanted: "db1", TrustNames: true}, files); !strings.Contains(o.note,
		"older than 1 of them, such as "+last.Name) {
		t.Errorf("a large last backup among others is not named: %+v", o)
	}

	if o := runSearch(Search{Wanted: "db1", All: true}, files); o.last != last.Key ||
		o.read != len(files) ||
		o.note != "" {
		t.Errorf("all files: %+v", o)
	}
}

func TestSearch_TrustsOnlyNamesThatTellAnotherDatabase(t *testing.T) {
	t.Parallel()

	for _, q := range []Search{{Wanted: "db1", TrustNames: true}, {Wanted: "db1", Follow: true}} {
		files := schedule(byFolders, 9*24)
		// The series is not new, which alone would have it read.
		for _, f := range []*File{&files[0], &files[len(files)-1]} {
			f.Name = "manual/" + f.Modified.Format("20060102_150405") + ".trn"
			f.Bytes = 5 << 30
		}

		if o := runSearch(q, files); o.last != files[len(files)-1].Key {
			t.Errorf("%+v: %+v", q, o)
		}
	}
}

// With full backups alone, the files of other databases are as large as the plan.
func TestForecastOf_NamesWhatASearchSpares(t *testing.T) {
	t.Parallel()
	files := slices.DeleteFunc(schedule(byFolders, 29*24), func(f File) bool { return f.Headers[0].Kind != chain.Full })

	o := ForecastOf(slices.Clone(files), "DB1")
	if o.Unread != 24 {
		t.Errorf("%d files stay unread, want 24", o.Unread)
	}

	if len(o.Newer) != 4 {
		t.Fatalf("the newer files are %q, want 4", o.Newer)
	}

	if !o.Costly {
		t.Error("reading the newer files does not count as costly")
	}

	if !strings.Contains(o.Newer[0], "/HR/") {
		t.Errorf("the first newer file is %s, want one of HR", o.Newer[0])
	}

	if trusted, plain := runSearch(Search{Wanted: "db1", TrustNames: true}, files),
		runSearch(Search{Wanted: "db1"}, files); trusted.ratio != 1 ||
		trusted.read != len(files)-o.Unread ||
		plain.read != trusted.read+len(o.Newer) {
		t.Errorf("with trust %+v, without %+v", trusted, plain)
	}

	if o := ForecastOf(schedule(byFolders, 30), "db1"); len(o.Newer) != 4 || o.Costly {
		t.Errorf("with small logs: %+v", o)
	}

	for other, want := range map[string]int{
		"Web/Web_20261227.bak":                 1,
		"w/w_20261227.trn":                     1,
		"Web/HR_20261227.bak":                  0,
		"Web_20261227.bak":                     0,
		"Catalog_old/Catalog_old_20261227.bak": 0,
		"/_20261227.bak":                       0,
		"x":                                    0,
	} {
		if o := ForecastOf([]File{
			{Name: "Catalog/Catalog_20261226.bak"},
			{Name: other},
		}, "Catalog"); len(o.Newer) != want {
			t.Errorf("%s: %+v", other, o)
		}
	}
}

func TestSearch_FindsWhatTheUserMustChooseFrom(t *testing.T) {
	t.Parallel()

	files := schedule(byFolders, 30)
	if o := runSearch(Search{NewName: "new"}, files); o.last != "" {
		t.Errorf("one of several databases was taken: %+v", o)
	}

	at := night.AddDate(0, 0, 9)

	files = append(files,
		file(strings.ReplaceAll(byFolders("db1", "FULL", at), "SQL01", "SQL02"), chain.Full, 999, 0, func(f *File) {
			h := &f.Headers[0]
			h.Database = "db1"
			h.Family = "db1"
			h.Source = "SQL02"
			h.FirstFork = "2"
			h.LastFork = "2"
			h.Start = at
			h.Finish = at
		}))
	if o := runSearch(Search{Wanted: "db1"}, files); o.last != "" {
		t.Errorf("a copy was taken for its original: %+v", o)
	}
}

func TestSearch_AfterARestart_SkipsWhatIsApplied(t *testing.T) {
	t.Parallel()

	files := schedule(byFolders, 9*24)
	d, _ := NewCatalog(slices.Clone(files)).Choose("db1", "")
	if o := runSearch(Search{
		Wanted:       "db1",
		Follow:       true,
		LastRestored: &d.Backup(files[len(files)-3].Key).Set,
	}, files); o.read != 3 {
		t.Errorf("%+v", o)
	}
}

func FuzzHintOf(f *testing.F) {
	f.Add(byFolders("é", "LOG", night), "É")
	f.Fuzz(func(t *testing.T, name, word string) {
		if h := HintOf(name + "/" + word + "/"); word != "" && !hasWord(h.lowerName, strings.ToLower(word)) {
			t.Errorf("%q is not found in %q", word, h.lowerName)
		}

		if o := ForecastOf([]File{{Name: name}, {Name: name + "/" + word + "/"}}, word); len(o.Newer) > 1 {
			t.Errorf("a file with the name %q is another database's", word)
		}
	})
}

func TestSearch_ReadsALargeLastBackupWhoseNameHasAnOldDate(t *testing.T) {
	t.Parallel()

	for _, database := range []string{"db1", "HR"} {
		files := schedule(byFolders, 9*24)
		last := &files[len(files)-1]
		last.Name = byFolders(database, "LOG", night.Add(time.Hour))
		last.Bytes = 5 << 30

		if o := runSearch(Search{Wanted: "db1"}, files); o.last != last.Key {
			t.Errorf("named like a backup of %s: %+v", database, o)
		}
	}
}
