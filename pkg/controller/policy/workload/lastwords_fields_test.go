package workload

import "testing"

func TestExplainExit_ReadsTheLogFieldOrElseAnOlderPhrase(t *testing.T) {
	t.Parallel()

	for end, want := range map[string]string{
		`{"time":"t","serverFailed":true}` + "\nerror: reworded": "last words",
		`{"time":"t","serverFailed":false}` + "\nerror: other":   "other",

		`{"time":"t","serverFailed":true,"nodeProblem":"no AVX"}` + "\nerror: reworded":     "last words. no AVX",
		`{"time":"t","serverFailed":true,"nodeProblem":""}` + "\nerror: a: b":               "last words",
		`{"time":"t","serverFailed":true}` + "\nerror: sqlservr exited with code 1: no AVX": "last words. no AVX",

		"error: sqlservr exited with code 1": "last words",
	} {
		if got := explainExit("last words\n" + end); got != want {
			t.Errorf("%q: %q", end, got)
		}
	}
}
