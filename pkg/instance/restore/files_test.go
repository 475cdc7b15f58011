//go:build linux

package restore

import (
	"context"
	"slices"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// fileList answers RESTORE FILELISTONLY with files that the simulated server cannot have.
type fileList struct {
	mssql.Conn
	rows [][]any
}

func (f fileList) Query(context.Context, string) ([]mssql.Result, error) {
	return []mssql.Result{{Columns: []string{"FileId", "LogicalName", "Type", "Size", "DropLSN"}, Rows: f.rows}}, nil
}

func TestMoves_LeaveOutFilesThatWereRemovedBeforeTheBackup(t *testing.T) {
	t.Parallel()
	c := fileList{rows: [][]any{
		{int64(1), "data", "D", int64(1), []byte("0")},
		{int64(2), "log", "L", int64(2), nil},
		{int64(3), "old", "D", int64(4), []byte("35000000012800001")},
		{int64(3), "new", "D", int64(8), []byte("0")},
		{int64(4), "brief", "D", int64(16), []byte("37000000012800001")},
		{int64(65537), "memory", "S", int64(0), []byte("0")},
	}}
	l := fileLayout{dataFolder: "/d", logFolder: "/l", namePrefix: "x_", knownFiles: map[fileKey]bool{}}

	moves, bytes, err := l.planMoves(t.Context(), c, nil, &chain.Set{FirstLSN: chain.NewLSN(36, 0, 1)})
	want := []tsql.Move{
		{Logical: "data", Path: "/d/x_1.mdf"},
		{Logical: "log", Path: "/l/x_2.ldf"},
		{Logical: "new", Path: "/d/x_3.ndf"},
		{Logical: "brief", Path: "/d/x_4.ndf"},
		{Logical: "memory", Path: "/d/x_65537"},
	}

	if err != nil {
		t.Fatal(err)
	}

	if bytes["data"] != 25 || bytes["log"] != 2 {
		t.Errorf("got the sizes %v, want 25 bytes of data and 2 of log", bytes)
	}

	if !slices.Equal(moves, want) {
		t.Errorf("got the moves %v, want %v", moves, want)
	}
}
