package restore

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

func TestClusterFlags_LeaveTheNameInASuggestedStatementAlone(t *testing.T) {
	t.Parallel()

	message := "drop a -Q b: " + advice.For("prod", "shop").Query("shop-1", "DROP DATABASE [a -Q b]")

	const want = "drop a -Q b: kubectl mssql sql shop -n prod --replica shop-1 --context eu -Q 'DROP DATABASE [a -Q b]'"
	if got := insertBeforeQuery(message, " --context eu"); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
