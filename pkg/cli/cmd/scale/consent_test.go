package scale_test

import (
	"strings"
	"sync/atomic"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

func TestScaleDown_SaysThatItWaitsForAnAbandonedHistory(t *testing.T) {
	t.Parallel()

	for replica, waits := range map[string]bool{"sales-1": false, "sales-2": true} {
		group := verbtest.Sales(verbtest.WithRecordedReplicas)
		group.Status.Authority = &v1alpha1.AuthorityStatus{Holder: "sales-0", MayHoldMore: []string{replica}}

		a := clitest.Start(t)
		a.Add(t, group)
		got := verbtest.Run(t, a, "scale", "sales", "--replicas", "2", "--dry-run")

		text := strings.Join(strings.Fields(got.Stdout), " ")
		if strings.Contains(text, "waits "+replica) != waits || strings.Contains(text, "reinit sales") != waits {
			t.Errorf("with more commits on %s: %s", replica, got)
		}
	}
}

func TestScaleDown_GivesTheConsentThatARemovalWaitsFor(t *testing.T) {
	t.Parallel()

	group := verbtest.Sales(verbtest.WithRecordedReplicas)
	group.Generation++
	group.Spec.Replicas = group.Spec.Replicas[:2]
	group.Spec.ScaleDown = v1alpha1.ScaleDownAllowed
	group.Spec.IgnoredDatabases = []string{"scratch"}
	group.Status.Conditions = append(group.Status.Conditions, verbtest.FilesOutsideVolumes)

	a := clitest.Start(t)
	a.Add(t, group)

	var consents atomic.Int32
	a.React(func(_ string, u *unstructured.Unstructured) {
		if strings.Contains(u.GetAnnotations()[v1alpha1.AnnotationScaleDown], `"allowDataLoss":true`) {
			consents.Add(1)
		}
	})

	args := []string{"scale", "sales", "--replicas", "2", "--yes", "--timeout=200ms"}
	verbtest.Run(t, a, args...).Want(t, exit.NotConfirmed, "/tmp/a.mdf")

	got := verbtest.Run(t, a, append(args, "--confirm=sales")...)
	if consents.Load() != 1 {
		t.Errorf("the consent was written %d times: %s", consents.Load(), got)
	}
}

func TestScaleDown_YesDoesNotGiveUpTheFilesOfAnIgnoredDatabase(t *testing.T) {
	t.Parallel()

	group := verbtest.Sales(verbtest.WithRecordedReplicas)
	group.Status.Conditions = append(group.Status.Conditions, verbtest.FilesOutsideVolumes)

	a := clitest.Start(t)
	a.Add(t, group)
	verbtest.Run(t, a, "scale", "sales", "--replicas", "2", "--dry-run").
		Want(t, exit.OK, "confirmation needed: y, or --yes")

	group.Spec.IgnoredDatabases = []string{"scratch"}

	a = clitest.Start(t)
	a.Add(t, group)
	verbtest.Run(t, a, "scale", "sales", "--replicas", "2", "--yes", "--timeout=1s").
		Want(t, exit.NotConfirmed, "/tmp/a.mdf")
}

func TestScaleDown_NamesWhatOnlyALeavingReplicaHas(t *testing.T) {
	t.Parallel()

	a := clitest.Start(t)
	a.Add(t, verbtest.Sales(verbtest.WithRecordedReplicas, verbtest.WithOnlyCopies))

	got := verbtest.Run(t, a, "scale", "sales", "--replicas", "2", "--yes", "--timeout=1s")
	got.Want(t, exit.NotConfirmed, "its retained volume: database orders_before_1; job nightly", "--confirm=sales")
	got.WantNo(t, "loss none")
}
