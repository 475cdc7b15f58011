package mssql

import (
	"errors"
	"testing"
)

func TestRows_AreThoseOfTheFirstResultOfABatchThatSucceeded(t *testing.T) {
	t.Parallel()

	two := Result{Columns: []string{"n"}, Rows: [][]any{{1}, {2}}}
	for name, tt := range map[string]struct {
		results []Result
		err     error
		want    int
	}{
		"no result":             {},
		"an empty first result": {results: []Result{{}, two}},
		"rows before an error":  {results: []Result{two}, err: errors.New("severed")},
		"rows":                  {results: []Result{two, {}}, want: 2},
	} {
		if rows, err := Rows(tt.results, tt.err); len(rows) != tt.want || !errors.Is(err, tt.err) {
			t.Errorf("%s: Rows gives %v, %v", name, rows, err)
		}

		row, err := FirstRow(tt.results, tt.err)
		if (row != nil) != (tt.want > 0) {
			t.Errorf("%s: FirstRow gives %v for %d rows", name, row, tt.want)
		}

		if row != nil && row.Int("n") != 1 {
			t.Errorf("%s: FirstRow gives row %d, want row 1", name, row.Int("n"))
		}

		if !errors.Is(err, tt.err) {
			t.Errorf("%s: FirstRow gives the error %v, want %v", name, err, tt.err)
		}
	}
}
