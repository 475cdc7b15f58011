package create

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/installation"
)

// warnOfMissingPullSecrets warns if the server lacks a pull Secret for the operator's image, or names one that does not
// exist. Its pods still start on nodes that have the images, so the mistake may show only when a node is replaced.
func (o *options) warnOfMissingPullSecrets(ctx context.Context, kube client.Reader, object client.Object) {
	if problem, remedy := installation.AskForMissingPullSecret(ctx, kube, object, o.factory.Program()); problem != "" {
		o.printWarning("%s; %s", problem, remedy)
	}

	for _, name := range o.settings.PullSecrets {
		key := client.ObjectKey{Namespace: o.settings.Namespace, Name: name}
		if apierrors.IsNotFound(kube.Get(ctx, key, &corev1.Secret{})) {
			o.printWarning(
				"the pull Secret %s does not exist in namespace %s, so the pods may not start; create it there",
				name,
				key.Namespace,
			)
		}
	}
}
