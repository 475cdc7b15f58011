package agops

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// failedRemovalStep returns the record of a step in the removal of ag1-2 that last failed in the given minute.
func failedRemovalStep(kind stepKind, minute int, why string) ag.SetupStep {
	return ag.SetupStep{
		Step:          SetupStep{kind: kind, replica: "ag1-2"}.String(),
		Attempts:      maxAttempts,
		LastAttemptAt: time.Date(2026, 1, 1, 12, minute, 0, 0, time.UTC),
		LastError:     why,
	}
}

func TestRemovalFailure_IsTheNewest(t *testing.T) {
	t.Parallel()

	older := failedRemovalStep(stepDropGroup, 1, "older")
	newer := failedRemovalStep(stepDropTrust, 2, "newer")

	for _, attempts := range [][]ag.SetupStep{{older, newer}, {newer, older}} {
		if got := RemovalFailure(ag.Memory{Setup: attempts}, "ag1-2"); got != "newer" {
			t.Errorf("got the failure %q, want the newer one", got)
		}
	}
}

func TestWarnAboutRemainingTrust_QuotesWhyTheCertificatesWereNotDropped(t *testing.T) {
	t.Parallel()

	report := &Report{Memory: ag.Memory{Setup: []ag.SetupStep{
		failedRemovalStep(stepDropGroup, 2, "the group is busy"),
		failedRemovalStep(stepDropTrust, 1, "the certificate is in use"),
	}}}

	warning := warnAboutRemainingTrust(report, SetupStep{kind: stepForget, replica: "ag1-2"}).Events[0].Message
	if !strings.HasSuffix(warning, "the certificate is in use") {
		t.Errorf("the warning has another cause: %s", warning)
	}
}
