package create

import (
	"context"
	"fmt"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// BackupLines returns the lines of spec.backup, for the template.
func (o serverOptions) BackupLines() ([]string, error) { return marshalToLines(o.Backup) }

func marshalToLines[T any](stanza *T) ([]string, error) {
	text, err := yaml.Marshal(stanza)
	return strings.Split(strings.TrimSuffix(string(text), "\n"), "\n"), err
}

// checkBackup refuses a policy whose Secret or ConfigMap the operator cannot use.
func (o *options) checkBackup(ctx context.Context, c client.Reader) error {
	warnings, err := backups.CheckReferences(
		ctx, c, o.factory.Program(), o.group.Namespace, o.group.Backup.Effective().Store,
	)
	for _, w := range warnings {
		fmt.Fprintf(o.streams.ErrOut, "%s %s\n", o.streams.Mark(iostreams.MarkWarn), w)
	}

	return err
}

// checkEncryption refuses an operator that would ignore encryption, and warns of what waits for the
// recovery key. c can be nil.
func (o *options) checkEncryption(ctx context.Context, c client.Reader, obj client.Object) error {
	spec := server.Of(obj).ServerSpec()
	if !o.createKey || !o.reusesRecoveryKey() { // the key of a file is stored as saved
		o.keyWait, _ = backups.KeyWait(ctx, c, client.ObjectKeyFromObject(obj), spec, true)
	}

	if o.keyWait != "" {
		o.printWarning("%s", o.keyWait)
	}

	if c == nil || !spec.Encrypts() {
		return nil
	}

	return installation.RequireRequestAPI(
		ctx, c, obj.GetNamespace(), o.factory.Program(), manifests.RequestAPIEncryption,
	)
}

// printBackupHints names the next step toward backups that can be restored.
func (o *options) printBackupHints() {
	self := o.factory.Program()
	name := o.group.Name
	policy := o.group.Backup
	hint := func(text string) {
		fmt.Fprintf(o.streams.ErrOut, "%s %s\n", o.streams.Mark(iostreams.MarkPending), text)
	}

	if o.quiet {
		return
	}

	if policy == nil {
		hint("no backups are taken; to set them up: " + o.restore.SetUp(self, name))
	}

	if policy.Managed() {
		hint("see whether the backups reach the store: " + self.Command("status", name))
	}

	if cluster.HasRecoveryKey(policy) && !o.reusesRecoveryKey() && !policy.Encrypts() && o.group.Encryption == nil {
		hint("save the recovery key outside the cluster: " + self.Command("backup key", name))
	}
}
