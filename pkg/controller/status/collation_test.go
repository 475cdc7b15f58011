package status

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestSettingsIgnored_NamesACollationThatTheServerDoesNotHave(t *testing.T) {
	t.Parallel()

	for has, named := range map[string]bool{
		"SQL_Latin1_General_CP1_CI_AS": true,
		"Latin1_General_BIN2":          false,
		"":                             false,
	} {
		i := &v1alpha1.SQLServerInstance{}
		i.Name = "one"
		i.Spec.AdditionalEnvVars = []corev1.EnvVar{{Name: "MSSQL_COLLATION", Value: "latin1_general_bin2"}}
		sc := scope.New(desired.For(i), i)
		sc.NoteManager("one-0", ag.ManagerStatus{Reach: ag.ReachOK, Collation: has})
		InstanceFacts{Instance: i, Scope: sc}.Fill(&i.Status)

		c := FindCondition(i.Status.Conditions, v1alpha1.ConditionSettingsIgnored)
		if (c.Status == "True") != named || (named && !strings.Contains(c.Message, "one-0 has "+has)) {
			t.Errorf("%q: got %+v", has, c)
		}
	}
}
