package ag

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

func TestOlderManager_NamesItAndTheWayOut(t *testing.T) {
	t.Parallel()

	for name, x := range map[string]struct {
		manager       ManagerStatus
		message, hint string
	}{
		"one of 0.1.0, which says no level": {
			manager: ManagerStatus{Reach: ReachOK},
			message: "demo-0 runs an older instance manager",
			hint:    "kubectl mssql restart demo demo-0 -n prod",
		},
		"one that can do it":       {manager: ManagerStatus{Reach: ReachOK, Level: 1}, message: "", hint: ""},
		"one that can do more":     {manager: ManagerStatus{Reach: ReachOK, Level: 2}, message: "", hint: ""},
		"one that does not answer": {manager: ManagerStatus{Reach: ReachTimeout}, message: "", hint: ""},
	} {
		message, hint := OlderManager(&Replica{Name: "demo-0", Manager: x.manager}, 1, advice.For("prod", "demo"))
		if message != x.message || hint != x.hint {
			t.Errorf("%s: %q, hint %q", name, message, hint)
		}
	}
}
