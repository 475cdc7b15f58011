package desired

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// PrepareForApply prepares an object for a server-side apply, and returns it with a digest of its content. It removes
// the status and the creation time, and stores the digest in the annotation v1alpha1.AnnotationApplied.
func PrepareForApply(obj runtime.Object) (*unstructured.Unstructured, string, error) {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(obj)
	if err != nil {
		return nil, "", fmt.Errorf("convert %T: %w", obj, err)
	}

	applicable := &unstructured.Unstructured{Object: fields}
	unstructured.RemoveNestedField(applicable.Object, "status")
	unstructured.RemoveNestedField(applicable.Object, "metadata", "creationTimestamp")
	digest := DigestOf(applicable.Object)

	annotations := applicable.GetAnnotations()
	if annotations == nil {
		annotations = map[string]string{}
	}

	annotations[v1alpha1.AnnotationApplied] = digest
	applicable.SetAnnotations(annotations)

	return applicable, digest, nil
}
