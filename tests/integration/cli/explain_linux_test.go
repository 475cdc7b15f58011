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
		{
			env:  nil,
			args: []string{"-Q", "CREATE DATABASE a\nGO\nUSE a\nGO\nDROP DATABASE a"},
			hint: " explain Msg 3702\n",
		},
		{env: []string{"MSSQL_PASSWORD=wrong"}, args: []string{"-Q", "SELECT 1"}, hint: " explain Msg 18456\n"},
		{env: nil, args: []string{"-Q", "SELECT * FROM nothere"}, hint: ""},
	} {
		code, _, errOut := runSQL(t, slices.Concat(env, c.env), c.args...)
		switch {
		case code == 0:
			t.Errorf("%v: the command succeeded\n%v", c.args, errOut)
		case !strings.HasSuffix(errOut, c.hint):
			t.Errorf("%v: the error does not end with the hint %v\n%v", c.args, c.hint, errOut)
		case c.hint == "" && strings.Contains(errOut, "explain"):
			t.Errorf("%v: the error has a hint, want none\n%v", c.args, errOut)
		}
	}
}
