package restart

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
)

// restartInstance restarts a standalone server, which has no replica to take over.
func (o *Options) restartInstance(ctx context.Context, r *change.Result) error {
	i := o.Instance
	if o.Target != "" && o.Target != i.ReplicaName() {
		return exit.Errorf(exit.NotFound, "leave out the second argument",
			"%s is an instance, and its only server is %s", i.Name, i.ReplicaName())
	}

	r.Order = []string{i.ReplicaName()}
	id := ""
	if q, err := v1alpha1.ParseRequest(i.Annotations[v1alpha1.AnnotationRequest]); err == nil &&
		q != nil &&
		q.Kind == v1alpha1.RequestRestart &&
		i.Status.LastRequest != nil &&
		i.Status.LastRequest.ID == q.ID &&
		i.Status.LastRequest.Result == v1alpha1.RequestRunning {
		id = q.ID
	}

	if id == "" {
		if err := o.Intend(ctx, running.Change{
			Kind:      running.Restart,
			Replicas:  r.Order,
			Request:   true,
			Overrides: true,
		}); err != nil {
			return err
		}

		p := &change.Plan{Title: fmt.Sprintf("Restart %s/%s", i.Namespace, i.Name), Level: change.Outage, Word: i.Name}
		p.Add("effect", "the server is down until it has restarted: there is no other replica")
		o.addUpgrade(p, i.Status.Version, i.Status.Image, i.Status.Backup)

		q, err := o.confirmAndSend(ctx, r, p)
		if err != nil || q == nil {
			return err
		}

		id = q.ID
	}

	r.RequestID = id
	t := o.StartProgress(r)
	defer t.Stop()
	t.Done("request %s sent", id)

	return o.FollowInstance(ctx, t, func(i *v1alpha1.SQLServerInstance) (bool, error) {
		a := i.Status.LastRequest
		if a == nil || a.ID != id {
			t.Step("waiting for the operator to accept the request")
			return false, nil
		}

		r.Result = a.Result

		r.Reason = a.Reason
		r.Message = a.Message
		switch {
		case a.Result == v1alpha1.RequestRefused:
			return true, exit.Errorf(exit.Refused, "", "the operator refused the request: %s", a.Message)
		case a.Result == v1alpha1.RequestDone:
			t.Done("%s restarted", i.ReplicaName())
			return true, nil
		case !o.Wait:
			t.Done("accepted; the operator continues in the background")
			return true, nil
		}

		t.Step("%s", instanceStep(i))

		return false, o.checkImagePulls(ctx, t, "sqlserverinstance", i)
	})
}

// instanceStep returns why the operator keeps the old pod, or else the state of the server.
func instanceStep(i *v1alpha1.SQLServerInstance) string {
	if c := meta.FindStatusCondition(i.Status.Conditions, v1alpha1.ConditionRollingChange); c != nil &&
		c.Reason == v1alpha1.ReasonRolloutWaits {
		return c.Message
	}

	return i.Status.Reason
}
