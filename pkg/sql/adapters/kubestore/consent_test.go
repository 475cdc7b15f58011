package kubestore

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestARequestKeepsItsConsentToLeaveDatabasesBehind(t *testing.T) {
	t.Parallel()

	group := &v1alpha1.SQLServerAvailabilityGroup{}
	group.Annotations = map[string]string{
		v1alpha1.AnnotationRequest: `{"id":"1","kind":"failover","switchover":{"without":["crm"]}}`,
	}

	if request, err := RequestFromGroup(group); err != nil || !request.Without.Matches("crm") {
		t.Errorf("got %+v, %v", request, err)
	}
}

func TestARequestKeepsTheStateForWhichALossWasAccepted(t *testing.T) {
	t.Parallel()

	group := &v1alpha1.SQLServerAvailabilityGroup{}
	group.Annotations = map[string]string{
		v1alpha1.AnnotationRequest: `{"id":"1","kind":"failover","expectedEpoch":0,"expectedRenewal":"none"}`,
	}

	request, err := RequestFromGroup(group)
	if err != nil || request.ExpectedEpoch == nil || request.ExpectedRenewal != "none" {
		t.Errorf("got %+v, %v", request, err)
	}
}
