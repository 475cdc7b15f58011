// Package patch is `kubectl mssql patch`: it updates SQL Server by giving a group or an instance another image.
package patch

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// Options holds the flags of one call of the command.
type Options struct {
	change.Call
	Image string

	// before is the state that the user was shown.
	before server.View
}

// imageCharacters matches the characters of an image reference. The operator's check finds any other mistake.
var imageCharacters = regexp.MustCompile(`^[\w.:/@\[\]-]+$`)

// New returns the patch command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Call: change.Call{Factory: f, Streams: s, Verb: "patch"}}
	cmd := &cobra.Command{
		Use:   "patch NAME",
		Short: "Update SQL Server to another image",
		Long: `Update the SQL Server of an availability group or a standalone instance to another image.

The operator first checks the image in a separate pod, so an image that cannot be pulled stops no server.
It then replaces the pods: secondaries first, each after the previous one has caught up, then one switchover,
the old primary last. An instance is down while it restarts.

An upgrade to a newer major version cannot be undone. By default its last step waits for you: failover for a
group, and restart for an instance.`,
		Example: fmt.Sprintf(`  # show the plan
  %[1]s patch demo --image mcr.microsoft.com/mssql/server:2025-CU11-ubuntu-24.04 --dry-run

  # install a cumulative update
  %[1]s patch demo --image mcr.microsoft.com/mssql/server:2025-CU11-ubuntu-24.04`, f.Name()),
		Args: arguments.OneName("group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Do(cmd.Context(), &change.Result{}, o.run)
		},
	}
	o.AddTo(cmd, time.Hour)
	cmd.Flags().StringVar(&o.Image, "image", "", "Container image of SQL Server (required)")

	return cmd
}

// run shows the plan, sets spec.image, and follows the update. If the spec already has the image, it only follows.
func (o *Options) run(ctx context.Context, result *change.Result) error {
	if !imageCharacters.MatchString(o.Image) {
		return exit.Errorf(exit.Usage, "write it as --image mcr.microsoft.com/mssql/server:TAG",
			"--image must name a container image, got %q", o.Image)
	}

	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if err := o.CheckMayStopReplicas(); err != nil {
		return err
	}

	o.LookForOperator(ctx)

	o.before = o.View.Copy()
	if o.Group != nil {
		result.From = o.Group.Status.PrimaryReplica
		result.Order = change.RestartOrder(o.Group)
	}

	switch {
	case o.ServerSpec().Image != o.Image:
		if applied, err := o.confirmAndPatch(ctx, result); !applied {
			return err
		}
	case o.Dry() || o.isPatched(o.View):
		result.Result = change.ResultAlreadySo
		result.Message = fmt.Sprintf("the spec of %s already has image %s", o.Name, o.Image)
		fmt.Fprintf(o.Streams.ErrOut, "%s %s\n", o.Streams.Mark(iostreams.MarkOK), result.Message)

		return nil
	}

	return o.follow(ctx, result)
}

// confirmAndPatch asks the user to confirm the plan, and sets spec.image.
func (o *Options) confirmAndPatch(ctx context.Context, result *change.Result) (applied bool, err error) {
	plan, err := o.checkAndPlan(ctx)
	if err != nil {
		return false, err
	}

	request := map[string]any{"spec": map[string]string{"image": o.Image}}
	preview, _ := json.Marshal(request) // maps of strings always have a JSON form

	result.Plan = plan.Lines
	result.Request = request

	return o.Apply(ctx, result, plan, string(preview), func() error {
		return o.PatchServer(ctx, "patch", func(s server.View) error {
			o.applyToSpec(s.ServerSpec())
			return nil
		})
	})
}

func (o *Options) applyToSpec(spec *v1alpha1.ServerSpec) { spec.Image = o.Image }
