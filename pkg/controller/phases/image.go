package phases

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/podcheck"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/images"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// phaseImage decides which image new pods get. The probe pod exists from a change of spec.image until the status has
// recorded the result, so a new process finds the result in one of the two.
func (s *Runner) phaseImage(ctx context.Context, sc *scope.Scope) error {
	facts := s.imageFacts(ctx, sc)

	verdict := images.Check(facts)
	var err error
	switch {
	case verdict.NeedsProbe:
		facts.Probe, err = s.probeImage(ctx, sc, verdict.Image.Accepted)
		verdict = images.Check(facts)
		sc.Requeue(scope.InputRecheck)
	case !sc.Paused:
		err = s.removeProbe(ctx, sc, s.cachedOwnPod(ctx, sc, v1alpha1.ProbePodName(sc.Server.Name)))
	}

	if verdict.Image != facts.Recorded && facts.Probe.Done && sc.StoresImage() {
		sc.Requeue(scope.AfterWrite) // a change of the status triggers no pass
	}

	sc.NoteImage(verdict)

	return err
}

func (s *Runner) imageFacts(ctx context.Context, sc *scope.Scope) images.Facts {
	r := sc.Recorded()

	rolling := meta.FindStatusCondition(r.Conditions, v1alpha1.ConditionRollingChange)
	f := images.Facts{
		Wanted:   sc.Server.Spec.Image,
		Recorded: r.Image,
		Started:  scope.Started(sc.Server),
		Primary:  images.Server{Version: r.Version},
		Edition:  sc.Server.Spec.Edition,
		Manual:   sc.ManualMajorVersion(),
		RolledOut: rolling != nil &&
			!v1alpha1.RollingOut(*rolling) &&
			rolling.ObservedGeneration == sc.Resource.GetGeneration(),
	}
	for _, name := range sc.Server.Replicas {
		pod := s.cachedOwnPod(ctx, sc, name)
		if workload.Ready(pod) {
			f.Ready = append(f.Ready, images.Of(pod))
		}

		if name == r.Primary {
			f.Primary.Image, f.Primary.Ready = images.Of(pod), workload.Ready(pod)
		}
	}

	return f
}

// cachedOwnPod returns the resource's pod of that name from the cache, or nil.
func (s *Runner) cachedOwnPod(ctx context.Context, sc *scope.Scope, name string) *corev1.Pod {
	pod := &corev1.Pod{}
	if s.Get(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: name}, pod) != nil ||
		!metav1.IsControlledBy(pod, sc.Resource) {
		return nil
	}

	return pod
}

// probeImage keeps a probe pod for spec.image, and returns what it has found out. accepted is the image that works.
func (s *Runner) probeImage(ctx context.Context, sc *scope.Scope, accepted string) (images.Finding, error) {
	platformUser, err := podcheck.PlatformChoosesUser(ctx, s.Client, sc.Server.Namespace)
	if err != nil {
		return images.Finding{}, err
	}

	want := sc.Server.ProbePod(sc.Server.Spec.Image, desired.PodOptions{
		OperatorImage:      s.Settings.OperatorImage,
		OperatorPullPolicy: s.Settings.OperatorPullPolicy,
		PlatformUser:       platformUser,
	})

	pending := images.Finding{Pod: want.Name}
	pod := &corev1.Pod{}
	switch err := s.Read(ctx, client.ObjectKeyFromObject(want), pod); {
	case apierrors.IsNotFound(err):
	case err != nil:
		return pending, fmt.Errorf("read pod %s: %w", want.Name, err)
	case !metav1.IsControlledBy(pod, sc.Resource):
		return images.Finding{Done: true, Unchecked: "pod " + want.Name + " belongs to another owner"}, nil
	case pod.Annotations[v1alpha1.AnnotationDigest] == want.Annotations[v1alpha1.AnnotationDigest]:
		return images.Read(pod, s.Clock.Now()), nil
	case !sc.Paused:
		return pending, s.removeProbe(ctx, sc, pod)
	}

	if sc.Paused || sc.Fatal {
		return images.Finding{}, nil
	}

	switch err := s.Create(ctx, want, client.FieldOwner(kube.FieldManager)); {
	case kube.Rejected(err):
		// If the same pod is admitted with the image that works, a policy is against the image. Otherwise
		// a quota may be full.
		want.Spec.Containers[0].Image = accepted
		if s.Create(ctx, want, client.DryRunAll) == nil {
			return images.Finding{
				PullFailure: "the API server rejects pods with image " + sc.Server.Spec.Image + ": " + err.Error(),
			}, nil
		}

		return images.Finding{Done: true, Unchecked: "the API server rejects the probe: " + err.Error()}, nil
	case client.IgnoreAlreadyExists(err) != nil:
		return pending, fmt.Errorf("create pod %s: %w", want.Name, err)
	}

	return pending, nil
}

func (s *Runner) removeProbe(ctx context.Context, sc *scope.Scope, pod *corev1.Pod) error {
	if pod == nil || pod.DeletionTimestamp != nil {
		return nil
	}

	if err := s.Delete(ctx, pod, client.Preconditions{UID: &pod.UID}); client.IgnoreNotFound(err) != nil &&
		!apierrors.IsConflict(err) {
		return fmt.Errorf("delete pod %s: %w", pod.Name, err)
	}

	sc.Requeue(scope.AfterWrite)

	return nil
}
