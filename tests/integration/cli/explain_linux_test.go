package cli_test

import (
	"slices"
	"strings"
	"testing"
)

func TestSQL_PointsToTheExplanationOfAnError(t *testing.T) {
	t.Parallel()
	env := sqlServer(t)
	for _, c := range []struct {
		env, args []string
		hint      string
	}{
		{nil, []string{"-Q", "CREATE DATABASE a\nGO\nUSE a\nGO\nDROP DATABASE a"}, " explain Msg 3702\n"},
		{[]string{"MSSQL_PASSWORD=wrong"}, []string{"-Q", "SELECT 1"}, " explain Msg 18456\n"},
		{nil, []string{"-Q", "SELECT * FROM nothere"}, ""},
	} {
		code, _, errOut := runSQL(t, slices.Concat(env, c.env), c.args...)
		if code == 0 || !strings.HasSuffix(errOut, c.hint) || c.hint == "" && strings.Contains(errOut, "explain") {
			t.Errorf("%q: exit %d, %s", c.args, code, errOut)
		}
	}
}
