package create

import (
	"context"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestSend_WorksWithTheCRDOfAnEarlierRelease(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}

	c := fake.NewClientBuilder().WithScheme(scheme).WithInterceptorFuncs(interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			if g, ok := o.(*v1alpha1.SQLServerAvailabilityGroup); ok && g.Spec.ReadOnlyListener.Fallback != "" {
				return apierrors.NewBadRequest(`strict decoding error: unknown field "spec.readOnlyListener.fallback"`)
			}

			if g, ok := o.(*v1alpha1.SQLServerAvailabilityGroup); ok && g.Spec.Rollout != nil {
				return apierrors.NewBadRequest(`strict decoding error: unknown field "spec.rollout"`)
			}

			return c.Create(ctx, o, opts...)
		},
	}).Build()

	_, g, err := valid().settings.groupManifest()
	if err != nil {
		t.Fatal(err)
	}

	if g.Spec.ReadOnlyListener.Fallback != v1alpha1.ReadFallbackPrimary {
		t.Fatalf("the manifest has fallback %q", g.Spec.ReadOnlyListener.Fallback)
	}

	if err := createObject(t.Context(), c, g); err != nil {
		t.Fatal(err)
	}

	var there v1alpha1.SQLServerAvailabilityGroup
	if err := c.Get(t.Context(), client.ObjectKeyFromObject(g), &there); err != nil {
		t.Error(err)
	}

	if _, g, err = valid().settings.groupManifest(); err != nil || !g.ManualMajorVersion() {
		t.Fatalf("the manifest has rollout %v: %v", g.Spec.Rollout, err)
	}

	// as with the CRD of 0.2.0
	g.Name = "other"
	g.Spec.ReadOnlyListener.Fallback = ""
	if err := createObject(t.Context(), c, g); err != nil {
		t.Error(err)
	}
}
