package nodeloss

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/podcheck"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// placeholderPause is how long the instance's pod has to take the room of a deleted placeholder, before another
// placeholder competes for it.
const placeholderPause = time.Minute

// placeholderStep is what to do with the placeholders of an instance. A placeholder is a pod that makes Karpenter add a
// node when it does not see that need from the instance's own pod.
type placeholderStep int

const (
	keepPlaceholders placeholderStep = iota
	addPlaceholder
	removePlaceholders
)

// nextPlaceholderStep decides what to do with the placeholders, the pods that make Karpenter add a node for an
// instance. A placeholder on a usable node has found room, so all are removed to free that room for the instance. One
// on a node to avoid stays, which keeps the next placeholder off that node. A new one is added unless one is still
// waiting for a node.
func nextPlaceholderStep(placeholders []corev1.Pod, nodesToAvoid []string) placeholderStep {
	step := addPlaceholder

	for i := range placeholders {
		node := placeholders[i].Spec.NodeName
		phase := placeholders[i].Status.Phase

		switch {
		case phase == corev1.PodFailed || phase == corev1.PodSucceeded:
			return removePlaceholders
		case node == "": // it is still waiting for a node
			step = keepPlaceholders
		case !slices.Contains(nodesToAvoid, node):
			return removePlaceholders
		}
	}

	return step
}

// syncPlaceholders creates and deletes the placeholders of an instance. A placeholder is a pod whose only purpose is to
// make Karpenter add a node. If needsNode is false, all are deleted.
func (m *Mover) syncPlaceholders(ctx context.Context, sc *scope.Scope, facts Facts, needsNode bool) error {
	var placeholders corev1.PodList

	selector := client.MatchingLabels(sc.Server.PlaceholderSelector())
	if err := m.List(ctx, &placeholders, client.InNamespace(sc.Server.Namespace), selector); err != nil {
		return fmt.Errorf("list the placeholder pods: %w", err)
	}

	if !needsNode {
		return m.deletePlaceholders(ctx, placeholders.Items)
	}

	if len(placeholders.Items) > 0 {
		sc.Requeue(moveRecheck) // their events do not reach the instance, which is not their owner
	}

	switch nextPlaceholderStep(placeholders.Items, facts.nodesWithStaleMounts()) {
	case removePlaceholders:
		m.pausePlaceholders(facts.Pod.UID, facts.Now)

		return m.deletePlaceholders(ctx, placeholders.Items)
	case addPlaceholder:
		if !m.placeholdersPaused(facts.Pod.UID, facts.Now) {
			return m.createPlaceholder(ctx, sc, facts, unusedPlaceholderName(facts.Pod.Name, placeholders.Items))
		}

	case keepPlaceholders: // one is still waiting for a node
	}

	return nil
}

// createPlaceholder creates a placeholder pod if the cluster has Karpenter. Cluster Autoscaler needs none, because it
// acts on the instance's own pod.
func (m *Mover) createPlaceholder(ctx context.Context, sc *scope.Scope, facts Facts, name string) error {
	_, err := m.RESTMapper().RESTMapping(schema.GroupKind{Group: "karpenter.sh", Kind: "NodePool"})
	if meta.IsNoMatchError(err) {
		return nil
	}

	if err != nil {
		return fmt.Errorf("find out whether the cluster has Karpenter: %w", err)
	}

	options := desired.PodOptions{OperatorImage: m.OperatorImage, OperatorPullPolicy: m.OperatorPullPolicy}

	options.PlatformUser, err = podcheck.PlatformChoosesUser(ctx, m.Client, sc.Server.Namespace)
	if err != nil {
		return err
	}

	placeholder := sc.Server.Placeholder(name, facts.Pod, facts.volumeAffinities(), options)

	switch err := m.Create(ctx, placeholder, client.FieldOwner(kube.FieldManager)); {
	case apierrors.IsAlreadyExists(err): // the cache is behind
	case kube.IsRejected(err):
		reportRejection(sc, err)

		return nil
	case err != nil:
		return fmt.Errorf("create pod %s: %w", name, err)
	default:
		m.RecordEvent(sc.Resource, corev1.EventTypeNormal, v1alpha1.EventPodCreated, "Create",
			"created pod %s, so that Karpenter adds a node for %s", name, facts.Pod.Name)
	}

	sc.Requeue(moveRecheck)

	return nil
}

// reportRejection extends the status message of a move with the news that the API server has rejected a placeholder
// pod. That message is the current step if there is one, and otherwise the obstacle.
func reportRejection(sc *scope.Scope, err error) {
	text := ". Add a node yourself, because the API server rejects the pod that asks Karpenter for one: " + err.Error()

	if sc.Move.Step != "" {
		sc.Move.Step += text
	} else {
		sc.Move.Obstacle += text
	}
}

func (m *Mover) deletePlaceholders(ctx context.Context, placeholders []corev1.Pod) error {
	for i := range placeholders {
		pod := &placeholders[i]
		if pod.DeletionTimestamp != nil {
			continue
		}

		if err := m.Delete(ctx, pod); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete pod %s: %w", pod.Name, err)
		}
	}

	return nil
}

// unusedPlaceholderName returns the name with the lowest number that no placeholder pod has. The name is not random, so
// that a pass with a stale cache cannot create a second placeholder.
func unusedPlaceholderName(pod string, placeholders []corev1.Pod) string {
	for number := 0; ; number++ {
		name := fmt.Sprintf("%s-placeholder-%d", pod, number)

		if !slices.ContainsFunc(placeholders, func(taken corev1.Pod) bool { return taken.Name == name }) {
			return name
		}
	}
}

// pausePlaceholders blocks new placeholders for a while, so that the instance's pod can take the room of a deleted one.
// It also forgets pauses that have ended.
func (m *Mover) pausePlaceholders(pod types.UID, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.pausedUntil == nil {
		m.pausedUntil = map[types.UID]time.Time{}
	}

	maps.DeleteFunc(m.pausedUntil, func(_ types.UID, end time.Time) bool { return now.After(end) })
	m.pausedUntil[pod] = now.Add(placeholderPause)
}

// placeholdersPaused reports whether it is too early to create another placeholder for the instance's pod.
func (m *Mover) placeholdersPaused(pod types.UID, now time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()

	return now.Before(m.pausedUntil[pod])
}
