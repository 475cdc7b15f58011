package backup

import (
	"context"
	"net/url"
	"path"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
)

// clusterTimeout limits the search for the server that writes to an archive.
const clusterTimeout = 10 * time.Second

// checkCluster refuses an archive that a server of the current cluster writes to. Otherwise it returns what it has
// found, or why it could not look.
func (o *deleteOptions) checkCluster(ctx context.Context, spec *v1alpha1.StoreSpec, info archive.Info) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, clusterTimeout)
	defer cancel()

	where := "the current cluster"
	servers, err := o.listServers(ctx, "")
	if apierrors.IsForbidden(err) && info.Namespace != "" {
		where = "namespace " + backups.Printable(info.Namespace) + " of the current cluster"
		servers, err = o.listServers(ctx, info.Namespace)
	}

	found := "no server in " + where + " writes to it; other clusters are not checked"
	if err != nil {
		found = "not checked: " + status.Brief(err)
	}

	for _, s := range servers {
		name := s.GetNamespace() + "/" + s.GetName()
		switch {
		case s.Status.Archive == o.Name &&
			s.Spec.Backup.Managed() &&
			storeFolder(s.Spec.Backup.Store) == storeFolder(spec):
			stop := o.Factory.Program().In(s.GetNamespace()).Command(
				"backup configure", s.GetName(), "--backup-mode", string(v1alpha1.BackupExternal),
			)

			return "", exit.Errorf(exit.Refused, "delete that server first, or stop its backups: "+stop,
				"cannot delete archive %s: %s writes to it", o.Name, name)
		case s.Status.Archive == o.Name || slices.Contains(s.Status.EarlierArchives, o.Name):
			found = name + " still exists, and has written to an archive of this name"
		}
	}

	return found, nil
}

// listServers lists the groups and instances of a namespace, or of all. After an error, it returns those
// that it has found.
func (o *deleteOptions) listServers(ctx context.Context, namespace string) ([]backups.Server, error) {
	c, err := o.Factory.Client()
	if err != nil {
		return nil, err
	}

	var groups v1alpha1.SQLServerAvailabilityGroupList
	if err := c.List(ctx, &groups, client.InNamespace(namespace)); err != nil && !meta.IsNoMatchError(err) {
		return nil, err
	}

	var instances v1alpha1.SQLServerInstanceList
	if err = c.List(ctx, &instances, client.InNamespace(namespace)); meta.IsNoMatchError(err) {
		err = nil
	}

	var all []backups.Server
	for i := range groups.Items {
		all = append(all, backups.OfServer(&groups.Items[i]))
	}

	for i := range instances.Items {
		all = append(all, backups.OfServer(&instances.Items[i]))
	}

	return all, err
}

// storeFolder returns the bucket or container of a store with its prefix. The host is left out, because this machine
// and the pods may know the same store by different names.
func storeFolder(s *v1alpha1.StoreSpec) string {
	l := s.Location()
	switch {
	case l.S3 != nil:
		return path.Join(l.S3.Bucket, l.S3.Prefix)
	case l.Azure != nil:
		if u, err := url.Parse(l.Azure.ContainerURL); err == nil {
			return path.Join(path.Base(u.Path), l.Azure.Prefix)
		}
	}

	return ""
}
