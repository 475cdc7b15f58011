//go:build linux

package serverobjects

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/mssqltest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// A login had to change its password on the last primary, and has done so on the new one.
func TestLogins_APasswordThatHadToBeChangedIsTakenOver(t *testing.T) {
	t.Parallel()
	here := ag.Login{
		Name:            "ann",
		SID:             "A1",
		Kind:            ag.LoginSQL,
		Hash:            ag.PasswordHash{2, 0, 1},
		CheckPolicy:     true,
		CheckExpiration: true,
		Database:        "master",
	}
	newPassword := here
	noPolicy := here
	newPassword.Hash = ag.PasswordHash{2, 0, 2}

	noPolicy.CheckPolicy = false
	noPolicy.CheckExpiration = false
	for name, want := range map[string]ag.Login{"another password": newPassword, "no policy any more": noPolicy} {
		refusal := &ag.Error{
			Kind:    ag.ErrMsg,
			Number:  15128,
			Message: "The CHECK_POLICY and CHECK_EXPIRATION options cannot be turned OFF when MUST_CHANGE is ON.",
		}

		c := mssqltest.New(mssqltest.Rule{
			Contains: "CHECK_POLICY = OFF",
			Once:     true,
			Answer:   mssqltest.Answer{Err: refusal},
		})
		if _, _, err := (&Copier{}).applyAction(t.Context(), c, objectsync.Action{
			Do:    objectsync.Alter,
			Local: here,
			Login: want,
		}); err != nil {
			t.Errorf("%s: %v", name, err)
		}

		sent := c.Sent()
		if len(sent) != 3 ||
			!strings.HasPrefix(tsql.WithoutName(sent[1]), "ALTER LOGIN [ann] WITH PASSWORD = N'") ||
			!strings.Contains(sent[2], "PASSWORD = "+tsql.Binary(want.Hash)+" HASHED") {
			t.Errorf("%s: sent %d batches; the last one must set the password of the primary", name, len(sent))
		}
	}
}
