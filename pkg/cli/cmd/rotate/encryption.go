package rotate

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

func newEncryptionCommand(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &options{Call: change.Call{Factory: f, Streams: s, Verb: "rotate encryption"}}
	cmd := &cobra.Command{
		Use:   "encryption NAME",
		Short: "Replace the certificate for TDE and encrypted backups",
		Long: `Replace the certificate for TDE and encrypted backups. Databases stay online.

The old certificate is kept, on the servers and in the backup store, because older backups need it.`,
		Example: fmt.Sprintf("  %s rotate encryption demo", f.Name()),
		Args:    arguments.OneName("group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Do(cmd.Context(), &change.Result{}, o.rotateEncryption)
		},
	}
	o.AddTo(cmd, 30*time.Minute)

	return cmd
}

// rotateEncryption can be repeated: until the certificate has changed, it writes the same annotation.
func (o *options) rotateEncryption(ctx context.Context, r *change.Result) error {
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	old, before := cmp.Or(
		o.Status().Encryption, &v1alpha1.EncryptionStatus{},
	).Certificate, backups.Encrypted(o.View).Message
	if err := cmp.Or(
		installation.RequireRequestAPI(ctx, o.Client, o.Namespace, o.Factory.Program(), manifests.RequestAPIEncryption),
		o.Held(),
		o.checkCanRotateEncryption(old),
	); err != nil {
		return err
	}

	p := &change.Plan{
		Title: fmt.Sprintf("Replace the certificate for encryption of %s/%s", o.Namespace, o.Name),
		Level: change.Reversible,
	}
	p.Add("effect",
		"a new certificate is used once every data replica and the backup store have it; no page is encrypted again")
	p.Add("old", "0x%s is kept, because older backups need it: do not drop it. A leaked copy of it still opens those",
		old)
	p.Add("backups", "with a backup store, each database that used the old certificate gets a full backup")
	p.Add("downtime", "none; no pod restarts")
	r.Plan = p.Lines

	r.Target = old
	write := func() error {
		return o.Annotate(ctx, "rotate the encryption of", v1alpha1.AnnotationReplaceCertificate, old)
	}
	if applied, err := o.Apply(r, p, v1alpha1.AnnotationReplaceCertificate+": "+old, write); !applied {
		return err
	}

	t := o.StartProgress(r)
	defer t.Stop()
	t.Done("asked for a successor of the certificate 0x%s", old)

	return backups.FollowEncryption(ctx, &o.Call, t, r, old, before)
}

// checkCanRotateEncryption refuses the rotation of the certificate in use, which can be "".
func (o *options) checkCanRotateEncryption(certificate string) error {
	refuse := func(hint, why string) error {
		return exit.Errorf(exit.Refused, hint, "cannot replace the certificate of %s: %s", o.Name, why)
	}

	c := backups.Encrypted(o.View)
	watch := "to watch: " + o.Command("status", o.Name, "-w")
	switch spec, replaced := o.ServerSpec(), o.Meta().Annotations[v1alpha1.AnnotationReplaceCertificate]; {
	case !spec.Encrypts():
		return refuse("turn it on: "+o.Command("backup configure", o.Name, "--encrypt-backups"),
			"its spec declares no encryption")
	case spec.EncryptionSecret() != "":
		return refuse("put a new certificate into Secret "+spec.EncryptionSecret()+": the operator then changes to it",
			"spec.encryption.certificateSecretRef names your own")
	case c.Type == "" && o.Status().ObservedGeneration >= o.Meta().Generation:
		return backups.CannotEncrypt(o.Factory.Program())
	case certificate == "":
		return refuse(watch, "none is in use yet; "+cmp.Or(c.Message, "the operator has not processed the spec"))
	case c.Reason == v1alpha1.ReasonRecoveryKeyNotSaved:
		return refuse("save it:"+backups.SaveKey(o.Factory.Program(), o.Name),
			"the recovery key is not saved outside the cluster")
	// the user may only want to watch again
	case c.Reason == v1alpha1.ReasonEncrypting && replaced != "" && replaced != certificate:
		return refuse(watch, "the new certificate 0x"+certificate+" is still being applied; "+c.Message)
	}

	return nil
}
