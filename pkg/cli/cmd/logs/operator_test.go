package logs

import (
	"context"
	"errors"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

func TestOperatorPods_NeedRightsInTheOperatorsNamespaceOnly(t *testing.T) {
	t.Parallel()

	operator := metav1.ObjectMeta{
		Namespace: "system",
		Name:      manifests.Name,
		Labels:    map[string]string{manifests.LabelPart: manifests.LabelPartValue},
	}
	for allowed, want := range map[string]int{"system": 1, "prod": 0} {
		c := fake.NewClientBuilder().WithObjects(
			&appsv1.Deployment{ObjectMeta: operator}, &corev1.Pod{ObjectMeta: operator},
		).WithInterceptorFuncs(interceptor.Funcs{
			List: func(
				ctx context.Context,
				c client.WithWatch,
				list client.ObjectList,
				opts ...client.ListOption,
			) error {
				if _, pods := list.(*corev1.PodList); pods &&
					(&client.ListOptions{}).ApplyOptions(opts).Namespace != allowed {
					return apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New("no role"))
				}

				return c.List(ctx, list, opts...)
			},
		}).Build()
		if pods, err := operatorPods(t.Context(), c); len(pods) != want || apierrors.IsForbidden(err) != (want == 0) {
			t.Errorf("with a role in %s: %d pods, %v", allowed, len(pods), err)
		}
	}
}
