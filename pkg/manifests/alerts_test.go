package manifests

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
)

func expr(t *testing.T, name string) string {
	t.Helper()

	for _, a := range allAlerts(Default()) {
		if a.name == name {
			return a.expr
		}
	}

	t.Fatalf("there is no alert %s", name)

	return ""
}

// The controller's pod is not what the alert is about, and its successor would begin the waiting time again.
func TestAlerts_OfAGroupDoNotNameTheControllersPod(t *testing.T) {
	t.Parallel()

	seen := 0
	for _, a := range allAlerts(Default()) {
		// The series of hibernated servers are aggregated where they are selected; their cases show the labels.
		own := strings.NewReplacer(endpointExpiryWhileHibernated(), "", hibernatedServers, "").Replace(a.expr)

		// That one only filters by the controller's series.
		if strings.Contains(own, "kubectl_mssql_controller_") && a.name != "MSSQLStandbyBehind" {
			seen++

			if !strings.HasPrefix(strings.TrimPrefix(own, "("),
				"max without (container, endpoint, instance, job, pod") {
				t.Errorf("%s keeps the labels of the controller's pod: %s", a.name, a.expr)
			}
		}
	}

	if seen < 6 {
		t.Errorf("only %d alerts are about groups", seen)
	}
}

// Users may route the alert by its label reason, which 0.2.0 had.
func TestAlerts_WritesDownCoversEveryReasonOfAnOutage(t *testing.T) {
	t.Parallel()

	e := expr(t, "MSSQLWritesDown")
	for _, reason := range []string{
		v1alpha1.ReasonNoPrimary, v1alpha1.ReasonCommitsBlocked, v1alpha1.ReasonServiceLeadsElsewhere,
	} {
		if !strings.Contains(e, reason) {
			t.Errorf("the alert misses %s: %s", reason, e)
		}
	}

	if regexp.MustCompile(`^max without \([^)]*\breason\b`).MatchString(e) {
		t.Errorf("the alert has lost the label reason: %s", e)
	}
}

func TestAlerts_NameConditionsAndReasonsThatExist(t *testing.T) {
	t.Parallel()
	conditions := []string{
		v1alpha1.ConditionAvailable, v1alpha1.ConditionConfigured, v1alpha1.ConditionDatabasesJoined,
		v1alpha1.ConditionLogsBackedUp,
		v1alpha1.ConditionServerObjectsInSync, v1alpha1.ConditionBootstrapFailed, v1alpha1.ConditionDefinitionOutdated,
		v1alpha1.ConditionCutoverUnfinished, v1alpha1.ConditionRepeatedFailovers,
		v1alpha1.ConditionRecoveryBlocked, v1alpha1.ConditionHibernated,
		v1alpha1.ConditionBackupsHealthy, v1alpha1.ConditionStoragePressure, v1alpha1.ConditionRestored,
	}

	var named []string
	for _, a := range allAlerts(Default()) {
		for _, m := range regexp.MustCompile(`condition=~?"([^"]+)"`).FindAllStringSubmatch(a.expr, -1) {
			named = append(named, strings.Split(m[1], "|")...)
		}

		for _, m := range regexp.MustCompile(`reason!?="([^"]+)"`).FindAllStringSubmatch(a.expr, -1) {
			if reasons.Code(m[1]) == "" {
				t.Errorf("%s names the reason %s", a.name, m[1])
			}
		}
	}

	slices.Sort(conditions)
	slices.Sort(named)

	named = slices.Compact(named)
	if !slices.Equal(named, conditions) {
		t.Errorf("the alerts name %q, want %q", named, conditions)
	}
}

// The job of a PodMonitor is its namespace and name.
func TestAlerts_SeeServersAndControllersThatAnswerNothing(t *testing.T) {
	t.Parallel()

	objects := monitored(t)
	for alert, monitor := range map[string]string{"MSSQLServerDown": Name + "-instances", "MSSQLOperatorGone": Name} {
		u := find(t, objects, "PodMonitor", monitor)
		if job := `{job="` + u.GetNamespace() + "/" + u.GetName() + `"}`; !strings.Contains(expr(t, alert), job) {
			t.Errorf("%s does not look at %s: %s", alert, job, expr(t, alert))
		}
	}
}
