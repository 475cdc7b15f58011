package pause

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
)

// Options holds the arguments and flags of one run of pause or resume.
type Options struct {
	change.Call
	pausing, immediately bool
}

// setUpCommand adds the arguments, flags and action to a command that pauses or, if on is false, resumes. name is the verb
// as documents report it.
func setUpCommand(cmd *cobra.Command, f factory.Factory, s *iostreams.IOStreams, name string, on bool) *cobra.Command {
	o := &Options{Call: change.Call{Factory: f, Streams: s, Verb: name}, pausing: on}
	cmd.Args = arguments.OneName("group or instance")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		o.Name = args[0]
		return o.Run(cmd.Context())
	}
	o.AddTo(cmd, time.Minute)

	if on {
		cmd.Flags().BoolVar(&o.immediately, "now", false,
			"Do not wait for a replica that a rollout has stopped; it stays down until you resume")
	}

	return cmd
}

// Run pauses or resumes.
func (o *Options) Run(ctx context.Context) error {
	return o.Do(ctx, &change.Result{}, o.run)
}

func (o *Options) run(ctx context.Context, r *change.Result) error {
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	note, paused := v1alpha1.Paused(o.Meta().Annotations)
	if paused == o.pausing && (!o.immediately || running.Paused(o.View)) {
		r.Message = "not paused"
		if running.Paused(o.View) {
			r.Message = change.PausedText(note)
		} else if paused {
			r.Message = "to be paused when " + running.Replaced(o.View) + " is back"
		}

		r.Result = change.ResultAlreadySo
		fmt.Fprintf(o.Streams.ErrOut, "%s %s is %s\n", o.Streams.Mark(iostreams.MarkOK), o.Name, r.Message)

		if o.Dry() || o.isPhaseReached(o.Status().Phase) {
			return nil
		}

		return o.waitForPhase(ctx, r)
	}

	if o.pausing {
		if err := o.Intend(ctx, running.Change{Kind: running.Pause, Overrides: o.immediately}); err != nil {
			return err
		}
	}

	entry := v1alpha1.PauseNote{Reason: cmp.Or(o.Reason, note.Reason), Since: o.Now(), Now: o.immediately}
	if o.pausing {
		entry.By = o.WhoAmI(ctx)
	}

	text, err := json.Marshal(entry)
	if err != nil {
		return fmt.Errorf("write the note about the pause: %w", err)
	}

	p := o.buildPlan(note)

	r.Plan = p.Lines
	would := v1alpha1.AnnotationPaused + "-"
	if o.pausing {
		r.Request = entry
		would = v1alpha1.AnnotationPaused + "=true"
	}

	if applied, err := o.Apply(r, p, would, func() error { return o.writeAnnotations(ctx, string(text)) }); !applied {
		return err
	}

	return o.waitForPhase(ctx, r)
}

// isPhaseReached reports whether the phase shows that the operator has processed the change.
func (o *Options) isPhaseReached(p v1alpha1.Phase) bool {
	return (p == v1alpha1.PhasePaused) == o.pausing
}

// buildPlan describes the change and its effects for the user.
func (o *Options) buildPlan(note v1alpha1.PauseNote) *change.Plan {
	what := o.Namespace + "/" + o.Name
	if !o.pausing {
		p := &change.Plan{Title: "Resume " + what, Level: change.Reversible}
		p.Add("was", "%s", change.PausedText(note))
		p.Add("effect",
			"the operator reconciles it again and starts at once with what is due: recovery, rollouts, a failover")

		return p
	}

	p := &change.Plan{Title: "Pause " + what, Level: change.Reversible, Undo: o.Command("resume", o.Name)}
	if o.Group != nil {
		p.Add("effect", "SQL Server keeps running; the operator does nothing: no failover, no recovery, no rollout")
		p.Add("risk", "if the primary fails, writes stop until you resume the group")
	} else {
		p.Add("effect", "SQL Server keeps running; the operator does nothing")
	}

	p.Add("pods", "pods that terminate are not recreated")
	p.Add("undo", "%s", p.Undo)

	return p
}

// writeAnnotations sets or removes the annotations.
func (o *Options) writeAnnotations(ctx context.Context, note string) error {
	what := "resume"
	if o.pausing {
		what = "pause"
	}

	return o.PatchServer(ctx, what, func(s server.View) error {
		if m := s.Meta(); o.pausing {
			metav1.SetMetaDataAnnotation(m, v1alpha1.AnnotationPaused, "true")
			metav1.SetMetaDataAnnotation(m, v1alpha1.AnnotationPauseNote, note)
		} else {
			delete(m.Annotations, v1alpha1.AnnotationPaused)
			delete(m.Annotations, v1alpha1.AnnotationPauseNote)
		}

		return nil
	})
}

// waitForPhase waits until the phase shows that the operator has processed the change.
func (o *Options) waitForPhase(ctx context.Context, r *change.Result) error {
	t := o.StartProgress(r)
	defer t.Stop()

	return o.FollowServer(ctx, t, func(s server.View) (bool, error) {
		switch {
		case o.pausing && !running.Paused(s) && running.Replaced(s) != "":
			t.Step("the pause begins when %s is back; to leave it down: %s",
				running.Replaced(s), o.Command(o.Verb, o.Name, "--now"))

			return false, nil
		case !o.isPhaseReached(s.Status().Phase):
			t.Step("waiting for the operator to notice")
			return false, nil
		case o.pausing && s.Group != nil && change.Operation(s.Group) != nil:
			return false, exit.Errorf(exit.Conflict,
				"let it finish, and then pause again: "+o.Command("resume", o.Name),
				"%s is paused, but a %s had just started and is now stopped halfway, so writes may be down",
				o.Name, change.Operation(s.Group).Kind)
		case o.pausing:
			t.Done("%s paused", o.Name)
		default:
			t.Done("%s resumed", o.Name)
		}

		if r.Result == "" {
			r.Result = change.ResultDone
		}

		return true, nil
	})
}
