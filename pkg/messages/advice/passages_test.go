package advice_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

func TestSplitAtCommands_GivesEachCommandWhole(t *testing.T) {
	t.Parallel()

	group := advice.For("prod", "sales")
	force := group.ForceFailover("sales-1")
	query := group.Query("sales-1", "EXEC p N'a. (b)'; DROP DATABASE [x]")
	patch := advice.On("prod", "sqlag", "sales").SetFields(`"a":1`, `"b":null`)

	for message, want := range map[string][]advice.Passage{
		"it is down: bring it back": {{Text: "it is down: bring it back"}},
		"force it: " + force + " (what it lacks is lost) (R13)": {
			{Text: "force it (what it lacks is lost) (R13):", Command: force},
		},
		"drop it: " + query + ". Or: " + patch + "; then wait": {
			{Text: "drop it:", Command: query}, {Text: "Or:", Command: patch}, {Text: "then wait"},
		},
		"a: " + force + "\nb: " + force: {{Text: "a:", Command: force}, {Text: "b:", Command: force}},
		"choose: " + advice.WithAlternativeTarget(force, "sales-0 when it is back") + " (R12)": {
			{Text: "choose:", Command: force},
			{Text: "or, to keep sales-0 when it is back (R12):", Command: group.ForceFailover("sales-0")},
		},
		"it failed (rebuild it: " + group.Reinit("sales-1") + "); so did another": {
			{Text: "it failed (rebuild it):", Command: group.Reinit("sales-1")}, {Text: "so did another"},
		},
		"cut off: kubectl mssql sql sales -Q 'DROP": {{Text: "cut off: kubectl mssql sql sales -Q 'DROP"}},
	} {
		if diff := cmp.Diff(want, advice.SplitAtCommands(message)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", message, diff)
		}
	}
}
