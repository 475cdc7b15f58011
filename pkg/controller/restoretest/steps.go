package restoretest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// prepareTest chooses the databases, has them marked, and creates the instance. The status has the marks
// before the instance exists.
func (p *pass) prepareTest(ctx context.Context) error {
	why, err := p.whyNameTaken(ctx)
	if err != nil {
		return err
	}

	why = cmp.Or(p.source.whyNotReady(), why)
	if why != "" {
		p.Current.Databases = nil // a failover can lose their markers
		p.enterPhase(v1alpha1.RestoreTestPreparing, why)
		p.waitOrSkip(why)

		return nil
	}

	switch {
	case p.failIfTimedOut():
		return nil
	case len(p.Current.Databases) == 0:
		return p.chooseDatabases(ctx)
	case p.Current.Phase == v1alpha1.RestoreTestStarting:
		return p.createInstance(ctx)
	}

	p.markDatabases(ctx)

	return nil
}

// whyNameTaken names an object that has the name of one of the test's, or returns "". The test never uses or
// deletes what it has not created.
func (p *pass) whyNameTaken(ctx context.Context) (string, error) {
	if p.instance != nil {
		return "waiting for instance " + p.instance.Name + " to be deleted", nil
	}

	claim, secret, account := dependentObjects(p.source.buildInstance(p.Current, p.PriorityClass))
	for _, x := range []struct {
		kind   string
		object client.Object
	}{{kind: "PVC", object: claim}, {kind: "Secret", object: secret}, {kind: "ServiceAccount", object: account}} {
		switch err := p.Live.Get(ctx, client.ObjectKeyFromObject(x.object), x.object); {
		case err == nil:
			return "waiting for " + x.kind + " " + x.object.GetName() + " to be deleted", nil
		case !apierrors.IsNotFound(err):
			return "", fmt.Errorf("read %s %s: %w", x.kind, x.object.GetName(), err)
		}
	}

	return "", nil
}

func (p *pass) chooseDatabases(ctx context.Context) error {
	a, err := p.askSource(ctx, ag.ProofTask{Step: ag.ProofList})
	if err != nil {
		p.waitOrSkip(err.Error())
		return nil
	}

	if a.State != ag.TaskDone {
		p.waitOrSkip("cannot list the databases: " + a.Error.Error())
		return nil
	}

	l := limits{maxBytes: p.source.policy.MaxSize.Value(), seed: p.Current.ID, now: p.now}
	if p.source.Spec.Backup.RecoveryPublicKey == "" {
		var key corev1.Secret
		if err := p.Read(
			ctx,
			client.ObjectKey{Namespace: p.source.Namespace, Name: v1alpha1.RecoverySecretName(p.source.Name)},
			&key,
		); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("read the Secret of the recovery key: %w", err)
		}

		l.hasKey = len(key.Data[v1alpha1.RecoveryKeyPrivate]) > 0
	}

	p.Current.TotalDatabases = int32(max(a.TotalDatabases, len(a.Testable)))
	chosen, proofs := chooseTestDatabases(a.Testable, p.Proofs(), l)
	p.SetProofs(proofs)

	switch p.Current.Databases = chosen; {
	case len(p.Databases) == 0:
		p.skipTest("there is no database with a full backup")
	case len(p.Current.Databases) == 0:
		p.skipTest("no database can be tested; " + p.Databases[0].Name + ": " + p.Databases[0].Omitted)
	default:
		p.setMessage("marking %s", humanize.Count(len(p.Current.Databases), "database"))
	}

	return nil
}

func (p *pass) markDatabases(ctx context.Context) {
	a, err := p.askSource(ctx, p.buildProofTask(ag.ProofMark))
	switch {
	case err != nil:
		p.waitOrSkip(err.Error())
	case a.State == ag.TaskRunning:
	case a.State == ag.TaskDone:
		for i, d := range p.Current.Databases {
			p.Current.Databases[i].Marked = slices.Contains(a.Proofs, backup.Proof{Name: d.Name, Marked: true})
		}

		p.enterPhase(v1alpha1.RestoreTestStarting, "creating the temporary instance")
	case p.recordErrorAndCheckExpiry(a.Error.Error()):
		p.failTest(a.Error.Error())
	default:
		p.Current.Databases = nil // one may have been dropped or changed
	}
}

func (p *pass) createInstance(ctx context.Context) error {
	i := p.source.buildInstance(p.Current, p.PriorityClass)
	switch err := p.Create(ctx, i, client.FieldOwner(kube.FieldManager)); {
	case kube.Rejected(err):
		p.skipTest("the API server rejects the temporary instance: " + err.Error())
	case err != nil:
		return fmt.Errorf("create instance %s for a restore test: %w", i.Name, err)
	default:
		p.enterPhase(v1alpha1.RestoreTestRestoring, "starting instance "+i.Name)
	}

	return nil
}

// followInstance follows the temporary instance.
func (p *pass) followInstance(ctx context.Context) error {
	i := p.instance
	if p.Current.Phase == v1alpha1.RestoreTestStarting { // the status was not written after the instance was created
		p.enterPhase(v1alpha1.RestoreTestRestoring, "starting instance "+i.Name)
	}

	var pod corev1.Pod
	if err := p.Get(
		ctx, client.ObjectKey{Namespace: i.Namespace, Name: i.ReplicaName()}, &pod,
	); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read pod %s: %w", i.ReplicaName(), err)
	}

	switch rejected := whySpecRejected(i.Status.Conditions); {
	case pod.Spec.NodeName == "" && rejected != "": // by a quota, for example
		p.skipTest(rejected)
	case pod.Spec.NodeName == "":
		p.waitOrSkip(strings.TrimSuffix("waiting for a node for "+i.ReplicaName()+": "+i.Status.Reason, ": "))
	case p.failIfTimedOut():
	case p.Current.Phase == v1alpha1.RestoreTestChecking && i.Status.Restore != nil:
		p.checkDatabases(ctx)
	default:
		p.followRestore(ctx, i)
	}

	return nil
}

func (p *pass) followRestore(ctx context.Context, i *v1alpha1.SQLServerInstance) {
	const checking = "checking the restored databases"
	switch r := i.Status.Restore; {
	case r == nil || (r.Phase == v1alpha1.ServerRestorePending && r.Reason == v1alpha1.ReasonRestoringServer):
		p.setMessage("starting instance %s: %s", i.Name, cmp.Or(i.Status.Reason, "waiting for the server"))
	case r.Phase == v1alpha1.ServerRestoreDone:
		p.enterPhase(v1alpha1.RestoreTestChecking, checking)
	case r.Phase == v1alpha1.ServerRestoreSkipped:
		p.skipTest(r.Message)
	case r.Reason == v1alpha1.ReasonRestoringServer, r.Phase == v1alpha1.ServerRestoreJoining:
		p.Current.TroubleSince = nil
		// Percentages are rounded, because each change is a write of the source's status.
		p.recordProgress(100 * r.Bytes / max(r.TotalBytes, 1))
		p.setMessage(
			"restoring %s (%d%%)",
			humanize.Count(len(p.Current.Databases), "database"),
			10*r.Bytes/max(r.TotalBytes, 1)*10,
		)
	case r.Reason == v1alpha1.ReasonRestoreIncomplete: // the other databases can still be proven
		p.requestFileCheck(ctx)
		p.enterPhase(v1alpha1.RestoreTestChecking, checking)
	case isPermanentlyBlocked(r) || p.recordErrorAndCheckExpiry(describeObstacle(r)):
		p.requestFileCheck(ctx)
		p.failTest("restore: " + describeObstacle(r))
	}
}

// isPermanentlyBlocked reports whether waiting cannot remove what blocks a restore.
func isPermanentlyBlocked(r *v1alpha1.ServerRestoreStatus) bool {
	return r.Reason == v1alpha1.ReasonServerRestoreBlocked &&
		r.Obstacle != "" &&
		r.Obstacle != string(backup.ObstacleStore)
}

// requestFileCheck has the source check its files now. If this fails, its own schedule finds what is missing.
func (p *pass) requestFileCheck(ctx context.Context) {
	_, _ = p.askSource(ctx, ag.ProofTask{Step: ag.ProofRecheck})
}

// describeObstacle says what keeps a restore from ending, without the advice to change the instance,
// which is the test's.
func describeObstacle(r *v1alpha1.ServerRestoreStatus) string {
	for _, d := range r.Databases {
		if d.State == string(backup.DatabaseFailed) {
			return d.Name + ": " + d.Message
		}
	}

	message, _, _ := strings.Cut(r.Message, ". "+advice.NothingRestored)

	return message
}

func (p *pass) checkDatabases(ctx context.Context) {
	a, err := p.sendTask(ctx, desired.For(p.instance), p.instance.ReplicaName(), 0, p.buildProofTask(ag.ProofCheck))
	switch {
	case err != nil:
		p.setMessage("%v", err)
	case a.State == ag.TaskDone:
		p.concludeTest(a.Proofs, p.instance.Status.Restore)
	case a.State == ag.TaskRunning && a.Step != ag.StepBeginning:
		p.recordProgress(a.Advances)
		p.setMessage("%s", a.Step)
	case a.State != ag.TaskRunning && p.recordErrorAndCheckExpiry(a.Error.Error()):
		p.failTest(a.Error.Error())
	}
}

func (p *pass) buildProofTask(step ag.ProofStep) ag.ProofTask {
	t := ag.ProofTask{Step: step, Marker: p.Current.ID, PhysicalOnly: p.source.policy.PhysicalOnly}
	for _, d := range p.Current.Databases {
		t.Databases = append(t.Databases, backup.Proof{Name: d.Name, Marked: d.Marked})
	}

	return t
}

func (p *pass) askSource(ctx context.Context, t ag.ProofTask) (ag.TaskAnswer, error) {
	return p.sendTask(ctx, p.source.Server, p.source.primary, p.source.epoch, t)
}

// sendTask sends a task to a replica. The error is a sentence for the status. An answer that is neither
// running nor done has an error.
func (p *pass) sendTask(
	ctx context.Context,
	s desired.Server,
	replica string,
	epoch int64,
	t ag.ProofTask,
) (ag.TaskAnswer, error) {
	to, err := tasks.Find(ctx, p.Client, ag.Key{Namespace: s.Namespace, Name: s.Name}, replica, s.Port())
	if err != nil || to.Pod.IP == "" {
		return ag.TaskAnswer{}, fmt.Errorf("waiting for pod %s to run", replica)
	}

	a, err := tasks.Ask(ctx, p.Tasks, to,
		ag.Task{
			ID:    fmt.Sprintf("proof/%s/%d/%s", t.Step, epoch, desired.DigestOf(t)),
			Kind:  ag.TaskProof,
			AGUID: string(s.UID),
			Epoch: epoch,
			Proof: &t,
		})
	if err != nil {
		return a, fmt.Errorf("waiting for the instance manager of %s to respond: %w", replica, err)
	}

	a.Error = cmp.Or(a.Error, &ag.Error{Message: "the cause is unknown"})

	return a, nil
}
