package phases

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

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

// ListDatabases returns the objects of the server's databases, which the caller must not change.
func (s *Runner) ListDatabases(ctx context.Context, sc *scope.Scope) ([]v1alpha1.SQLServerDatabase, error) {
	var all v1alpha1.SQLServerDatabaseList
	if err := s.List(ctx, &all, client.InNamespace(sc.Server.Namespace), client.UnsafeDisableDeepCopy); err != nil &&
		!meta.IsNoMatchError(err) {
		return nil, fmt.Errorf("list the databases: %w", err)
	}

	return slices.DeleteFunc(all.Items, func(d v1alpha1.SQLServerDatabase) bool {
		return d.Spec.ServerRef.Name != sc.Server.Name
	}), nil
}

// MustWaitForWork reports whether the replacement of an outdated pod must wait for running work, such as a backup, and
// records why. The wait has a time limit. observed is the latest state of the pod's server, or nil. A requested restart
// does not wait, and neither does a pod that must stop so that one of its volumes can grow or be deleted.
func (s *Runner) MustWaitForWork(
	ctx context.Context,
	sc *scope.Scope,
	pod *corev1.Pod,
	observed *ag.Replica,
) (bool, error) {
	neverWaiting := slices.Concat(sc.PendingRestarts, sc.Remount, sc.Releasing)
	if !workload.Runs(pod) || slices.Contains(neverWaiting, pod.Name) {
		return false, nil
	}

	step := sc.Server.Status().Rollout
	alreadyWaiting := step != nil && step.WaitingSince != nil

	facts := runningWorkFacts(sc, pod.Name, observed)
	facts.Awaited = alreadyWaiting && workload.Ready(pod)

	var err error
	if facts.Databases, err = s.ListDatabases(ctx, sc); err != nil {
		return true, err
	}

	change := running.Change{Kind: running.Rollout, Replicas: []string{pod.Name}}

	work, maxWait := running.LongestWait(running.Now(facts), change)
	if maxWait == 0 {
		return false, nil
	}

	if !alreadyWaiting {
		step, err = s.mergeRolloutStatus(ctx, sc, jsonObject{"waitingSince": metav1.NewTime(s.Clock.Now())})
		if err != nil {
			return true, err
		}

		// An older CRD drops the field. Without its start time, the wait would have no end.
		if step == nil {
			return false, nil
		}
	}

	now := s.Clock.Now()

	deadline := sc.Window.WorkDeadline(step.WaitingSince.Time, now, maxWait)
	if !now.Before(deadline) {
		return false, nil
	}

	sc.WhyRolloutWaits = describeWaitForWork(sc, pod, work.Message, now, deadline)
	sc.Requeue(scope.InputRecheck)

	return true, nil
}

// runningWorkFacts returns what the state of a replica's server says about its running work. observed may be nil.
func runningWorkFacts(sc *scope.Scope, replica string, observed *ag.Replica) running.Facts {
	if observed == nil {
		observed = &ag.Replica{}
	}

	facts := running.Facts{
		Server:    sc.Server.View,
		Backups:   map[string]*backup.Summary{replica: observed.Manager.Archive},
		Uploading: map[string]bool{replica: observed.Manager.Uploading},
	}
	if reach := observed.Manager.Reach; reach != ag.ReachOK && reach != ag.ReachUnknown {
		facts.Unreachable = replica
	}

	if observed.Recovering() {
		facts.Recovering = replica
	}

	if sqlErr := observed.Local.Err; sqlErr != nil && sqlErr.Has(ag.MsgUpgradeScripts) {
		facts.Upgrading = []string{replica}
	}

	return facts
}

// describeWaitForWork returns the message that says for which work a pod waits, until when, and how to interrupt it.
func describeWaitForWork(sc *scope.Scope, pod *corev1.Pod, work string, now, deadline time.Time) string {
	cancelFirst := ""
	if request := sc.Server.PendingRequest(); request != nil {
		cancelFirst = ", cancel the request " + request.ID + " and run"
	}

	until := humanize.RFC3339(deadline) + " at the latest"
	if window := sc.Window.This; window.IsOpenAt(now) && !deadline.Before(window.End) {
		until = "the restart window closes at " + humanize.RFC3339(window.End) + ", and then for the next window"
	}

	return fmt.Sprintf("%s, until %s. To interrupt it%s: %s", work, until, cancelFirst,
		advice.For(pod.Namespace, sc.Server.Name).RestartReplica(pod.Name))
}

// ReplacePod deletes an outdated pod, unless its successor could not start or files would be lost. It first records the
// step in status.rollout, so that a pause cannot leave the replica down.
func (s *Runner) ReplacePod(ctx context.Context, sc *scope.Scope, pod *corev1.Pod) error {
	if ok, err := s.CheckReplaceable(ctx, sc, pod); !ok {
		return err
	}

	if s.mustKeepForStrayFiles(ctx, sc, pod) {
		return nil
	}

	step := jsonObject{
		"replica":      pod.Name,
		"podUID":       pod.UID,
		"deletedAt":    metav1.NewTime(s.Clock.Now()),
		"waitingSince": nil,
	}
	if _, err := s.mergeRolloutStatus(ctx, sc, step); err != nil {
		return err
	}

	return s.deletePod(ctx, sc, pod, sc.ReplaceReason(pod.Name))
}

// EndRolloutStep removes status.rollout, the record of the current step of a rollout, once that step has ended. A step
// that has deleted a pod ends when isBack accepts the new pod, or when that is overdue. A step that is still waiting
// ends when the resource is paused or no pod is outdated.
func (s *Runner) EndRolloutStep(ctx context.Context, sc *scope.Scope, isBack func(*corev1.Pod) bool) error {
	step := sc.Server.Status().Rollout
	if step == nil {
		return nil
	}

	if step.DeletedAt == nil && sc.Window.Scheduled != "" {
		return nil // waitingSince stays for the next restart window
	}

	var ended bool
	if step.DeletedAt == nil {
		ended = sc.PauseRequested || (len(sc.Outdated) == 0 && !sc.Fatal)
	} else {
		pod := sc.Pods[step.Replica]
		newPodIsBack := pod != nil && string(pod.UID) != step.PodUID && isBack(pod)
		ended = newPodIsBack || s.Clock.Since(step.DeletedAt.Time) >= running.PauseLimit
	}

	sc.Requeue(scope.InputRecheck)

	if !ended {
		return nil
	}

	sc.Requeue(scope.AfterWrite)

	const path = "/status/rollout"

	_, err := s.patchRolloutStatus(ctx, sc, types.JSONPatchType, []jsonObject{
		{"op": "test", "path": path, "value": step},
		{"op": "remove", "path": path},
	})
	if apierrors.IsInvalid(err) { // the test has failed, because the next step has begun
		return nil
	}

	return client.IgnoreNotFound(err)
}

type jsonObject = map[string]any

// mergeRolloutStatus sets the given fields of status.rollout, and returns it as the API server has stored it.
func (s *Runner) mergeRolloutStatus(
	ctx context.Context,
	sc *scope.Scope,
	fields jsonObject,
) (*v1alpha1.RolloutStatus, error) {
	return s.patchRolloutStatus(ctx, sc, types.MergePatchType, jsonObject{"status": jsonObject{"rollout": fields}})
}

// patchRolloutStatus patches the resource's status, and returns status.rollout as the API server has stored it.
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
