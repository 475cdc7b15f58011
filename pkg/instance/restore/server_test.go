//go:build linux

package restore

import (
	"context"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// failingConn answers each batch with the same messages.
type failingConn struct {
	mssql.Conn
	numbers []int32
}

func (f failingConn) Query(context.Context, string) ([]mssql.Result, error) {
	return nil, &ag.Error{Kind: ag.ErrMsg, Number: f.numbers[len(f.numbers)-1], All: f.numbers}
}

func TestListener_ARestoreWithoutItsRowInMsdbHasSucceeded(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		numbers []int32
		fails   bool
	}{
		{numbers: []int32{1105, 3009}, fails: false},
		{numbers: []int32{3183, 3013}, fails: true},
		{numbers: []int32{3009, msgSessionEnded}, fails: true},
	} {
		if err := (&restoreListener{}).run(
			t.Context(), failingConn{numbers: c.numbers}, "RESTORE",
		); (err != nil) != c.fails {
			t.Errorf("%v: got %v", c.numbers, err)
		}
	}
}
