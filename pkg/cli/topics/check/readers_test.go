package check

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestReaders_AFallbackThatDriversRefuseIsAWarning(t *testing.T) {
	t.Parallel()

	for name, tc := range map[string]struct {
		change   func(*v1alpha1.SQLServerAvailabilityGroupSpec)
		warnings int
	}{
		"one secondary that needs the intent": {change: func(*v1alpha1.SQLServerAvailabilityGroupSpec) {}, warnings: 1},
		"it accepts all": {change: func(s *v1alpha1.SQLServerAvailabilityGroupSpec) {
			s.SecondaryConnections = v1alpha1.SecondaryConnectionsAll
		}},
		"no fallback": {change: func(s *v1alpha1.SQLServerAvailabilityGroupSpec) {
			s.ReadOnlyListener.Fallback = v1alpha1.ReadFallbackNone
		}},
		"two secondaries": {change: func(s *v1alpha1.SQLServerAvailabilityGroupSpec) {
			s.Replicas = append(s.Replicas, v1alpha1.AGReplicaSpec{})
		}},
	} {
		group := &v1alpha1.SQLServerAvailabilityGroup{}
		group.Spec.Replicas = []v1alpha1.AGReplicaSpec{{ReadableSecondary: true}, {ReadableSecondary: true}}
		group.Spec.SecondaryConnections = v1alpha1.SecondaryConnectionsReadOnlyIntent
		tc.change(&group.Spec)

		s := &section{}
		judgeReaderFallback(s, group, program)

		if Summarize(s.rows).Warnings != tc.warnings {
			t.Errorf("%s: %q", name, say(s))
		}
	}
}
