// Package create is `kubectl mssql create ag` and `create instance`.
package create

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/imagepull"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/volumeflags"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// options of one call.
type options struct {
	volumes    volumeflags.Flags
	group      groupOptions
	policy     backups.PolicyFlags
	dryRun     string
	output     string
	wait       bool
	timeout    time.Duration
	quiet      bool
	verbose    bool
	isInstance bool

	restore backups.RestoreFlags
	// key is the recovery key, if it is known. createKey is true if no Secret has it yet.
	key       serverset.Key
	createKey bool
	// keyWait says what waits until the recovery key is saved, or is "".
	keyWait string
	// shownNotes has the notes about the restore that were printed.
	shownNotes []string
	// timeoutGiven reports whether --timeout is on the command line.
	timeoutGiven func() bool
	flags        *pflag.FlagSet

	factory factory.Factory
	streams *iostreams.IOStreams
}

// New is the command with its two children.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "create",
		Short:   "Create an availability group or a standalone instance",
		Example: fmt.Sprintf("  %s create ag demo --replicas 3 --database orders --accept-eula", f.Name()),
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newGroup(f, s), newInstance(f, s))

	return cmd
}

func newGroup(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &options{factory: f, streams: s}
	cmd := &cobra.Command{
		Use:     "ag NAME",
		Aliases: []string{"availabilitygroup", "sqlag"},
		Short:   "Create an availability group and wait until it is healthy",
		Example: fmt.Sprintf(`  # three synchronous replicas with one database
  %[1]s create ag demo --replicas 3 --database orders --accept-eula

  # the complete, commented manifest, for Git
  %[1]s create ag demo --accept-eula --dry-run=client -o yaml

  # with backups to Amazon S3; Secret s3-keys has the keys
  %[1]s create ag demo --backup-store s3://sql-backups/prod --backup-secret s3-keys --accept-eula

  # the group demo again, from its backups
  %[1]s create ag demo --restore-from s3://sql-backups/prod --restore-secret s3-keys --recovery-key-file demo.key \
    --backup-same-store --accept-eula

  # two replicas and a witness
  %[1]s create ag demo --replicas 2 --witness --accept-eula`, f.Name()),
		Args: arguments.OneName("new resource"),
		RunE: func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), args[0]) },
	}
	fl := cmd.Flags()
	fl.IntVar(&o.group.Replicas, "replicas", 3, "Number of replicas with data")
	fl.IntVar(&o.group.Async, "async", 0, "Number of them that are asynchronous")
	fl.BoolVar(&o.group.Witness, "witness", false, "Add a configuration-only replica as third vote")
	fl.BoolVar(&o.group.Contained, "contained", false,
		"Give the group its own master and msdb, with its logins and jobs; needs SQL Server 2022 or later")
	fl.BoolVar(&o.group.Readable, "readable", true, "Allow clients to read from secondaries")
	fl.StringSliceVar(&o.group.Databases, "database", nil, "Database to create in the group; can be repeated")
	fl.StringSliceVar(&o.group.Preferred, "preferred-primary", nil,
		"Replica that should be the primary, such as demo-1; can be repeated, most preferred first")
	fl.StringVar(&o.group.Profile, "profile", "Balanced", "Timing of failure detection: Balanced, Fast or Tolerant")
	fl.StringVar(&o.group.Required, "durability", "Preferred",
		"What happens without enough secondaries. Preferred: commits continue; Required: they wait")
	o.addServerFlags(cmd)

	return cmd
}

func newInstance(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &options{factory: f, streams: s, isInstance: true}
	cmd := &cobra.Command{
		Use:     "instance NAME",
		Aliases: []string{"sqli"},
		Short:   "Create a standalone instance and wait until it is running",
		Example: fmt.Sprintf("  %s create instance reports --storage 20Gi --accept-eula", f.Name()),
		Args:    arguments.OneName("new resource"),
		RunE:    func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), args[0]) },
	}
	o.addServerFlags(cmd)
	cmd.Flags().BoolVar(&o.group.Moves, "move-on-node-loss", false,
		"Move to another node if this one is lost; the StorageClass needs the annotation "+
			v1alpha1.AnnotationDetachFences)
	cmd.Flags().StringVar(&o.group.Window, "restart-window", "",
		`Cron schedule in UTC, such as "0 3 * * 6", for restarts that a change needs; by default they begin at once`)
	cmd.Flags().DurationVar(&o.group.WindowLength, "restart-window-duration", 0,
		"Time in which such a restart can begin; by default 1h")

	return cmd
}

func (o *options) addServerFlags(cmd *cobra.Command) {
	fl := cmd.Flags()
	g := &o.group
	fl.BoolVar(&g.AcceptEULA, "accept-eula", false, "Accept Microsoft's license terms for SQL Server")
	fl.StringVar(&g.Image, "image", "", "Image of SQL Server; by default "+ServerImage)
	fl.StringVar(&g.PullPolicy, "image-pull-policy", "", "Pull policy of the image: Always, IfNotPresent or Never")
	fl.StringSliceVar(&g.PullSecrets, "image-pull-secret", nil,
		"Secret of the same namespace to pull the images of SQL Server and the operator with; can be repeated")
	fl.StringVar(&g.Edition, "edition", "Developer", "Edition of SQL Server")
	fl.StringVar(&g.Storage, "storage", "10Gi", "Size of each data volume")
	fl.StringVar(&g.StorageClass, "storage-class", "", "StorageClass; by default that of the cluster")
	o.volumes.AddForCreate(fl)
	fl.StringVar(&g.Memory, "memory", "2Gi", "Memory of each server, at least 2000Mi")
	fl.StringVar(&g.CPU, "cpu", "250m", "CPU request of each server")
	fl.StringVar(&g.CPULimit, "cpu-limit", "",
		"CPU limit of each server; by default none, or at least 2 where a ResourceQuota requires one")
	fl.StringToStringVar(&g.NodeSelector, "node-selector", nil, "Labels of the nodes that the servers can run on")
	fl.StringVar(&g.SASecret, "sa-secret", "",
		"Secret with the password of sa, as NAME or NAME/KEY; created by default")
	o.policy.AddTo(cmd)
	o.restore.AddTo(cmd)
	o.flags = fl
	o.timeoutGiven = func() bool { return fl.Changed("timeout") }
	fl.StringVar(&o.dryRun, "dry-run", "",
		"Change nothing. client: print the manifest; server: have the API server validate it")
	fl.StringVarP(&o.output, "output", "o", "", "Output format with --dry-run: yaml")
	fl.BoolVar(&o.wait, "wait", true, "Wait until it is ready")
	fl.DurationVar(&o.timeout, "timeout", 10*time.Minute,
		"Time to wait, 0 for no limit, which is the default for a restore; the operator continues after it")
	fl.BoolVarP(&o.quiet, "quiet", "q", false, "Suppress progress output")
	fl.BoolVarP(&o.verbose, "verbose", "v", false, "List each database in the plan of a restore")
}

var namePattern = regexp.MustCompile(`^[a-z]([-a-z0-9]*[a-z0-9])?$`)

// validateFlags says early and in one sentence what the API server would refuse.
func (o *options) validateFlags() error {
	g := &o.group
	usage := func(hint, format string, args ...any) error { return exit.Errorf(exit.Usage, hint, format, args...) }
	switch {
	case !namePattern.MatchString(g.Name):
		return usage("start with a letter, then use a-z, 0-9 and -", "%q is not a valid name", g.Name)
	case len(g.Name) > 13:
		return usage("choose a name of at most 13 characters",
			"the name %q is too long: the first server would be %s-0, and SQL Server allows at most 15 characters",
			g.Name, g.Name)
	case !g.AcceptEULA:
		return usage("add --accept-eula after you have read them: https://go.microsoft.com/fwlink/?LinkId=746388",
			"SQL Server runs only if you accept Microsoft's license terms")
	case o.dryRun != "" && o.dryRun != "client" && o.dryRun != "server":
		return usage("use --dry-run=client or --dry-run=server", "--dry-run must be client or server, got %q", o.dryRun)
	case o.output != "" && o.output != "yaml":
		return usage("use -o yaml", "unknown output format %q", o.output)
	case o.output != "" && o.dryRun == "":
		return usage("add --dry-run=client", "-o yaml needs --dry-run")
	}

	if g.PullPolicy != "" &&
		g.PullPolicy != string(corev1.PullAlways) &&
		g.PullPolicy != string(corev1.PullIfNotPresent) &&
		g.PullPolicy != string(corev1.PullNever) {
		return usage("use Always, IfNotPresent or Never", "unknown image pull policy %q", g.PullPolicy)
	}

	for flag, v := range map[string]string{"memory": g.Memory, "cpu": g.CPU} {
		if _, err := resource.ParseQuantity(v); err != nil {
			return usage("write it as 10Gi or 500m", "--%s %q is not a quantity: %v", flag, v, err)
		}
	}

	if err := validateNodeSelector(g.NodeSelector); err != nil {
		return err
	}

	if err := cmp.Or(o.parseEdition(), o.parseVolumes()); err != nil {
		return err
	}

	if g.CPULimit != "" {
		limit, err := resource.ParseQuantity(g.CPULimit)
		if err != nil {
			return usage("write it as 2 or 1500m", "--cpu-limit %q is not a quantity: %v", g.CPULimit, err)
		}

		if limit.Cmp(resource.MustParse(g.CPU)) < 0 {
			return usage("", "--cpu-limit %s is less than --cpu %s", g.CPULimit, g.CPU)
		}
	}

	if m := resource.MustParse(g.Memory); m.Cmp(resource.MustParse("2000Mi")) < 0 {
		return usage("use at least --memory 2000Mi",
			"SQL Server does not start with less than 2000 MB of memory, --memory is %s", g.Memory)
	}

	if o.isInstance {
		return g.validateWindow()
	}

	switch {
	case g.Replicas < 1 || g.Replicas > 9:
		return usage("choose 1 to 9", "an availability group has 1 to 9 replicas, not %d", g.Replicas)
	case g.Async < 0 || g.Async >= g.Replicas:
		return usage("keep at least one synchronous replica",
			"--async %d leaves no synchronous replica of %d", g.Async, g.Replicas)
	case g.Replicas-g.Async > 5:
		return usage("make some of them asynchronous with --async",
			"at most five synchronous replicas, not %d", g.Replicas-g.Async)
	case g.Witness && g.Replicas-g.Async > 2:
		return usage("leave out --witness", "a witness is allowed with at most two synchronous replicas (Msg 47108)")
	case g.Witness && g.Replicas >= 9:
		return usage("", "a witness would be the tenth replica")
	}

	if err := g.validatePreferred(); err != nil {
		return err
	}

	switch g.Profile {
	case "Balanced", "Fast", "Tolerant":
	default:
		return usage("use Balanced, Fast or Tolerant", "unknown profile %q", g.Profile)
	}

	switch g.Required {
	case "Preferred", "Required":
	default:
		return usage("use Preferred or Required", "unknown durability %q", g.Required)
	}

	return nil
}

func (o *options) run(ctx context.Context, name string) error {
	o.group.Name = name
	if err := cmp.Or(o.validateFlags(), o.restore.ShareStore()); err != nil {
		return err
	}

	policy, err := o.policy.Apply(name, nil)
	if err != nil {
		return err
	}

	spec := &v1alpha1.ServerSpec{Edition: v1alpha1.Edition(o.group.Edition), Backup: policy}
	if err := o.policy.ApplyEncryption(spec); err != nil {
		return err
	}

	o.group.Backup = policy

	o.group.Encryption = spec.Encryption
	ns, _, err := o.factory.Namespace()
	if err != nil && o.dryRun != "client" {
		return err
	}

	if ns == "" {
		ns = "default"
	}

	o.group.Namespace = ns
	if err := o.readRestoreFlags(); err != nil {
		return err
	}

	if err := o.checkEdition(); err != nil {
		return err
	}

	var c client.Client
	if o.dryRun != "client" {
		if c, err = o.factory.Client(); err != nil {
			return err
		}

		if err := o.checkSAPassword(ctx, c); err != nil {
			return err
		}

		if err := o.checkBackup(ctx, c); err != nil {
			return err
		}

		if err := o.checkRestore(ctx, c); err != nil {
			return err
		}

		if err := o.addCPULimitForQuota(ctx, c); err != nil {
			return explainAPIError(err, o.factory.Program(), name)
		}

		o.warnOfImmovableVolumes(ctx, c)
	}

	var text []byte
	var obj client.Object
	if o.isInstance {
		text, obj, err = asClientObject(o.group.serverOptions.instanceManifest())
	} else {
		text, obj, err = asClientObject(o.group.groupManifest())
	}

	if err != nil {
		return err
	}

	if unused := server.BeyondEdition(server.Of(obj).ServerSpec(), ""); unused != "" && !o.quiet {
		o.printWarning("%s", unused)
	}

	if err := o.checkEncryption(ctx, c, obj); err != nil {
		return err
	}

	if o.dryRun == "client" {
		_, err := iostreams.Verbatim(o.streams.Out).Write(text)
		return err
	}

	opts := []client.CreateOption{client.FieldOwner("kubectl-mssql"), client.FieldValidation("Strict")}
	if o.dryRun == "server" {
		opts = append(opts, client.DryRunAll)
	}

	if err := o.storeKey(ctx, c, obj); err != nil {
		return err
	}

	if err := createObject(ctx, c, obj, opts...); err != nil {
		return explainAPIError(err, o.factory.Program(), name)
	}

	if o.dryRun == "server" {
		if o.output == "yaml" {
			_, err := iostreams.Verbatim(o.streams.Out).Write(text)
			return err
		}

		fmt.Fprintf(o.streams.Out, "%s/%s created (server dry run)\n", resourceKind(o.isInstance), name)

		return nil
	}

	fmt.Fprintf(o.streams.Out, "%s/%s created\n", resourceKind(o.isInstance), name)

	if o.keyWait != "" {
		defer o.printWarning("%s:%s", o.keyWait, backups.SaveKey(o.factory.Program(), name))
	}

	if o.wait {
		if err := o.waitUntilUp(ctx, c, obj); err != nil {
			return err
		}
	}

	o.printBackupHints()

	return nil
}

// createObject creates the object. The CRD of release 0.1.0 does not know where readers go without a secondary, that of
// 0.2.0 lacks spec.rollout, and the group works without both.
func createObject(ctx context.Context, c client.Client, obj client.Object, opts ...client.CreateOption) error {
	err := c.Create(ctx, obj, opts...)

	g, ok := obj.(*v1alpha1.SQLServerAvailabilityGroup)
	unknown := func(field string) bool {
		return ok && apierrors.IsBadRequest(err) && strings.Contains(err.Error(), `unknown field "`+field+`"`)
	}
	switch {
	case unknown("spec.readOnlyListener.fallback"):
		g.Spec.ReadOnlyListener.Fallback = ""
		g.Spec.Rollout = nil
	case unknown("spec.rollout"):
		g.Spec.Rollout = nil
	default:
		return err
	}

	return c.Create(ctx, obj, opts...)
}

func asClientObject[T client.Object](text []byte, obj T, err error) ([]byte, client.Object, error) {
	return text, obj, err
}

func resourceKind(instance bool) string {
	if instance {
		return "sqlserverinstance"
	}

	return "sqlserveravailabilitygroup"
}

func explainAPIError(err error, program cmdline.Program, name string) error {
	switch {
	case meta.IsNoMatchError(err) ||
		(apierrors.IsNotFound(err) &&
			!apierrors.IsAlreadyExists(err) &&
			strings.Contains(err.Error(), "the server could not find the requested resource")):
		return exit.With(exit.NotFound, "install it first: "+program.In("").Install(),
			errors.New("the operator is not installed in this cluster"))
	case apierrors.IsAlreadyExists(err):
		return exit.With(exit.Conflict, "change it with kubectl edit; to see it: "+program.Command("status", name), err)
	case apierrors.IsBadRequest(err) &&
		(strings.Contains(err.Error(), `unknown field "spec.backup"`) ||
			strings.Contains(err.Error(), `unknown field "spec.restoreFrom"`)):
		return backups.Unsupported(program)
	case apierrors.IsBadRequest(err) &&
		(strings.Contains(err.Error(), `unknown field "spec.encryption"`) ||
			strings.Contains(err.Error(), `unknown field "spec.backup.encryption"`)):
		return backups.CannotEncrypt(program)
	case apierrors.IsInvalid(err) || apierrors.IsBadRequest(err):
		return exit.With(exit.Usage, "", err)
	}

	return err
}

// waitUntilUp follows the status until the object is up, cannot come up, or time is over.
func (o *options) waitUntilUp(ctx context.Context, c client.Client, obj client.Object) error {
	report := ui.NewProgress(o.streams, o.factory.Clock(), o.quiet)
	defer report.Stop()
	clk := o.factory.Clock()
	begin := clk.Now()

	if o.timeout > 0 && (o.group.RestoreFrom == nil || o.timeoutGiven()) {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.timeout)
		defer cancel()
	}

	ticker := clk.NewTicker(time.Second)
	defer ticker.Stop()
	status := o.factory.Program().Command("status", obj.GetName())
	follow := "the operator continues in the background; to watch: " +
		o.factory.Program().Command("status", obj.GetName(), "-w")

	last := "waiting for the operator"
	var images imagepull.Watch
	for {
		err := c.Get(ctx, client.ObjectKeyFromObject(obj), obj)
		if err != nil && ctx.Err() == nil {
			if apierrors.IsNotFound(err) {
				return exit.Errorf(exit.NotFound, "", "%s was deleted while it was being created", obj.GetName())
			}

			report.Step("cannot read the status: %v", err)
		}

		shown := server.Of(obj).Status()
		phase := shown.Phase
		reason := shown.Reason
		conditions := shown.Conditions
		restore := shown.Restore

		if c := meta.FindStatusCondition(conditions, v1alpha1.ConditionConfigured); c != nil &&
			c.Reason == v1alpha1.ReasonInvalidSpec &&
			phase == v1alpha1.PhasePending {
			remove := o.factory.Program().Kubectl(
				"-n %s delete %s/%s", obj.GetNamespace(), resourceKind(o.isInstance), obj.GetName(),
			)

			return exit.Errorf(exit.Unexpected, "remove it before you create it again: "+remove,
				"%s cannot start: %s", obj.GetName(), c.Message)
		}

		restoring, err := o.describeRestoreProgress(restore)
		if err != nil {
			return err
		}

		switch {
		case restoring != "" && phase != v1alpha1.PhaseFailed && firstProblem(conditions) == "":
			last = restoring
		case (phase == v1alpha1.PhaseHealthy || phase == v1alpha1.PhaseRunning) &&
			(restore == nil || restore.Phase == v1alpha1.ServerRestoreDone):
			if restore != nil {
				o.reportRestored(report, restore)
			}

			report.Done(
				"%s is %s after %s", obj.GetName(), strings.ToLower(string(phase)), humanize.Age(clk.Since(begin)),
			)

			if c := meta.FindStatusCondition(conditions, v1alpha1.ConditionMoveReady); c != nil &&
				c.Status == metav1.ConditionFalse {
				o.printWarning("it cannot move if its node is lost: %s", c.Message)
			}

			return nil
		case phase == v1alpha1.PhaseStandby:
			report.Done("%s is a standby of %s after %s; to open it: %s",
				obj.GetName(), restore.Archive, humanize.Age(clk.Since(begin)),
				o.factory.Program().Command("cutover", obj.GetName()))

			return nil
		case phase == v1alpha1.PhaseFailed:
			report.Fail("%s", reason)
			return exit.Errorf(exit.Unexpected, "see "+status, "%s cannot start: %s", obj.GetName(), reason)
		case phase != "":
			last = string(phase)
			if reason != "" {
				last += ": " + reason
			} else if m := firstProblem(conditions); m != "" {
				last += ": " + m
			}
		}

		switch failure, verdict := images.See(imagepull.ServerPods(ctx, c, obj), clk.Now()); verdict {
		case imagepull.Hopeless:
			return exit.With(
				exit.Timeout, failure.ForServer(o.factory.Program(), resourceKind(o.isInstance)+"/"+obj.GetName()),
				failure,
			)
		case imagepull.Retrying:
			report.Step("%s", failure.Retrying())
		case imagepull.Fine:
			report.Step("%s", last)
		}

		select {
		case <-ctx.Done():
			if errors.Is(ctx.Err(), context.Canceled) {
				return exit.Errorf(exit.Interrupted, follow, "interrupted at %q", last)
			}

			return exit.Errorf(exit.Timeout, follow, "not ready after %s: %s", humanize.Duration(o.timeout), last)
		case <-ticker.C():
		}
	}
}
