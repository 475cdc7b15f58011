//go:build linux

package imports

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/filekind"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/foreign"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/mssqltest"
)

// columns is a row in the driver's types.
type columns map[string]any

func (c columns) answers(statement string) mssqltest.Rule {
	names := slices.Sorted(maps.Keys(c))
	var values []any
	for _, name := range names {
		values = append(values, c[name])
	}

	return mssqltest.Rule{
		Contains: statement,
		Answer:   mssqltest.Answer{Results: []mssql.Result{mssqltest.Table(names, values)}},
	}
}

// readAs reads a file for which SQL Server returns a label and one header.
func readAs(t *testing.T, name string, size int64, label, header columns) foreign.File {
	t.Helper()

	f := foreign.File{Key: name, Name: name, Bytes: size}
	server := mssqltest.New(label.answers("LABELONLY"), header.answers("HEADERONLY"))
	if err := readHeaders(t.Context(), server, &f, spooledFile{
		path: "/spool/file",
		kind: filekind.Backup,
	}); err != nil {
		t.Fatal(err)
	}

	return f
}

var unstriped = columns{"FamilyCount": int64(1), "FamilySequenceNumber": int64(1)}

func TestReadHeaders_NamesEachCauseOfAnEmptyRow(t *testing.T) {
	t.Parallel()

	f := readAs(t, "f", 1, unstriped, columns{"BackupName": "*** INCOMPLETE ***"})
	for _, cause := range []string{"cut short", "still being written", "newer SQL Server", "password"} {
		if !f.Doubtful || !strings.Contains(f.Problem, cause) {
			t.Errorf("want %q in %q of a doubtful file", cause, f.Problem)
		}
	}
}

func TestReadHeaders_DoesNotBlameTheFileForARefusedStatement(t *testing.T) {
	t.Parallel()

	server := mssqltest.New(mssqltest.Rule{Answer: mssqltest.Answer{Err: mssqltest.Msg(102, "Incorrect syntax")}})

	var file foreign.File
	if err := readHeaders(t.Context(), server, &file, spooledFile{kind: filekind.Unknown}); err == nil {
		t.Errorf("got no error, and the file %s", file.Problem)
	}
}
