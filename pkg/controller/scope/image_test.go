package scope

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/images"
)

func TestServerFor_AnEmptyVolumeGetsThePrimarysVersion(t *testing.T) {
	t.Parallel()
	g := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Name: "db"}}
	g.Status.PrimaryReplica = "db-0"
	sc := New(desired.For(g), g)
	sc.NoteImage(images.Verdict{Image: v1alpha1.ImageStatus{Accepted: "new", Version: "17", Previous: "old"}})

	sc.Claims["db-1"] = &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{v1alpha1.AnnotationLastPod: "{}"}},
	}
	sc.Claims["db-2"] = &corev1.PersistentVolumeClaim{}
	for replica, want := range map[string]string{"db-1": "new", "db-2": "old"} {
		if got := sc.ServerFor(replica).Spec.Image; got != want {
			t.Errorf("%s gets image %s, want %s", replica, got, want)
		}
	}
}
