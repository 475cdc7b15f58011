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

// listSource uses only the source's own Secret. The keys in the environment must not go to an address that
// another person has declared.
func (im *importer) listSource(ctx context.Context, source *v1alpha1.StoreSpec) (files []foreign.File, listed bool) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()

	inCluster := strings.Contains(strings.ReplaceAll(source.Location().Host(), ":", ".")+".", ".svc.")
	if keys, _ := source.References(); inCluster ||
		keys == nil ||
		im.Client.Get(ctx, client.ObjectKey{Namespace: im.Namespace, Name: keys.Name}, &corev1.Secret{}) != nil {
		return nil, false
	}

	s, err := backups.OpenAsPods(ctx, im.Client, im.Namespace, source)
	if err == nil {
		files, err = foreign.List(ctx, s, im.from.Path)
	}

	return files, err == nil
}

// addUnread says which files of a source can stay unread. Newer ones do only with --trust-names or --follow.
func (im *importer) addUnread(ctx context.Context, p *change.Plan, source *v1alpha1.StoreSpec, database string) {
	const (
		all  = "--read-all reads every file"
		risk = "If one of them holds this database, the import lacks its changes"
	)

	files, listed := im.listSource(ctx, source)
	if !listed {
		p.Add("unread", "files whose names suggest older backups; they are counted later, "+
			"because this machine cannot list the source; "+all)

		if im.from.TrustNames {
			p.Add("risk", "newer files that are named like the backups of other databases stay unread. "+risk)
		}

		return
	}

	forecast := foreign.ForecastOf(files, database)
	readsNewer := !im.from.TrustNames && !im.from.Follow
	if readsNewer {
		forecast.Unread -= len(forecast.Newer)
	}

	p.Add("unread", "up to %d of %s, whose names suggest older backups or other databases; "+all,
		forecast.Unread, humanize.Count(len(files), "file"))

	size := humanize.Size(forecast.NewerBytes)
	switch {
	case im.from.TrustNames && len(forecast.Newer) > 0:
		p.Add("risk", "the unread files include %d with %s that are newer than those of %s: %s. "+risk,
			len(forecast.Newer), size, backups.Printable(database), backups.Printable(humanize.Some(forecast.Newer, 3)))
	case readsNewer && forecast.Costly:
		p.Add("read", "also %s of newer files that are named like other databases' backups; --trust-names skips them",
			size)
	}
}
