// Package archives holds a backup archive of each release, which every later one must read.
package archives

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

func TestArchives_GiveTheSameSteps(t *testing.T) {
	t.Parallel()

	releases, err := filepath.Glob("[0-9]*")
	if err != nil || len(releases) == 0 {
		t.Fatalf("no release is there: %v", err)
	}

	for _, release := range releases {
		_, a := open(t, release)
		if timeline, problems, err := a.Timeline(t.Context()); err != nil ||
			len(problems) > 0 ||
			len(timeline.Databases) == 0 {
			t.Errorf("%s: the time line is %v, with %v and %v", release, timeline, problems, err)
		}

		checkServerSet(t, release, a)

		plans, err := os.ReadFile(filepath.Join(release, "plans.txt"))
		if err != nil || len(plans) == 0 {
			t.Fatalf("%s has no plans: %v", release, err)
		}

		for line := range strings.Lines(string(plans)) {
			question, want, _ := strings.Cut(strings.TrimSpace(line), " => ")
			if got := answer(t, a, question); got != want {
				t.Errorf("%s: %s gives\n%s, and gave\n%s", release, question, got, want)
			}
		}
	}
}

// open loads the store in a folder that has the name of its release.
func open(t *testing.T, release string) (*storetest.Memory, *archive.Archive) {
	t.Helper()
	s := storetest.New()
	files := os.DirFS(filepath.Join(release, "store"))

	err := fs.WalkDir(files, ".", func(key string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}

		data, err := fs.ReadFile(files, key)
		s.Poke(key, data)

		return err
	})
	all, listErr := archive.List(t.Context(), s)
	switch {
	case err != nil:
		t.Fatalf("%v: cannot load the files: %v", release, err)
	case listErr != nil:
		t.Fatalf("%v: cannot list the archives: %v", release, listErr)
	case len(all) != 1:
		t.Fatalf("%v: want one archive, got %+v", release, all)
	case all[0].Release != filepath.Base(release):
		t.Fatalf("%v: the archive is of release %v", release, all[0].Release)
	}

	a, err := archive.Open(t.Context(), s, all[0].ID)
	if err != nil {
		t.Fatal(err)
	}

	return s, a
}

// moment returns zero for "latest".
func moment(t *testing.T, when string) time.Time {
	t.Helper()

	at, err := time.Parse(time.RFC3339, when)
	if err != nil && when != "latest" {
		t.Fatal(err)
	}

	return at
}

// answer plans for a question of the form "TIME DATABASE", where the time can be "latest" or "backup:NAME".
func answer(t *testing.T, a *archive.Archive, question string) string {
	t.Helper()
	when, database, _ := strings.Cut(question, " ")

	p, err := planFor(t, a, when, database)
	if u, ok := errors.AsType[*chain.Unreachable](err); ok {
		return string(u.Reason)
	}

	if err != nil || len(p.Problems) > 0 {
		return fmt.Sprint(err, p.Problems)
	}

	var words []string
	for _, step := range p.Steps {
		words = append(words, strings.TrimSuffix(step.Set.ID+"@"+step.StopAt, "@"))
	}

	if p.Loss != nil {
		words = append(words, fmt.Sprintf("(abandoned: %t)", p.Loss.Abandoned))
	}

	return strings.Join(words, " ")
}

func planFor(t *testing.T, a *archive.Archive, when, database string) (archive.Plan, error) {
	t.Helper()

	name, isNamed := strings.CutPrefix(when, "backup:")
	if !isNamed {
		return a.Plan(t.Context(), archive.Request{Database: database, At: moment(t, when)})
	}

	named, err := a.Named(t.Context(), name)
	if err != nil {
		return archive.Plan{}, err
	}

	return a.PlanNamed(t.Context(), named, database)
}

// checkServerSet opens a release's logins, jobs and certificates with the key beside its store, which
// protects nothing else.
func checkServerSet(t *testing.T, release string, a *archive.Archive) {
	t.Helper()

	text, _ := os.ReadFile(filepath.Join(release, "example-key.txt"))
	key, err := serverset.ParseKey(string(text))
	if err != nil {
		t.Fatalf("%s: %v", release, err)
	}

	o, err := serverplan.ObjectsAt(t.Context(), a, time.Time{}, key)
	if err != nil {
		t.Fatalf("%s: %v", release, err)
	}

	// What this release writes about the objects that it has read must have every member of the old document.
	data, _ := json.Marshal(struct {
		Set     serverset.Set
		Secrets serverset.Secrets
	}{Set: o.Set, Secrets: o.Secrets})
	members, _ := os.ReadFile(filepath.Join(release, "server-set.txt"))
	for member := range strings.Lines(string(members)) {
		if !strings.Contains(string(data), strings.TrimSpace(member)) {
			t.Errorf("%s: the server set has lost %s", release, member)
		}
	}

	if len(members) == 0 {
		t.Errorf("%s has no server-set.txt", release)
	}
}
