package installation

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/imagepull"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

const findOperatorTimeout = 5 * time.Second

// AskForMissingPullSecret is FindMissingPullSecret for the operators of the cluster. A user who may not read their
// settings gets empty texts.
func AskForMissingPullSecret(
	ctx context.Context,
	reader client.Reader,
	resource client.Object,
	program cmdline.Program,
) (problem, remedy string) {
	ctx, cancel := context.WithTimeout(ctx, findOperatorTimeout)
	defer cancel()

	operators, _ := Find(ctx, reader)
	for _, operator := range operators {
		if problem, remedy = operator.FindMissingPullSecret(resource, program); problem != "" {
			return problem, remedy
		}
	}

	return "", ""
}

// FindMissingPullSecret returns a problem and its remedy if this operator manages the group or instance, and its image
// needs a pull Secret that the resource does not name. Otherwise both texts are empty.
func (i Installation) FindMissingPullSecret(resource client.Object, program cmdline.Program) (problem, remedy string) {
	if i.Settings == nil || !i.Watches(resource.GetNamespace()) {
		return "", ""
	}

	return lacksPullSecret(i.Settings.Options, resource, program)
}

// lacksPullSecret returns a problem and its remedy if the operator's image needs a pull Secret and a group or instance
// names none. The pods of SQL Server pull that image too, so the next one may not start. Otherwise both texts are
// empty.
func lacksPullSecret(
	options manifests.Options,
	resource client.Object,
	program cmdline.Program,
) (problem, remedy string) {
	// name stays empty if the resource has a pull Secret.
	var name string
	switch server := resource.(type) {
	case *v1alpha1.SQLServerAvailabilityGroup:
		if len(server.Spec.ImagePullSecrets) == 0 {
			name = "sqlag/" + server.Name
		}
	case *v1alpha1.SQLServerInstance:
		if len(server.Spec.ImagePullSecrets) == 0 {
			name = "sqli/" + server.Name
		}
	}

	if name == "" || len(options.ImagePullSecrets) == 0 {
		return "", ""
	}

	namespace := resource.GetNamespace()
	secret := options.ImagePullSecrets[0]

	problem = fmt.Sprintf(
		"%s in namespace %s names no pull Secret, but the operator's image needs one, "+
			"so its next pod may not start", name, namespace,
	)
	remedy = fmt.Sprintf("create the Secret %s in namespace %s unless it exists; this then restarts nothing: %s",
		secret, namespace, imagepull.SetPullSecretCommand(program, namespace, name, secret))

	return problem, remedy
}

// WarnOfPullSecrets prints a warning for the groups and instances of an operator that lack a pull Secret. Their running
// pods do not show the problem.
func WarnOfPullSecrets(
	ctx context.Context,
	reader client.Reader,
	options manifests.Options,
	program cmdline.Program,
	report *ui.Progress,
) {
	if len(options.ImagePullSecrets) == 0 {
		return
	}

	namespaces := options.WatchNamespaces
	if len(namespaces) == 0 {
		namespaces = []string{corev1.NamespaceAll}
	}

	warn := func(resource client.Object) {
		if problem, remedy := lacksPullSecret(options, resource, program); problem != "" {
			report.Warn("%s; %s", problem, remedy)
		}
	}
	for _, namespace := range namespaces {
		var groups v1alpha1.SQLServerAvailabilityGroupList
		var instances v1alpha1.SQLServerInstanceList
		for _, list := range []client.ObjectList{&groups, &instances} {
			if err := reader.List(ctx, list, client.InNamespace(namespace)); err != nil &&
				!manifests.IsNoSuchKind(err) {
				report.Warn(
					"cannot tell whether the groups and instances name a pull Secret for the operator's image: %v", err,
				)

				return
			}
		}

		for i := range groups.Items {
			warn(&groups.Items[i])
		}

		for i := range instances.Items {
			warn(&instances.Items[i])
		}
	}
}
