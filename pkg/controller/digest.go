package controller

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/workload"
)

// pullDigest names how a new pod pulls its images. Pods have it beside their digest, because a change of it
// restarts no server.
func (s *phaseRunner) pullDigest(sc *scope.Scope) string {
	return desired.DigestOf([]any{sc.Server.Spec.ImagePullSecrets, sc.Server.Spec.ImagePullPolicy, s.Settings.OperatorImage, s.Settings.OperatorPullPolicy})
}

// pullsDifferently tells whether a pod runs nothing because an image cannot be pulled, and a new pod would pull it
// with other settings. It compares what pods were created from: admission may have changed the pod itself.
func (s *phaseRunner) pullsDifferently(sc *scope.Scope, pod *corev1.Pod, trouble *workload.Trouble) bool {
	return trouble != nil && trouble.Reason == v1alpha1.ReasonImagePullFailed && !workload.Runs(pod) &&
		pod.Annotations[v1alpha1.AnnotationPullDigest] != s.pullDigest(sc)
}
