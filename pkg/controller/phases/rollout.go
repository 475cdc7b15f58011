package phases

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Databases returns the objects of the server's databases, which the caller must not change.
func (s *Runner) Databases(ctx context.Context, sc *scope.Scope) ([]v1alpha1.SQLServerDatabase, error) {
	var all v1alpha1.SQLServerDatabaseList
	if err := s.List(ctx, &all, client.InNamespace(sc.Server.Namespace), client.UnsafeDisableDeepCopy); err != nil &&
		!meta.IsNoMatchError(err) {
		return nil, fmt.Errorf("list the databases: %w", err)
	}

	return slices.DeleteFunc(all.Items, func(d v1alpha1.SQLServerDatabase) bool {
		return d.Spec.ServerRef.Name != sc.Server.Name
	}), nil
}

// Holds reports whether running work keeps an outdated pod for now, and records why. seen is what its
// server has just said, or nil.
// A requested restart does not wait, and neither does a pod whose volume needs its end.
func (s *Runner) Holds(ctx context.Context, sc *scope.Scope, pod *corev1.Pod, seen *ag.Replica) (held bool, err error) {
	if !workload.Runs(pod) || slices.Contains(slices.Concat(sc.Restarts, sc.Remount, sc.Releasing), pod.Name) {
		return false, nil
	}

	seen = cmp.Or(seen, &ag.Replica{})
	f := running.Facts{Server: sc.Server.View, Backups: map[string]*backup.Summary{pod.Name: seen.Manager.Archive}}
	f.Uploading = map[string]bool{pod.Name: seen.Manager.Uploading}
	step := sc.Server.Status().Rollout
	waiting := step != nil && step.WaitingSince != nil

	f.Awaited = waiting && workload.Ready(pod)
	if reach := seen.Manager.Reach; reach != ag.ReachOK && reach != ag.ReachUnknown {
		f.Silent = pod.Name
	}

	if seen.Recovering() {
		f.Recovering = pod.Name
	}

	if e := seen.Local.Err; e != nil && e.Has(ag.MsgUpgradeScripts) {
		f.Upgrading = []string{pod.Name}
	}

	if f.Databases, err = s.Databases(ctx, sc); err != nil {
		return true, err
	}

	work, limit := running.Hold(running.Now(f), running.Change{Kind: running.Rollout, Replicas: []string{pod.Name}})
	if limit == 0 {
		return false, nil
	}

	if !waiting {
		// An older CRD drops the field. Such a wait would have no end.
		if step, err = s.mergeRolloutStatus(ctx, sc, jsonObject{"waitingSince": metav1.NewTime(s.Clock.Now())}); step == nil {
			return err != nil, err
		}
	}

	now := s.Clock.Now()
	until := sc.Window.WorkDeadline(step.WaitingSince.Time, now, limit)
	if !now.Before(until) {
		return false, nil
	}

	first := ""
	if q := sc.Server.Pending(); q != nil {
		first = ", cancel the request " + q.ID + " and run"
	}

	end := humanize.RFC3339(until) + " at the latest"
	if w := sc.Window.This; w.Open(now) && !until.Before(w.End) {
		end = "the restart window closes at " + humanize.RFC3339(w.End) + ", and then for the next window"
	}

	sc.Waits = fmt.Sprintf("%s, until %s. To interrupt it%s: %s", work.Message, end, first,
		advice.For(pod.Namespace, sc.Server.Name).RestartReplica(pod.Name))
	sc.Requeue(scope.InputRecheck)

	return true, nil
}

// Replace deletes an outdated pod. The status says so first, so that a pause cannot leave the replica down.
func (s *Runner) Replace(ctx context.Context, sc *scope.Scope, pod *corev1.Pod) error {
	if ok, err := s.Replaceable(ctx, sc, pod); !ok {
		return err
	}

	if s.mustKeepForStrayFiles(ctx, sc, pod) {
		return nil
	}

	if _, err := s.mergeRolloutStatus(ctx, sc, jsonObject{
		"replica":      pod.Name,
		"podUID":       pod.UID,
		"deletedAt":    metav1.NewTime(s.Clock.Now()),
		"waitingSince": nil,
	}); err != nil {
		return err
	}

	return s.deletePod(ctx, sc, pod, sc.ReplaceReason(pod.Name))
}

// EndStep removes status.rollout when its replica is back or overdue, or when no pod waits any more. back
// judges the new pod.
func (s *Runner) EndStep(ctx context.Context, sc *scope.Scope, back func(*corev1.Pod) bool) error {
	step := sc.Server.Status().Rollout
	if step == nil || (step.DeletedAt == nil && sc.Window.Scheduled != "") { // waitingSince stays for the next window
		return nil
	}

	ended := sc.PauseAsked || (len(sc.Outdated) == 0 && !sc.Fatal)
	if pod := sc.Pods[step.Replica]; step.DeletedAt != nil {
		ended = (pod != nil && string(pod.UID) != step.PodUID && back(pod)) ||
			s.Clock.Since(step.DeletedAt.Time) >= running.PauseLimit
	}

	if sc.Requeue(scope.InputRecheck); !ended {
		return nil
	}

	sc.Requeue(scope.AfterWrite)
	const path = "/status/rollout"

	_, err := s.patchRolloutStatus(ctx, sc, types.JSONPatchType, []jsonObject{
		{"op": "test", "path": path, "value": step},
		{"op": "remove", "path": path},
	})
	if apierrors.IsInvalid(err) { // the next step has begun
		return nil
	}

	return client.IgnoreNotFound(err)
}

type jsonObject = map[string]any

func (s *Runner) mergeRolloutStatus(ctx context.Context, sc *scope.Scope, fields jsonObject) (*v1alpha1.RolloutStatus, error) {
	return s.patchRolloutStatus(ctx, sc, types.MergePatchType, jsonObject{"status": jsonObject{"rollout": fields}})
}

// patchRolloutStatus returns status.rollout as the API server has stored it.
func (s *Runner) patchRolloutStatus(
	ctx context.Context,
	sc *scope.Scope,
	kind types.PatchType,
	patch any,
) (*v1alpha1.RolloutStatus, error) {
	stored := sc.Server.Copy()
	text, err := json.Marshal(patch)
	if err == nil {
		err = s.Status().Patch(ctx, stored.Object(), client.RawPatch(kind, text), client.FieldOwner(kube.FieldManager))
	}

	if err != nil {
		return nil, fmt.Errorf("write status.rollout: %w", err)
	}

	return stored.Status().Rollout, nil
}
