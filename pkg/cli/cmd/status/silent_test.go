package status

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestStatus_NamesTheCauseOfASilentInstanceOnce(t *testing.T) {
	t.Parallel()

	const timeout = "log in at 127.0.0.1:1433: no answer in time"

	for reason, silence := range map[string]ag.Silence{
		reasons.ServerFrozen:    ag.SilenceFrozen,
		reasons.NoWorkerThreads: ag.SilenceNoWorkers,
	} {
		for _, severity := range []backup.Severity{backup.SeverityNote, backup.SeverityFailing} {
			state := runningInstanceState()
			state.Instance.Spec.Backup = managedBackupSpec()
			state.setPhase(v1alpha1.PhaseStarting, "the server does not accept logins")
			state.setCondition(v1alpha1.ConditionAvailable, metav1.ConditionFalse, v1alpha1.ReasonStarting)
			state.Pods["one-0"] = status.PodFacts{Node: "node-a"}

			report := state.Reports["one-0"]
			report.Problem = timeout
			report.Backups = healthySummary()
			report.Restorable = healthyDatabases()
			report.Backups.Problems = []backup.Problem{
				{Severity: severity, Reason: backup.ReasonSurveyFailed, Message: timeout, Since: now},
			}
			state.Reports["one-0"] = report

			sentence := (&ag.Diagnostics{Silence: silence}).Trouble()
			finding := diagnosis.Finding{Explanation: advice.Say(sentence), Impact: diagnosis.WritesDown}
			diagnosis.ReportCheck(state.View, reason, finding.Of("one-0"))
			diagnosis.Store(state.View, now)

			text := strings.Join(strings.Fields(observeStatus(t, state).text), " ")
			if strings.Count(text, sentence) != 1 || strings.Contains(text, timeout) ||
				strings.Count(text, "kubectl mssql restart") != 1 {
				t.Errorf("%s, %s:\n%s", reason, severity, text)
			}
		}
	}
}
