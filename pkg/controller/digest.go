package controller

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/workload"
)

// PodDigest is the digest that the pod of a replica must carry: a pod with another one is
// replaced. The resource is an availability group or an instance; certificate is the replica's TLS Secret.
func PodDigest(resource Resource, replica string, certificate *corev1.Secret) (string, error) {
	var sc *scope
	var err error
	switch r := resource.(type) {
	case *v1alpha1.SQLServerAvailabilityGroup:
		sc = newScope(desired.ForGroup(r), r)
		err = groupConfig(r, sc)
	case *v1alpha1.SQLServerInstance:
		sc = newScope(desired.ForInstance(r), r)
		err = instanceConfig(r, sc)
	default:
		return "", fmt.Errorf("a %T has no pods", resource)
	}
	if err != nil {
		return "", err
	}
	sc.sawCertificate(replica, certificate.Data[desired.KeyTLSCert], certificate.Data[desired.KeyCA])
	return sc.podDigest(replica), nil
}

// podDigest names what the pod of a replica is to be made from now.
func (s *scope) podDigest(replica string) string {
	return s.server.Digest(replica, s.restartDigest(replica))
}

// pullDigest names how a new pod pulls its images. Pods have it beside their digest, because a change of it
// restarts no server.
func (s *phaseRunner) pullDigest(sc *scope) string {
	return desired.DigestOf([]any{sc.server.Spec.ImagePullSecrets, sc.server.Spec.ImagePullPolicy, s.Settings.OperatorImage, s.Settings.OperatorPullPolicy})
}

// pullsDifferently tells whether a pod runs nothing because an image cannot be pulled, and a new pod would pull it
// with other settings. It compares what pods were created from: admission may have changed the pod itself.
func (s *phaseRunner) pullsDifferently(sc *scope, pod *corev1.Pod, trouble *workload.Trouble) bool {
	return trouble != nil && trouble.Reason == v1alpha1.ReasonImagePullFailed && !workload.Runs(pod) &&
		pod.Annotations[v1alpha1.AnnotationPullDigest] != s.pullDigest(sc)
}

// restartDigest is what needs a restart and is not in the spec.
func (s *scope) restartDigest(replica string) string { return s.configDigest + s.certificates[replica] }
