package create

import (
	"context"
	"errors"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
)

// whatFollowsAnArchive says what a new server on empty volumes does about earlier backups.
var whatFollowsAnArchive = map[v1alpha1.IfArchiveExists]string{
	v1alpha1.IfArchiveExistsRestore:    "restores them",
	v1alpha1.IfArchiveExistsStartEmpty: "starts without them",
	v1alpha1.IfArchiveExistsWait: "accepts no clients until you choose; " +
		"--backup-if-archive-exists takes Restore or StartEmpty",
}

// showEarlierBackups prints whether the new server's store has backups of its namespace and name, and what follows. It
// refuses nothing, because the server looks for itself, and its volumes may have data.
func (o *options) showEarlierBackups(ctx context.Context, kube client.Reader) {
	policy := o.settings.Backup.Effective()
	if o.quiet || !o.settings.Backup.Managed() || o.settings.RestoreFrom != nil {
		return
	}

	found, err := o.findEarlierBackups(ctx, kube, policy.Store)
	mayExist := found != nil || err != nil

	finding := "none"

	switch {
	case err != nil:
		finding = fmt.Sprintf("unknown, because this machine cannot read the store (%v)", err)
	case found != nil:
		finding = found.String()
	}

	fmt.Fprintf(o.streams.ErrOut, "Earlier backups of %s/%s in %s\n  Found      %s\n",
		o.settings.Namespace, o.settings.Name, backups.Describe(policy.Store), backups.Printable(finding))

	if mayExist {
		fmt.Fprintf(o.streams.ErrOut, "  With any   a server on empty volumes %s\n",
			whatFollowsAnArchive[policy.IfArchiveExists])
	}
}

// findEarlierBackups returns the archives for which the new server would wait, or nil.
func (o *options) findEarlierBackups(
	ctx context.Context,
	kube client.Reader,
	spec *v1alpha1.StoreSpec,
) (serverplan.Lineage, error) {
	if secret, _ := spec.References(); secret == nil {
		return nil, errors.New("only the pods have its cloud identity")
	}

	ctx, cancel := context.WithTimeout(ctx, storeProbeTimeout)
	defer cancel()

	opened, err := backups.OpenAsPods(ctx, kube, o.settings.Namespace, spec)
	if err != nil {
		return nil, err
	}

	server := archive.Info{Namespace: o.settings.Namespace, Name: o.settings.Name}
	lineage, err := serverplan.ReadLineage(ctx, opened, server)

	return lineage.Candidates(), err
}
