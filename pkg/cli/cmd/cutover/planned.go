package cutover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
)

// plannedCutover is a cutover without data loss.
type plannedCutover struct {
	*options
	source   *change.Call
	closure  v1alpha1.Closure
	loss     loss
	result   *change.Result
	progress *change.Progress
}

// runPlanned closes the source, and opens the standby once it has the last backups.
func (o *options) runPlanned(ctx context.Context, r *change.Result) (err error) {
	h := plannedCutover{options: o, result: r}
	if h.source, err = o.loadSource(ctx); err != nil {
		return err
	}

	if h.closure, err = h.checkSource(ctx); err != nil {
		return err
	}

	if err := h.checkWithout(ctx); err != nil {
		return err
	}

	unsure, err := h.checkLastBackupsPossible(ctx)
	if err != nil {
		return err
	}

	h.loss = h.findLeftBehind(ctx)

	p := o.plannedPlan(h.source, h.loss.planItems())
	if unsure {
		p.Add("risk",
			"not checked in full: whether the source can take its last backups. Its primary does not respond, "+
				"is starting, or runs an older instance manager")
	}

	r.Plan = p.Lines
	if confirmed, err := o.Propose(r, p); !confirmed {
		return err
	}

	if _, err := h.checkLastBackupsPossible(ctx); err != nil { // the confirmation can have taken long
		return err
	}

	h.progress = o.StartProgress(r)
	defer h.progress.Stop()

	if h.closure.Stage != v1alpha1.ClosureHandedOver {
		err = h.closeSource(ctx)
	}

	if err == nil {
		err = h.sendRequest(ctx, false)
	}

	if err != nil {
		return h.addRecoveryHint(err)
	}

	return o.waitUntilOpen(ctx, r, h.progress, h.closure.Since.Time)
}

// addRecoveryHint adds the ways on to the error of a cutover that has not asked the standby to open.
func (h *plannedCutover) addRecoveryHint(err error) error {
	hint := "the source was not closed; run the same command again"
	if h.closure.Stage != "" {
		hint = "the source stays closed, and nothing takes writes; to continue, " +
			"run the same command again; to go back: " + h.source.Command("reopen", h.source.Name)
	}

	if errors.Is(err, errReopened) {
		return err
	}

	h.result.Result = change.ResultFailed

	return exit.Errorf(exit.Of(err), hint, "%s", err.Error())
}

func (o *options) loadSource(ctx context.Context) (*change.Call, error) {
	namespace, name, _ := strings.Cut(backups.Of(&o.Call).Restore.Standby.Source, "/")

	namespace, name = cmp.Or(o.sourceNamespace, namespace), cmp.Or(o.sourceName, name)
	kube, ok := o.Factory.(*factory.Kube)
	if !ok || namespace == "" || name == "" {
		return nil, exit.Errorf(exit.Usage, "add --source-namespace and --source-name",
			"the archive does not name its server")
	}

	source := &change.Call{
		Flags:   o.Flags,
		Factory: kube.Other(o.sourceContext, namespace),
		Streams: o.Streams,
		Verb:    o.Verb,
		Name:    name,
	}
	if err := source.LoadAny(ctx); err != nil {
		return nil, exit.Errorf(exit.Of(err),
			"check --source-context; if the source is lost: "+o.Command("cutover", o.Name, "--allow-data-loss"),
			"cannot read the source in context %s: %v", o.sourceContext, err)
	}

	return source, nil
}

// checkSource refuses a source that cannot hand over to this standby. It returns the source's closure, or a new
// one without a stage.
func (h *plannedCutover) checkSource(ctx context.Context) (v1alpha1.Closure, error) {
	s := backups.Of(&h.Call)

	source := backups.Of(h.source)
	name, status := h.source.Namespace+"/"+h.source.Name, "see "+h.source.Command("status", h.source.Name)
	if err := cmp.Or(backups.Managed(h.source), h.source.Held()); err != nil {
		return v1alpha1.Closure{}, err
	}

	closure := v1alpha1.Closed(source.GetAnnotations())
	switch {
	case source.Status.Archive != s.Restore.Archive:
		return v1alpha1.Closure{}, exit.Errorf(exit.Refused,
			"check --source-context and --source-namespace; a source with a new archive needs a new standby",
			"%s is not the source of %s: it writes archive %s, and the standby follows %s",
			name, h.Name, cmp.Or(source.Status.Archive, "none"), s.Restore.Archive)
	case closure != nil && (closure.StandbyUID != string(s.GetUID()) || closure.Since == nil):
		return v1alpha1.Closure{}, exit.Errorf(exit.Conflict, status, "%s is already closed for another standby: %s",
			name, cmp.Or(closure.Standby, "unknown"))
	case closure != nil:
		return *closure, nil
	case s.Restore.Reason != v1alpha1.ReasonStandby && len(h.without) == 0:
		return v1alpha1.Closure{}, exit.Errorf(exit.Refused, "see "+h.Command("status", h.Name),
			"the source is not closed for a standby that is not current: %s", s.Restore.Message)
	case !meta.IsStatusConditionTrue(source.Conditions, v1alpha1.ConditionAvailable):
		return v1alpha1.Closure{}, exit.Errorf(exit.Refused,
			status+"; if it does not come back: "+h.Command("cutover", h.Name, "--allow-data-loss"),
			"%s is not available, so it cannot take its last backups", name)
	}

	return v1alpha1.Closure{
		ID:         change.NewID("closure"),
		Standby:    h.Namespace + "/" + h.Name,
		StandbyUID: string(s.GetUID()),
		By:         h.source.WhoAmI(ctx),
	}, nil
}

// closeSource returns when the standby has the last backups, and the source is marked as handed over.
func (h *plannedCutover) closeSource(ctx context.Context) error {
	// The standby's answer proves that its operator and its instance manager work, before any client is cut off.
	if err := h.sendRequest(ctx, true); err != nil {
		return err
	}

	err := backups.Follow(ctx, &h.Call, h.progress, func(s backups.Server) (bool, error) {
		why, err := whyNotOpening(s, h.result.RequestID)
		h.progress.Step("%s", cmp.Or(why, "the standby is ready"))

		return s.Restore.Standby.Request == h.result.RequestID, err
	})
	if err == nil && h.closure.Stage == "" {
		h.closure.Since = h.Now()
		err = h.setClosureStage(ctx, v1alpha1.ClosureBegun)
	}

	if err == nil && h.closure.Stage == v1alpha1.ClosureBegun {
		if err = h.awaitServices(ctx); err == nil {
			err = h.setClosureStage(ctx, v1alpha1.ClosureFinal)
		}
	}

	if err != nil {
		return err
	}

	h.progress.Done("%s/%s is closed", h.source.Namespace, h.source.Name)

	if err := h.awaitLastBackups(ctx); err != nil {
		return err
	}

	h.progress.Done("%s has the last backups of the source", h.Name)

	return h.setClosureStage(ctx, v1alpha1.ClosureHandedOver)
}

// sendRequest writes a request to the standby. One that does not hold opens it.
func (h *plannedCutover) sendRequest(ctx context.Context, hold bool) error {
	q := h.Seen(ctx, h.newRequest(h.closure.ID, hold))
	q.ID = change.NewID("cutover")
	q.Cutover.Without = h.loss.databases
	q.Cutover.WithoutUnlisted = h.loss.unlisted
	h.result.Request = q
	h.result.RequestID = q.ID

	return h.Place(ctx, q)
}

var errReopened = errors.New("the source was reopened or closed by another command, so the standby is not opened")

// checkClosureUnchanged fails unless the source has the closure that this run knows.
func (h *plannedCutover) checkClosureUnchanged(source client.Object) error {
	now := v1alpha1.Closed(source.GetAnnotations())
	if (now == nil && h.closure.Stage == "") || (now != nil && now.ID == h.closure.ID && now.Stage == h.closure.Stage) {
		return nil
	}

	return exit.With(exit.Conflict, "see "+h.source.Command("status", h.source.Name), errReopened)
}

// setClosureStage moves the source's closure to a stage.
func (h *plannedCutover) setClosureStage(ctx context.Context, stage v1alpha1.ClosureStage) error {
	uid := backups.Of(h.source).GetUID()
	if err := h.source.LoadAny(ctx); err != nil { // the primary can have changed
		return err
	}

	next := h.closure

	next.Stage = stage
	err := setClosure(ctx, h.source, "close", next.String(), func(o client.Object) error {
		if o.GetUID() != uid {
			return fmt.Errorf("%s was deleted and created again", o.GetName())
		}

		return h.checkClosureUnchanged(o)
	})
	if err == nil || (exit.Of(err) == exit.Interrupted && h.closure.Stage == "") {
		h.closure = next
	}

	return err
}

func (h *plannedCutover) awaitServices(ctx context.Context) error {
	return backups.Follow(ctx, h.source, h.progress, func(s backups.Server) (bool, error) {
		h.progress.Step("waiting for the source's operator to close its Services")
		available := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionAvailable)

		return available != nil && available.Reason == v1alpha1.ReasonClosedForCutover, h.checkClosureUnchanged(s)
	})
}

// awaitLastBackups takes the proof from the standby. The source's primary says why it takes long, and
// whether it is starting over.
func (h *plannedCutover) awaitLastBackups(ctx context.Context) error {
	managers, err := backups.Managers(h.source)
	if err != nil {
		return err
	}

	return backups.Follow(ctx, &h.Call, h.progress, func(s backups.Server) (bool, error) {
		why, err := whyNotOpening(s, h.result.RequestID)
		if err != nil {
			return false, err
		}

		if h.source.LoadAny(ctx) == nil {
			source := backups.Of(h.source)
			if err := h.checkClosureUnchanged(source); err != nil {
				return false, err
			}

			if report, err := managers.Report(ctx, h.source.Namespace, source.Pods[0]); err == nil &&
				report.Closing != nil &&
				report.Closing.Finished.IsZero() {
				why = source.Pods[0] + ": " + backups.Printable(report.Closing.Step)
			}
		}

		if why != "" {
			h.progress.Step("%s", why)
		}

		return why == "", nil
	})
}
