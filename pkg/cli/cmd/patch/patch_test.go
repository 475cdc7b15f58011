package patch_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

type group = v1alpha1.SQLServerAvailabilityGroup

const (
	oldImage, oldBuild     = "mssql/server:2022-CU19-ubuntu-22.04", "16.0.4195.2"
	newImage, newBuild     = "mssql/server:2022-CU20-ubuntu-22.04", "16.0.4205.1"
	majorImage, majorBuild = "mssql/server:2025-CU11-ubuntu-24.04", "17.0.4100.1"

	undo = "patch sales --image " + oldImage
)

func onOldImage(g *group) {
	g.Spec.Image = oldImage
	g.Status.Version = oldBuild
	g.Status.Image = &v1alpha1.ImageStatus{Accepted: oldImage}
}

func automatic(g *group) {
	g.Spec.Rollout = &v1alpha1.RolloutSpec{MajorVersion: v1alpha1.MajorVersionAutomatic}
}

func withClosedWindow(g *group) {
	inHalfAYear := fmt.Sprintf("0 3 1 %d *", (time.Now().Month()+5)%12+1)
	g.Spec.RestartWindow = &v1alpha1.RestartWindowSpec{Schedule: inHalfAYear, DurationSeconds: 3600}
}

func reporting(kind string, status metav1.ConditionStatus, reason string) verbtest.GroupEdit {
	return func(g *group) {
		meta.SetStatusCondition(&g.Status.Conditions, metav1.Condition{
			Type: kind, Status: status, Reason: reason, Message: "the cause", ObservedGeneration: g.Generation,
		})
	}
}

func accepting(build string) verbtest.GroupEdit {
	return func(g *group) { g.Status.Image = &v1alpha1.ImageStatus{Accepted: g.Spec.Image, Version: build} }
}

func withUpgradedSecondaries(g *group) {
	g.Status.ReplicaStatuses[0].Outdated = true
	g.Status.ReplicaStatuses[1].Version = majorBuild
	g.Status.ReplicaStatuses[2].Version = majorBuild
	reporting(v1alpha1.ConditionRollingChange, metav1.ConditionTrue, v1alpha1.ReasonRolloutWaits)(g)
}

func TestPatch_PlanSaysWhetherItCanBeUndone(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		image string
		edits []verbtest.GroupEdit
		code  exit.Code
		says  []string
	}{
		"a cumulative update": {
			image: newImage,
			says:  []string{oldBuild, "build is not known", "sales-2", "writes stop", undo, "y, or --yes"},
		},
		"a newer major version": {
			image: majorImage,
			says:  []string{"to SQL Server 2025", "undo none", "failover sales", "type sales"},
		},
		"a newer major version that does not wait": {
			image: majorImage,
			edits: []verbtest.GroupEdit{automatic},
			says:  []string{"undo none", "does not wait", "type sales"},
		},
		"a tag without a version": {image: "own:7", says: []string{"if the image has a newer major version", undo}},
		"a tag without a version that does not wait": {
			image: "own:7",
			edits: []verbtest.GroupEdit{automatic},
			says:  []string{"may have a newer major version", "type sales"},
		},
		"a closed window": {
			image: newImage,
			edits: []verbtest.GroupEdit{withClosedWindow},
			says:  []string{"waits for the window that opens at"},
		},
		"back from a refused image": {
			image: oldImage,
			edits: []verbtest.GroupEdit{func(g *group) { g.Spec.Image = "typo" }},
			says:  []string{"has kept this image"},
		},
		"an older major version": {image: "mssql/server:2019-latest", code: exit.Refused, says: []string{"cannot open"}},
		"no image":               {image: "", code: exit.Usage},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			edits := append([]verbtest.GroupEdit{onOldImage}, c.edits...)
			verbtest.RunOnSales(t, "patch sales --dry-run --image="+c.image, edits...).Want(t, c.code, c.says...)
		})
	}
}

func TestPatch_EndsAsTheOperatorReports(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		image    string
		operator []verbtest.GroupEdit
		code     exit.Code
		says     []string
	}{
		"done": {
			image:    newImage,
			operator: []verbtest.GroupEdit{accepting(newBuild)},
			says:     []string{"sales patched: build " + newBuild + ", before " + oldBuild, `"result": "Done"`},
		},
		"not checked yet": {image: newImage, code: exit.Timeout},
		"not pulled": {
			image: newImage,
			operator: []verbtest.GroupEdit{
				reporting(v1alpha1.ConditionImageReady, metav1.ConditionFalse, v1alpha1.ReasonImagePullFailed),
			},
			code: exit.Refused,
			says: []string{"cannot patch sales: the cause", "to undo: kubectl mssql " + undo},
		},
		"a new pod crashes": {
			image: newImage,
			operator: []verbtest.GroupEdit{
				accepting(newBuild),
				reporting(v1alpha1.ConditionConfigured, metav1.ConditionFalse, v1alpha1.ReasonServerDoesNotStart),
			},
			code: exit.Refused,
			says: []string{"cannot patch sales: the cause", "to undo: kubectl mssql " + undo},
		},
		"the restarts wait for the window": {
			image: newImage,
			operator: []verbtest.GroupEdit{
				accepting(newBuild),
				reporting(v1alpha1.ConditionRollingChange, metav1.ConditionTrue, v1alpha1.ReasonRestartScheduled),
			},
			says: []string{`"reason": "RestartScheduled"`, `"result": "Running"`},
		},
		"the switchover is left to the user": {
			image:    majorImage,
			operator: []verbtest.GroupEdit{accepting(majorBuild), withUpgradedSecondaries},
			says:     []string{"waits for you: kubectl mssql failover sales", `"result": "Running"`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			api := verbtest.StartResponding(t, verbtest.Sales(onOldImage), func(g *group) {
				verbtest.Reconcile(g)

				for _, edit := range c.operator {
					edit(g)
				}
			})

			args := strings.Fields("patch sales --yes --confirm=sales -o json --timeout 2s --image " + c.image)
			verbtest.Run(t, api, args...).Want(t, c.code, c.says...)
		})
	}
}

func TestPatch_UpdatesAnInstance(t *testing.T) {
	t.Parallel()

	instance := verbtest.ReportsInstance()
	instance.Spec.Image, instance.Status.Version = oldImage, oldBuild

	api := clitest.Start(t)
	api.Add(t, instance)
	api.React(func(_ string, stored *unstructured.Unstructured) {
		verbtest.EditStored(t, stored, func(i *v1alpha1.SQLServerInstance) {
			i.Status.Image = &v1alpha1.ImageStatus{Accepted: i.Spec.Image, Version: newBuild}
		})
	})

	verbtest.Run(t, api, "patch", "reports", "--image", newImage).Want(t, exit.NotConfirmed, "the server is down")
	verbtest.Run(t, api, "patch", "reports", "--image", newImage, "--yes", "--timeout=20s").
		Want(t, exit.OK, "reports patched: build "+newBuild)
	verbtest.Run(t, api, "patch", "reports", "--image", newImage).Want(t, exit.OK, "already has image")
}

func TestUpgrade_WithANamePointsToPatch(t *testing.T) {
	t.Parallel()

	verbtest.RunOnSales(t, "upgrade sales").Want(t, exit.Usage, "patch sales --image IMAGE")
}
