package foreign

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

func fullBackupOf(database string) File {
	return file(database+".bak", chain.Full, 1, 0, func(f *File) {
		f.Headers[0].Database = database
		f.Headers[0].Family = database
	})
}

func TestChoose_IgnoresSpacesAtTheEndOfAName(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		has          []string
		wanted, want string
	}{
		{has: []string{"Sales ", "HR"}, wanted: "Sales", want: "Sales "},
		{has: []string{"Sales", "HR"}, wanted: "sales  ", want: "Sales"},
		{has: []string{"Sales ", "Sales"}, wanted: "Sales", want: "Sales"},
		{has: []string{"Sales ", "Sales"}, wanted: "Sales ", want: "Sales "},
	} {
		var files []File
		for _, name := range c.has {
			files = append(files, fullBackupOf(name))
		}

		d, obstacles := NewCatalog(files).Choose(c.wanted, "new")
		if d == nil {
			t.Errorf("%q of %q: %v", c.wanted, c.has, obstacles)
		} else if d.Name != c.want {
			t.Errorf("%q of %q is %q", c.wanted, c.has, d.Name)
		}
	}
}

func TestChoose_QuotesANameThatBeginsWithASpace(t *testing.T) {
	t.Parallel()

	_, obstacles := NewCatalog([]File{fullBackupOf(" Sales"), fullBackupOf("HR")}).Choose("Sales", "new")

	if text := fmt.Sprint(obstacles); !strings.Contains(text, `" Sales", HR`) {
		t.Error(text)
	}
}

func TestSearch_FindsTheFilesOfANameThatEndsWithASpace(t *testing.T) {
	t.Parallel()

	files := schedule(func(database, kind string, at time.Time) string {
		return byFolders(database+" ", kind, at)
	}, 9*24)
	for i := range files {
		files[i].Headers[0].Database += " "
	}

	for _, wanted := range []string{"db1", "db1 "} {
		if o := runSearch(Search{Wanted: wanted}, files); o.last != files[len(files)-1].Key {
			t.Errorf("%q: %+v", wanted, o)
		}
	}
}
