package report

import (
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestReport_HasTheEventsOfEveryVolume(t *testing.T) {
	t.Parallel()

	a := fakeCluster(t)
	wanted := map[string]bool{
		"data-sales-0":   true,
		"log-sales-0":    true,
		"tempdb-sales-1": true,
		"backup-sales-1": true,
		"log-billing-0":  false,
	}
	for claim := range wanted {
		a.Add(t, &corev1.Event{
			TypeMeta:       metav1.TypeMeta{APIVersion: "v1", Kind: "Event"},
			ObjectMeta:     metav1.ObjectMeta{Namespace: "prod", Name: claim},
			Reason:         "VolumeResizeFailed",
			Message:        "no room for " + claim,
			InvolvedObject: corev1.ObjectReference{Kind: "PersistentVolumeClaim", Name: claim},
		})
	}

	path := filepath.Join(t.TempDir(), "report.tar.gz")
	if _, err := call(t, a, "sales", "-f", path); err != nil {
		t.Fatal(err)
	}

	events := files(t, path)["events.txt"]
	for claim, want := range wanted {
		if strings.Contains(events, "no room for "+claim) != want {
			t.Errorf("%s: want %t in\n%s", claim, want, events)
		}
	}
}
