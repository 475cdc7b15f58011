package logs

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// operatorPods lists them in all namespaces, or else in those of the operators: the ready-made roles allow only that.
func operatorPods(ctx context.Context, c client.Client) ([]corev1.Pod, error) {
	part := client.MatchingLabels{manifests.LabelPart: manifests.LabelPartValue}

	var list corev1.PodList
	everywhere := c.List(ctx, &list, part)
	if !apierrors.IsForbidden(everywhere) {
		return list.Items, everywhere
	}

	operators, err := installation.Find(ctx, c)
	if err != nil {
		return nil, everywhere
	}

	var pods []corev1.Pod
	for _, operator := range operators {
		var here corev1.PodList
		if err = c.List(ctx, &here, part, client.InNamespace(operator.Namespace)); err != nil &&
			!apierrors.IsForbidden(err) {
			return nil, err
		}

		pods = append(pods, here.Items...)
	}

	if len(pods) == 0 {
		return nil, err
	}

	return pods, nil
}
