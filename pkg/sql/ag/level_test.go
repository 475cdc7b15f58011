package ag

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

func TestOlderManager_NamesItAndTheWayOut(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct {
		manager       Manager
		message, hint string
	}{
		"one of 0.1.0, which says no level": {Manager{Reach: ReachOK}, "demo-0 runs an older instance manager", "kubectl mssql restart demo demo-0 -n prod"},
		"one that can do it":                {Manager{Reach: ReachOK, Level: 1}, "", ""},
		"one that can do more":              {Manager{Reach: ReachOK, Level: 2}, "", ""},
		"one that does not answer":          {Manager{Reach: ReachTimeout}, "", ""},
	} {
		message, hint := OlderManager(&Replica{Name: "demo-0", Manager: x.manager}, 1, advice.For("prod", "demo"))
		if message != x.message || hint != x.hint {
			t.Errorf("%s: %q, hint %q", name, message, hint)
		}
	}
}
