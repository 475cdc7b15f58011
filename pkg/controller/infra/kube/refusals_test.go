package kube

import (
	"context"
	"errors"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// noticeSink records the type of each event that is applied.
type noticeSink struct {
	client.Client
	types []string
}

func (s *noticeSink) Apply(_ context.Context, object runtime.ApplyConfiguration, _ ...client.ApplyOption) error {
	if event, isEvent := object.(*applycorev1.EventApplyConfiguration); isEvent {
		s.types = append(s.types, *event.Type)
	}

	return nil
}

func TestStatusNotice_IsWithdrawnOnceWhenTheStatusIsWrittenAgain(t *testing.T) {
	t.Parallel()

	sink := &noticeSink{}
	c := &Client{Client: sink, Clock: clock.RealClock{}}
	sc := &scope.Scope{Server: groupNamed("shop"), Resource: &v1alpha1.SQLServerAvailabilityGroup{}}

	for _, writeErr := range []error{apierrors.NewInternalError(errors.New("the webhook is down")), nil, nil} {
		c.UpdateStatusNotice(t.Context(), sc, writeErr)
	}

	if want := []string{corev1.EventTypeWarning, corev1.EventTypeNormal}; !slices.Equal(sink.types, want) {
		t.Errorf("got the events %q, want %q", sink.types, want)
	}
}
