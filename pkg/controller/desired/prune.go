package desired

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// KeepFromPruning annotates an object without an owner so that GitOps tools do not delete it. Argo CD claims objects by
// the label app.kubernetes.io/instance, and prunes those that have no manifest in Git. A value that a user has set for
// one of the annotations is kept.
func KeepFromPruning(o *metav1.ObjectMeta) {
	for key, value := range map[string]string{
		"argocd.argoproj.io/sync-options":    "Prune=false,Delete=false",
		"argocd.argoproj.io/compare-options": "IgnoreExtraneous",
		"kustomize.toolkit.fluxcd.io/prune":  "disabled",
	} {
		if !metav1.HasAnnotation(*o, key) {
			metav1.SetMetaDataAnnotation(o, key, value)
		}
	}
}

// makeOutliveResource removes the owner from a new object that holds data, so that it is not deleted with its resource.
// The exception is the temporary instance of a restore test, whose objects are deleted with it.
func (s Server) makeOutliveResource(o *metav1.ObjectMeta) {
	o.OwnerReferences = nil
	if s.Instance.IsRestoreTest() {
		o.OwnerReferences = []metav1.OwnerReference{s.Owner()}
	}

	KeepFromPruning(o)
}
