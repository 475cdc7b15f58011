//go:build linux

package initscripts

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestMasterKey_ComesBeforeTheScripts(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := newStandaloneServer(t)
		const script = "CREATE CERTIFICATE cards WITH SUBJECT = 'Cards'"
		keyed := ag.InitTask{Run: "1", MasterKey: "Key;Passw0rd"}

		if r := b.must("plain", first, script); r.Failure == nil || r.Failure.Msg != 15581 {
			t.Errorf("without a key: %+v", r)
		}

		if _, err := b.try("orders", ag.InitTask{Run: "1", MasterKey: "simple"}, script); err == nil ||
			!strings.Contains(err.Error(), "too weak") {
			t.Errorf("with a weak password: %v", err)
		}

		b.is("0", "SELECT COUNT(*) FROM sys.databases WHERE name = N'orders'")

		if r := b.must("orders", keyed, script); r.State != ag.InitFinished {
			t.Errorf("with a key: %+v", r)
		}

		b.before = func(batch string) error {
			if strings.Contains(batch, "CREATE MASTER KEY") {
				return &ag.Error{Kind: ag.ErrMsg, Number: 15118, Message: batch}
			}

			return nil
		}
		b.must("refused", keyed, script)

		if r := b.must("refused", first); r.Started != 0 ||
			r.Failure == nil ||
			*r.Failure != (ag.InitFailure{Cause: ag.InitNoMasterKey, Msg: 15118}) {
			t.Errorf("when the server refuses the key: %+v", r)
		}

		b.clean()
	})
}
