package cancel

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

const nounReplacement = "replacement"

// findDatabaseWork returns what the ID names in the object of a database, or "", and how far that is. The phase is
// "" before its start.
func (o *Options) findDatabaseWork(d *v1alpha1.SQLServerDatabase) (noun string, phase v1alpha1.RestorePhase) {
	switch s, q := &d.Status, server.Unanswered(o.requestWithID(d), d.Status.LastRequest); {
	case s.Replacement != nil && s.Replacement.ID == o.ID:
		return nounReplacement, s.Replacement.Phase
	case q != nil && q.Kind == v1alpha1.RequestRestore:
		return nounReplacement, ""
	case s.Restore == nil || s.Restore.ID != o.ID:
		return "", ""
	case d.Import() != nil:
		return "import", s.Restore.Phase
	}

	return "restore", d.Status.Restore.Phase
}

// cancelDatabaseWork cancels a restore, a replacement or an import.
func (o *Options) cancelDatabaseWork(ctx context.Context, r *change.Result, d *v1alpha1.SQLServerDatabase) error {
	noun, phase := o.findDatabaseWork(d)
	switch {
	case phase != "" && phase != v1alpha1.RestoreRunning:
		fmt.Fprintf(o.Streams.ErrOut, "%s %s is already finished: %s\n", o.Streams.Mark(iostreams.MarkOK), o.ID, phase)
		r.Result = change.ResultAlreadySo
		r.Message = string(phase)

		return nil
	case noun == nounReplacement && phase != "" && d.Status.Replacement.Stage != "":
		return exit.Errorf(exit.Refused, "follow it: "+o.Command("status", o.Name, "-w"),
			"cannot cancel %s: the swap of the databases has begun", o.ID)
	}

	p := &change.Plan{
		Title: fmt.Sprintf("Cancel the %s of database %s of %s/%s: %s",
			noun, backups.Printable(d.DatabaseName()), o.Namespace, o.Name, o.ID),
		Level: change.Outage,
	}
	p.Add("effect", "the unfinished database and its files are removed; a database that is complete by then stays")

	if i := d.Import(); noun != nounReplacement && i != nil && i.Cutover != nil && i.Cutover.Undo != "" {
		p.Add("cutover", "if you have run its statement, open the database on the other server again: %s",
			backups.Printable(i.Cutover.Undo))
	}

	next := d.DeepCopy()
	write := func() error { return o.PatchObject(ctx, next, d) }
	switch {
	case noun == nounReplacement:
		if o.requestWithID(d) != nil {
			delete(next.Annotations, v1alpha1.AnnotationRequest)
		}

	// deleting this object could drop a complete database
	case d.Status.Found || d.Spec.DeletionPolicy == v1alpha1.DeletionDelete:
		next.Spec.RestoreFrom = nil
		next.Spec.ImportFrom = nil
		if err := o.PlanSpec(p, d, next); err != nil {
			return err
		}
	default:
		p.Add("object", "%s is deleted", d.Name)
		o.PlanDeletion(p, d)
		write = func() error {
			if o.Dry() {
				return o.Client.Delete(ctx, d, client.DryRunAll)
			}

			return o.Client.Delete(ctx, d, client.Preconditions{UID: &d.UID})
		}
	}

	r.Plan = p.Lines

	applied, err := o.Apply(r, p, "", func() error {
		// Progress changes the object all the time. Any other change since the plan is a conflict.
		now := &v1alpha1.SQLServerDatabase{}
		if err := o.Client.Get(ctx, client.ObjectKeyFromObject(d), now); err != nil {
			return fmt.Errorf("read the object %s: %w", d.Name, err)
		}

		if _, is := o.findDatabaseWork(now); is != phase ||
			now.Generation != d.Generation ||
			now.Annotations[v1alpha1.AnnotationRequest] != d.Annotations[v1alpha1.AnnotationRequest] {
			return exit.Errorf(exit.Conflict, "run the command again",
				"cannot cancel %s: it has changed since the plan was shown", o.ID)
		}

		d.ResourceVersion, next.ResourceVersion = now.ResourceVersion, now.ResourceVersion

		return write()
	})
	if !applied {
		return err
	}

	r.Result = change.ResultRunning

	if !o.Wait {
		return nil
	}

	return o.followDatabase(ctx, r, d)
}

func (o *Options) followDatabase(ctx context.Context, r *change.Result, d *v1alpha1.SQLServerDatabase) error {
	t := o.StartProgress(r)
	defer t.Stop()

	err := change.FollowObject(ctx, &o.Call, t, d, func(now *v1alpha1.SQLServerDatabase) (bool, error) {
		noun, phase := o.findDatabaseWork(now)
		if phase == v1alpha1.RestoreDone {
			return true, exit.Errorf(exit.Conflict, o.Command("database list", o.Name), "too late: the %s has finished",
				noun)
		}

		t.Step("waiting for the operator to stop")

		return phase != v1alpha1.RestoreRunning, nil
	})
	if err != nil && exit.Of(err) != exit.NotFound {
		return err
	}

	r.Result = change.ResultDone
	t.Done("%s canceled", o.ID)

	return nil
}
