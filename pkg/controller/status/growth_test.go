package status

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
)

func growingClaim(
	capacity, requested string,
	conditions ...corev1.PersistentVolumeClaimCondition,
) *corev1.PersistentVolumeClaim {
	c := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: "data-shop-1"}}
	c.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(requested)}
	c.Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(capacity)}
	c.Status.Conditions = conditions

	return c
}

func TestAVolumeIsMountedAnewOnceForEachSizeAndOnlyWhenItsNodeHadTime(t *testing.T) {
	t.Parallel()

	pending := func(ago time.Duration) corev1.PersistentVolumeClaimCondition {
		return corev1.PersistentVolumeClaimCondition{
			Type:               corev1.PersistentVolumeClaimFileSystemResizePending,
			Status:             corev1.ConditionTrue,
			LastTransitionTime: metav1.NewTime(statustest.Now.Add(-ago)),
		}
	}
	pod := func(size string) *corev1.Pod {
		return &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{v1alpha1.AnnotationVolumeSize: size}},
		}
	}
	for name, c := range map[string]struct {
		claim *corev1.PersistentVolumeClaim
		pod   *corev1.Pod
		want  bool
		again time.Duration
	}{
		"no claim": {claim: nil, pod: pod("10Gi"), want: false, again: 0},
		"no pod": {
			claim: growingClaim("10Gi", "20Gi", pending(time.Hour)),
			pod:   nil,
			want:  false,
			again: 0,
		},
		"grown": {
			claim: growingClaim("20Gi", "20Gi"),
			pod:   pod("10Gi"),
			want:  false,
			again: 0,
		},
		"the driver has not begun": {
			claim: growingClaim("10Gi", "20Gi"),
			pod:   pod("10Gi"),
			want:  false,
			again: 0,
		},
		"its node has time left": {
			claim: growingClaim("10Gi", "20Gi", pending(time.Minute)),
			pod:   pod("10Gi"),
			want:  false,
			again: 2 * time.Minute,
		},
		"its node had its time": {
			claim: growingClaim("10Gi", "20Gi", pending(4*time.Minute)),
			pod:   pod("10Gi"),
			want:  true,
			again: 0,
		},
		"the pod was made for that size": {
			claim: growingClaim("10Gi", "20Gi", pending(time.Hour)),
			pod:   pod("20Gi"),
			want:  false,
			again: 0,
		},
		"a pod of an operator before this": {
			claim: growingClaim("10Gi", "20Gi", pending(time.Hour)),
			pod:   &corev1.Pod{},
			want:  true,
			again: 0,
		},
	} {
		if got, again := workload.NeedsRemount(c.claim, c.pod, statustest.Now); got != c.want || again != c.again {
			t.Errorf("%s: %v, again in %s", name, got, again)
		}
	}
}

func TestTheStatusTellsForWhatAGrowingVolumeWaits(t *testing.T) {
	t.Parallel()

	condition := func(
		t corev1.PersistentVolumeClaimConditionType,
		message string,
	) corev1.PersistentVolumeClaimCondition {
		return corev1.PersistentVolumeClaimCondition{Type: t, Status: corev1.ConditionTrue, Message: message}
	}
	for name, c := range map[string]struct {
		claim *corev1.PersistentVolumeClaim
		want  string
	}{
		"asked for": {
			claim: growingClaim("10Gi", "20Gi"),
			want:  "from 10Gi to 20Gi: waiting for the CSI driver",
		},
		"the driver is at it": {
			claim: growingClaim("10Gi", "20Gi", condition(corev1.PersistentVolumeClaimResizing, "")),
			want:  "from 10Gi to 20Gi: the CSI driver is expanding the volume",
		},
		"the node has to grow it": {
			claim: growingClaim("10Gi", "20Gi", condition(corev1.PersistentVolumeClaimFileSystemResizePending, "")),
			want:  "from 10Gi to 20Gi: volume expanded; waiting for the node to resize the file system",
		},
		"it failed": {
			claim: growingClaim("10Gi", "20Gi", condition(corev1.PersistentVolumeClaimControllerResizeError, "quota")),
			want:  "from 10Gi to 20Gi: the last attempt failed",
		},
	} {
		if got := workload.GrowthText(c.claim); got != c.want {
			t.Errorf("%s: %q", name, got)
		}
	}

	f := healthyGroupFacts()
	f.Scope.Claims["shop-1"] = growingClaim("10Gi", "20Gi",
		condition(corev1.PersistentVolumeClaimNodeResizeError, "no space"))
	f.Scope.AddGrowing("shop-1", workload.GrowthText(f.Scope.Claims["shop-1"]))

	s := statusOf(f)

	volume := s.ReplicaStatuses[1].Volume
	if volume == nil {
		t.Fatal("the status has no volume")
	}

	if volume.Requested != "20Gi" {
		t.Errorf("the request is %q, want %q", volume.Requested, "20Gi")
	}

	if volume.Capacity != "10Gi" {
		t.Errorf("the capacity is %q, want %q", volume.Capacity, "10Gi")
	}

	if !strings.HasSuffix(volume.Message, "no space") {
		t.Errorf("the end of the message %q lacks %q", volume.Message, "no space")
	}

	if c := FindCondition(s.Conditions, v1alpha1.ConditionStorageResizing); c.Status != metav1.ConditionTrue ||
		!strings.Contains(c.Message, "shop-1 from 10Gi to 20Gi") {
		t.Errorf("%+v", c)
	}

	if s.ReplicaStatuses[0].Volume != nil {
		t.Error("a replica without a claim has a volume")
	}
}
