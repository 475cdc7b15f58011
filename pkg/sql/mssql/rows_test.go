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

		if row, err := FirstRow(tt.results, tt.err); (row != nil) != (tt.want > 0) ||
			(row != nil && row.Int("n") != 1) ||
			!errors.Is(err, tt.err) {
			t.Errorf("%s: FirstRow gives %v, %v", name, row, err)
		}
	}
}
