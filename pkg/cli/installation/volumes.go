package installation

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// firstWithVolumes is below every version that knows spec.storage.volumes, including prereleases.
const firstWithVolumes = "0.3.0-0"

// KeepVolumes refuses an operator that would replace pods with pods that lack their volumes for logs,
// tempdb and backups.
func KeepVolumes(ctx context.Context, c client.Reader, next manifests.Options) error {
	to := manifests.ImageVersion(next.Image)
	if !isOlder(to, firstWithVolumes) {
		return nil
	}

	var groups v1alpha1.SQLServerAvailabilityGroupList
	var instances v1alpha1.SQLServerInstanceList
	for _, list := range []client.ObjectList{&groups, &instances} {
		if err := c.List(ctx, list); err != nil && !meta.IsNoMatchError(err) && !apierrors.IsNotFound(err) {
			return fmt.Errorf("look for resources with volumes that version %s does not know: %w", to, err)
		}
	}

	var users []string

	add := func(o client.Object, storage *v1alpha1.StorageSpec) {
		if len(storage.AllVolumes()) > 1 &&
			(len(next.WatchNamespaces) == 0 || slices.Contains(next.WatchNamespaces, o.GetNamespace())) {
			users = append(users, client.ObjectKeyFromObject(o).String())
		}
	}
	for i := range groups.Items {
		add(&groups.Items[i], &groups.Items[i].Spec.Storage)
	}

	for i := range instances.Items {
		add(&instances.Items[i], &instances.Items[i].Spec.Storage)
	}

	if len(users) == 0 {
		return nil
	}

	return exit.Errorf(exit.Refused,
		"use version 0.3.0 or newer, or remove the tempdb and backup volumes first; a log volume cannot be removed",
		"an operator of version %s would restart servers without the volumes in their spec.storage.volumes: %s",
		to, humanize.Names(users))
}
