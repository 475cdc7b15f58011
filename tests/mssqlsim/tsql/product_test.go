package tsql_test

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/tsql"
)

// TestTheProductsStatementsAreInTheSubset runs every golden statement of the product on an empty
// server: the answers differ, but none may be an error of syntax or of a name.
func TestTheProductsStatementsAreInTheSubset(t *testing.T) {
	t.Parallel()

	b, err := os.ReadFile("../../../pkg/sql/tsql/testdata/statements.golden")
	if errors.Is(err, os.ErrNotExist) {
		t.Skip("the product's golden statements are not there")
	}

	if err != nil {
		t.Fatal(err)
	}

	parts := strings.Split("\n"+string(b), "\n=== ")
	if len(parts) < 20 {
		t.Fatalf("only %d statements", len(parts))
	}

	for _, p := range parts[1:] {
		title, text, _ := strings.Cut(p, "\n")
		t.Run(title, func(t *testing.T) {
			t.Parallel()
			n := newVCluster().add("a", nil)

			s, err := n.login(engine.LoginRequest{User: "sa", Password: "Passw0rd!"})
			if err != nil {
				t.Fatal(err)
			}

			// The databases that some of them name.
			if _, err := n.exec(s, tsql.Request{
				SQL: "CREATE DATABASE [app's [db]]]; CREATE DATABASE app",
			}, time.Hour); err != nil {
				t.Fatal(err)
			}

			q, err := n.exec(s, tsql.Request{SQL: text}, time.Hour)
			if err != nil || q.err != nil {
				t.Fatal(err, q.err)
			}

			for _, m := range q.res.Messages {
				switch m.Number {
				case 102, 105, 137, 156, 195, 207, 208, 209, 468, 2812, 4104, 40515:
					t.Errorf("%v\n%s", m, text)
				}
			}
		})
	}
}

func TestRefuse_FailsWholeBatchesUntilItIsTurnedOff(t *testing.T) {
	t.Parallel()
	n := newVCluster().add("a", func(c *engine.Config) { c.Refuse = "first" })

	s, err := n.login(engine.LoginRequest{User: "sa", Password: "Passw0rd!"})
	if err != nil {
		t.Fatal(err)
	}

	const fault = "EXEC mssqlsim.fault @kind = N'refuse'"
	for _, step := range []struct {
		batch   string
		wantMsg int32
	}{
		{batch: "CREATE DATABASE d; SELECT 1 AS first_one", wantMsg: 207},
		{batch: "USE d", wantMsg: 911},
		{batch: fault + ", @text = N'other', @number = N'297'"},
		{batch: fault + ", @text = N'first', @on = N'0'"},
		{batch: "SELECT 1 AS first_one"},
		{batch: "SELECT 1 AS other", wantMsg: 297},
		{batch: fault + ", @on = N'0'"},
		{batch: "SELECT 1 AS other"},
		{batch: fault, wantMsg: 201},
		{batch: fault + ", @text = N'x', @number = N'many'", wantMsg: 102},
	} {
		q, err := n.exec(s, tsql.Request{SQL: step.batch}, time.Hour)
		if err != nil || q.err != nil {
			t.Fatal(err, q.err)
		}

		var got int32
		for _, message := range q.res.Messages {
			got = message.Number
		}

		if got != step.wantMsg {
			t.Errorf("%s: got Msg %d, want %d", step.batch, got, step.wantMsg)
		}
	}
}
