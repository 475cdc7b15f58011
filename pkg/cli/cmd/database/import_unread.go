package database

import (
	"context"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/foreign"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// listTimeout is how long this machine tries to list a source. Often only the pods can reach it.
const listTimeout = 15 * time.Second

// listSource lists the files of a source from this machine, and reports whether it could. It uses only the source's own
// Secret, because the keys in the environment must not go to an address that another person has declared.
func (im *importer) listSource(ctx context.Context, source *v1alpha1.StoreSpec) (files []foreign.File, listed bool) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()

	// The name of a Service, such as minio.storage.svc:9000, resolves only inside the cluster.
	inCluster := strings.Contains(strings.ReplaceAll(source.Location().Host(), ":", ".")+".", ".svc.")
	keys, _ := source.References()

	if inCluster || keys == nil {
		return nil, false
	}

	secretKey := client.ObjectKey{Namespace: im.Namespace, Name: keys.Name}
	if err := im.Client.Get(ctx, secretKey, &corev1.Secret{}); err != nil {
		return nil, false
	}

	opened, err := backups.OpenAsPods(ctx, im.Client, im.Namespace, source)
	if err == nil {
		files, err = foreign.List(ctx, opened, im.from.Path)
	}

	return files, err == nil
}

// addUnread says in the plan which files of a source may stay unread. Files that are newer than the database's backups
// stay unread only with --trust-names or --follow.
func (im *importer) addUnread(ctx context.Context, plan *change.Plan, source *v1alpha1.StoreSpec, database string) {
	const (
		readAllHint = "--read-all reads every file"
		risk        = "If one of them holds this database, the import lacks its changes"
	)

	files, listed := im.listSource(ctx, source)
	if !listed {
		plan.Add("unread", "files whose names suggest older backups; they are counted later, "+
			"because this machine cannot list the source; "+readAllHint)

		if im.from.TrustNames {
			plan.Add("risk", "newer files that are named like the backups of other databases stay unread. "+risk)
		}

		return
	}

	forecast := foreign.ForecastOf(files, database)
	readsNewer := !im.from.TrustNames && !im.from.Follow
	if readsNewer {
		forecast.Unread -= len(forecast.Newer)
	}

	plan.Add("unread", "up to %d of %s, whose names suggest older backups or other databases; "+readAllHint,
		forecast.Unread, humanize.Count(len(files), "file"))

	size := humanize.Size(forecast.NewerBytes)
	switch {
	case im.from.TrustNames && len(forecast.Newer) > 0:
		plan.Add("risk", "the unread files include %d with %s that are newer than those of %s: %s. "+risk,
			len(forecast.Newer), size, backups.Printable(database), backups.Printable(humanize.Some(forecast.Newer, 3)))
	case readsNewer && forecast.Costly:
		plan.Add("read",
			"also %s of newer files that are named like other databases' backups; --trust-names skips them",
			size)
	}
}
