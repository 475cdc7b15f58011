package status

import (
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

const (
	// maxServersAskedAtOnce and askServersTimeout bound the load and the duration of the list of a large fleet.
	maxServersAskedAtOnce = 32
	askServersTimeout     = 5 * time.Second
)

// AddPossibleLoss fills in the possible loss of the servers whose backups the operator takes. That changes all the time,
// so no status has it, and the instance managers are asked.
func (c *Collector) AddPossibleLoss(ctx context.Context, doc *ListDocument) {
	ctx, cancel := context.WithTimeout(ctx, askServersTimeout)
	defer cancel()

	var group errgroup.Group
	group.SetLimit(maxServersAskedAtOnce)

	for i := range doc.Items {
		row := &doc.Items[i]
		if row.Backups.Mode != v1alpha1.BackupManaged || row.view.Lifecycle().KeepsServersDown() {
			continue
		}

		c.Managers.UseViewToken(row.Namespace, row.view.ReplicaNames(), *row.view.StatusFields().ViewToken)

		group.Go(func() error {
			reports, err := AskAboutBackups(ctx, c.Asker, row.view)
			if err == nil {
				row.Backups = BackupsOf(row.view, reports, c.Source.Clock().Now())
				row.PossibleLossSeconds = row.Backups.PossibleLossSeconds
			}

			// The row of a server that does not respond has the cause.
			if errors.Is(err, cluster.ErrManagersForbidden) {
				return err
			}

			return nil
		})
	}

	if err := group.Wait(); err != nil {
		doc.Errors = append(doc.Errors,
			ReadError{Code: reasons.Code("Forbidden"), Message: "possible loss: " + err.Error(), Source: "managers"})
	}
}

// AskAboutBackups returns the reports of the replicas that take backups: the primary, and each that has a database of
// its own. It fails unless all respond.
func AskAboutBackups(ctx context.Context, asker cluster.Asker, view server.View) (map[string]managerapi.Report, error) {
	replicas := view.ReplicaNames()

	if group := view.Group; group != nil {
		replicas = slices.DeleteFunc(replicas, func(name string) bool {
			isOfReplica := func(own v1alpha1.Unreplicated) bool { return own.Replica == name && len(own.Databases) > 0 }
			return name != group.Status.PrimaryReplica && !slices.ContainsFunc(group.Status.Unreplicated, isOfReplica)
		})
	}

	reports := map[string]managerapi.Report{}

	for replica, answer := range cluster.AskManagers(ctx, asker, view.Meta().Namespace, replicas) {
		if answer.Err != nil {
			return nil, answer.Err
		}

		reports[replica] = answer.Report
	}

	return reports, nil
}

// BackupsOf returns the state of a server's backups according to some reports.
func BackupsOf(view server.View, reports map[string]managerapi.Report, now time.Time) Backups {
	in := CommonInput{Reports: reports, Now: now}
	if view.Group == nil {
		return BuildInstance(InstanceInput{CommonInput: in, Instance: view.Instance}).Backups
	}

	return Build(Input{CommonInput: in, Group: view.Group}).Backups
}
