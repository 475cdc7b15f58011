package lostvolumes

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// replaceScratch clears the way for a new tempdb or backup volume in the place of a lost one. The replica
// keeps its copy.
// While that is lost too, it only notes the loss.
func (k *Reconciler) replaceScratch(ctx context.Context, sc *scope.Scope, r replica) {
	for _, v := range r.scratchVolumes {
		var lost *scope.LostVolume
		if v.loss == ag.VolumeUnbound || v.loss == ag.VolumeNodeGone {
			lost = &scope.LostVolume{LostVolume: v.describeLoss(v.claim, k.Clock.Now())}
		}

		k.annotateLoss(ctx, sc, v.claim, lost)

		switch {
		case sc.Lost[r.name] != nil:
		case lost != nil:
			k.deleteScratch(ctx, sc, r.name, v, lost)
		case v.loss == ag.VolumeDeleting && r.pod != nil && (sc.Server.Group != nil || !workload.Ready(r.pod)):
			// The PVC stays as long as the pod does. An instance that works is not restarted for that.
			sc.Releasing = append(sc.Releasing, r.name)
		}
	}
}

func (k *Reconciler) deleteScratch(
	ctx context.Context,
	sc *scope.Scope,
	replica string,
	v volume,
	lost *scope.LostVolume,
) {
	sc.Requeue(scope.InputRecheck)
	lost.Next = "No database is on it. To get a new one: " + advice.On(sc.Server.Namespace, "pvc", v.name).Delete()
	// A node that comes back would bring back the backups on its disk.
	waits := v.kind == v1alpha1.VolumeBackup &&
		v.loss == ag.VolumeNodeGone &&
		k.Clock.Since(lost.Since.Time) < NodeGracePeriod
	if !waits && !sc.Paused && !sc.Fatal && !k.lacksRight(sc) {
		err := k.deleteClaims(ctx, sc, []*corev1.PersistentVolumeClaim{v.claim}, "its volume is lost")
		if err == nil {
			return
		}

		if !errors.Is(err, errNoRight) {
			lost.Next += fmt.Sprintf(" (the operator could not: %v)", err)
		}
	}

	sc.AddProblem(scope.Problem{Reason: v1alpha1.ReasonVolumeLost, Replica: replica, Message: lost.Message()})
}
