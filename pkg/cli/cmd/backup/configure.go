package backup

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

type configureOptions struct {
	change.Call
	policy backups.PolicyFlags
	// keyWait says what waits for the recovery key, if that is known not to be saved.
	keyWait string
}

func newConfigure(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &configureOptions{Call: change.Call{Factory: f, Streams: s, Verb: "backup configure"}}
	cmd := &cobra.Command{
		Use:     "configure NAME",
		Aliases: []string{"enable"},
		Short:   "Set up the backups of a group or instance, or change them",
		Long: `Set up the backups of a group or instance, or change them. No pod restarts.

The flags are those of create, and only the ones that you give change spec.backup. An empty value removes a
setting. The command asks before a change that deletes backups, stops them, or moves them to another store.
When it turns backups on, it waits until every database has a full backup in the store. With another
Secret, it waits until the store has accepted that. Encryption begins only when the recovery key is saved:
if it is, the command waits until all is encrypted, and otherwise it ends with the commands that save the key.`,
		Example: fmt.Sprintf(`  # back up to Amazon S3 with the keys in Secret s3-keys
  %[1]s backup configure demo --backup-store s3://sql-backups/prod --backup-secret s3-keys

  # see what a change does
  %[1]s backup configure demo --backup-retention-days 14 --dry-run

  # encrypt all backups, and the database orders with TDE
  %[1]s backup configure demo --encrypt-backups --encrypt-databases orders

  # leave the backups to other software
  %[1]s backup configure demo --backup-mode External`, f.Name()),
		Args: arguments.OneName("group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Do(cmd.Context(), &change.Result{}, o.run)
		},
	}
	o.AddTo(cmd, time.Hour)
	o.policy.AddTo(cmd)

	return cmd
}

func (o *configureOptions) run(ctx context.Context, r *change.Result) error {
	if !o.policy.Given() {
		return exit.Errorf(exit.Usage, backups.SetUp(o.Factory.Program(), o.Name),
			"expected at least one flag that begins with --backup- or --encrypt-")
	}

	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	server := backups.Of(&o.Call)
	was := server.Spec.Backup

	next, err := o.policy.Apply(o.Name, was)
	if err != nil {
		return err
	}

	spec := server.Spec.DeepCopy()
	spec.Backup = next
	if err := o.policy.ApplyEncryption(spec); err != nil {
		return err
	}

	sameTDE := equality.Semantic.DeepEqual(server.Spec.Encryption, spec.Encryption)
	if sameTDE && equality.Semantic.DeepEqual(was.Effective(), next.Effective()) {
		r.Result = change.ResultAlreadySo
		r.Message = o.Name + " already has this backup policy"
		printDone(o.Streams, r.Message)

		return nil
	}

	if err := o.Held(); err != nil {
		return err
	}

	warnings, err := backups.CheckReferences(ctx, o.Client, o.Factory.Program(), o.Namespace, next.Effective().Store)
	if err == nil && spec.Encrypts() {
		err = installation.RequireRequestAPI(
			ctx, o.Client, o.Namespace, o.Factory.Program(), manifests.RequestAPIEncryption,
		)
	}

	if err != nil {
		return err
	}

	store := next.Effective().Store
	newStore := store != nil &&
		(was.Effective().Store == nil || was.Store.Location().Digest() != store.Location().Digest())
	p := planPolicyChange(server, next, warnings, o.describeNeededRestart(ctx, server, next))
	o.planEncryption(ctx, p, server.Spec, spec, newStore)

	if err := o.PlanServerSpec(p, func(s *v1alpha1.ServerSpec) {
		s.Backup = next
		s.Encryption = spec.Encryption
	}); err != nil {
		return err
	}

	r.Plan = p.Lines
	r.Request = next

	text, err := json.Marshal(next)
	if err != nil {
		return fmt.Errorf("write the policy: %w", err)
	}

	if !sameTDE {
		text = fmt.Appendf(text, ", spec.encryption.databases: %q", spec.EncryptedDatabases())
	}

	if applied, err := o.Apply(r, p, "spec.backup: "+string(text), func() error {
		return o.patchSpec(ctx, spec)
	}); !applied {
		return err
	}

	encrypts := spec.Encrypts() && (newStore || !sameTDE || was.Encrypts() != next.Encrypts())

	return o.waitForEffects(ctx, r, newStore,
		store != nil && !newStore && credentialsOrigin(was.Store) != credentialsOrigin(store), encrypts)
}

// patchSpec patches the spec. A CRD of an older release drops the field without an error, so the answer is checked.
func (o *configureOptions) patchSpec(ctx context.Context, next *v1alpha1.ServerSpec) error {
	var stored *v1alpha1.ServerSpec
	err := o.PatchServer(ctx, "change the backup policy of", func(s server.View) error {
		stored = s.ServerSpec()
		stored.Backup, stored.Encryption = next.Backup.DeepCopy(), next.Encryption.DeepCopy()

		return nil
	})
	if err == nil && stored.Backup == nil && next.Backup != nil {
		return backups.Unsupported(o.Factory.Program())
	}

	if err == nil && stored.Encrypts() != next.Encrypts() {
		return backups.CannotEncrypt(o.Factory.Program())
	}

	return err
}
