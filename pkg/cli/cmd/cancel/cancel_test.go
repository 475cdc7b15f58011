package cancel_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

func TestAnOrderIsTakenBackWhereItCanStillBeStopped(t *testing.T) {
	t.Parallel()
	restart := verbtest.WithRequest(v1alpha1.Request{ID: "r1", Kind: v1alpha1.RequestRestart, By: "ann"})
	move := verbtest.WithRequest(v1alpha1.Request{ID: "r1", Kind: v1alpha1.RequestFailover, Target: "sales-1"})
	answer := func(kind v1alpha1.RequestKind, result string) func(*v1alpha1.SQLServerAvailabilityGroup) {
		return func(g *v1alpha1.SQLServerAvailabilityGroup) {
			g.Status.LastRequest = &v1alpha1.LastRequestStatus{
				ID:      "r1",
				Kind:    string(kind),
				Result:  result,
				Message: "still to restart: sales-0",
			}
		}
	}

	cancelled := map[string]any{
		"id":      "r1",
		"kind":    "restart",
		"result":  v1alpha1.RequestCancelled,
		"message": "taken back",
	}
	begun := map[string]any{"id": "r1", "kind": "failover", "result": v1alpha1.RequestRunning}
	for name, c := range map[string]struct {
		group []verbtest.GroupEdit
		// reply of the operator, once the order is gone.
		reply map[string]any
		args  string
		code  exit.Code
		says  string
		gone  bool
	}{
		"a restart that was not begun": {
			group: []verbtest.GroupEdit{restart},
			reply: cancelled,
			args:  "cancel r1",
			code:  exit.OK,
			says:  "the operator has not started it",
			gone:  true,
		},
		"a restart under way": {
			group: []verbtest.GroupEdit{
				restart,
				answer(v1alpha1.RequestRestart, v1alpha1.RequestRunning),
			},
			reply: cancelled,
			args:  "cancel r1",
			code:  exit.OK,
			says:  "the remaining ones are not restarted",
			gone:  true,
		},
		"a move that was not begun": {
			group: []verbtest.GroupEdit{move},
			reply: nil,
			args:  "cancel r1 --wait=false",
			code:  exit.OK,
			says:  "r1 canceled",
			gone:  true,
		},
		"a move that begins in the moment": {
			group: []verbtest.GroupEdit{move},
			reply: begun,
			args:  "cancel r1",
			code:  exit.Conflict,
			says:  "has just started the failover",
			gone:  true,
		},
		"a move that finishes in the moment": {
			group: []verbtest.GroupEdit{move},
			reply: map[string]any{"id": "r1", "kind": "failover", "result": v1alpha1.RequestDone},
			args:  "cancel r1",
			code:  exit.Conflict,
			says:  "too late: r1 has finished",
			gone:  true,
		},
		"a move under way": {
			group: []verbtest.GroupEdit{
				move,
				answer(v1alpha1.RequestFailover, v1alpha1.RequestRunning),
			},
			reply: nil,
			args:  "cancel r1",
			code:  exit.Refused,
			says:  "cannot cancel r1: the failover has started",
			gone:  false,
		},
		"an order that is over": {
			group: []verbtest.GroupEdit{
				restart,
				answer(v1alpha1.RequestRestart, v1alpha1.RequestDone),
			},
			reply: nil,
			args:  "cancel r1",
			code:  exit.OK,
			says:  "r1 is already finished: Done",
			gone:  false,
		},
		"another id": {
			group: []verbtest.GroupEdit{restart},
			reply: nil,
			args:  "cancel r2",
			code:  exit.NotFound,
			says:  "no group or instance in namespace prod has a request r2",
			gone:  false,
		},
		"no order at all": {
			group: nil,
			reply: nil,
			args:  "cancel r1",
			code:  exit.NotFound,
			says:  "has a request r1",
			gone:  false,
		},
		"a trial": {
			group: []verbtest.GroupEdit{restart},
			reply: nil,
			args:  "cancel r1 --dry-run=client",
			code:  exit.OK,
			says:  "",
			gone:  false,
		},
		"no id": {
			group: nil,
			reply: nil,
			args:  "cancel",
			code:  exit.Usage,
			says:  "expected 1 argument (request ID), got 0",
			gone:  false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := clitest.Start(t)
			a.Add(t, verbtest.Sales(c.group...))
			a.React(func(_ string, u *unstructured.Unstructured) {
				if _, ordered := u.GetAnnotations()[v1alpha1.AnnotationRequest]; !ordered && c.reply != nil {
					// a map of JSON can be set
					_ = unstructured.SetNestedMap(u.Object, c.reply, "status", "lastRequest")
				}
			})
			had := verbtest.SalesAnnotations(a)[v1alpha1.AnnotationRequest] != ""

			got := verbtest.Run(t, a, strings.Fields(c.args)...)
			if got.Code != c.code || !strings.Contains(strings.Join(strings.Fields(got.Stderr), " "), c.says) {
				t.Errorf("want exit %d and %q\n%s", c.code, c.says, got)
			}

			if got.Code != exit.OK && strings.Contains(got.Stderr, "r1 canceled") {
				t.Errorf("it claims a cancellation that did not happen\n%s", got)
			}

			if gone := had && verbtest.SalesAnnotations(a)[v1alpha1.AnnotationRequest] == ""; gone != c.gone {
				t.Errorf("the order is gone: %v, want %v", gone, c.gone)
			}
		})
	}
}

func TestAnOrderOfAnInstanceIsTakenBack(t *testing.T) {
	t.Parallel()
	a := clitest.Start(t)
	i := verbtest.ReportsInstance()
	i.Annotations = map[string]string{
		v1alpha1.AnnotationRequest: v1alpha1.Request{ID: "r9", Kind: v1alpha1.RequestRestart}.String(),
	}
	a.Add(t, i)

	if got := verbtest.Run(t, a, "cancel", "r9", "--wait=false"); got.Code != exit.OK {
		t.Error(got)
	}

	if text := a.Get("sqlserverinstances", "prod", "reports").GetAnnotations()[v1alpha1.AnnotationRequest]; text != "" {
		t.Errorf("the order stands: %s", text)
	}
}

func TestRunning_CancelTakesRestoresAndImports(t *testing.T) {
	t.Parallel()
	type database = v1alpha1.SQLServerDatabase

	for name, c := range map[string]struct {
		reason string
		edit   func(*database)
		code   exit.Code
		// left is whether the object exists afterwards, and asks whether it still asks for the work.
		left, asks bool
	}{
		"an import":     {reason: v1alpha1.ReasonImporting},
		"a restore":     {reason: v1alpha1.ReasonRestoring},
		"a replacement": {reason: v1alpha1.ReasonReplacing, left: true},
		"an object from before": {
			reason: v1alpha1.ReasonRestoring,
			edit:   func(d *database) { d.Status.Found = true },
			code:   exit.OK,
			left:   true,
			asks:   false,
		},
		"an object that drops": {
			reason: v1alpha1.ReasonImporting,
			edit:   func(d *database) { d.Spec.DeletionPolicy = v1alpha1.DeletionDelete },
			code:   exit.OK,
			left:   true,
			asks:   false,
		},
		"a restore that is over": {
			reason: v1alpha1.ReasonRestoring,
			edit:   func(d *database) { d.Status.Restore.Phase = v1alpha1.RestoreDone },
			code:   exit.OK,
			left:   true,
			asks:   true,
		},
		"a swap that is only allowed": {
			reason: v1alpha1.ReasonReplacing,
			edit:   func(d *database) { d.Status.Replacement.Stage = "Swap" },
			left:   true,
		},
		"the old database is set aside": {
			reason: v1alpha1.ReasonReplacing,
			edit:   func(d *database) { d.Status.Replacement.KeptAs = "erp_before" },
			code:   exit.Refused,
			left:   true,
			asks:   true,
		},
		"after the swap": {
			reason: v1alpha1.ReasonReplacing,
			edit:   func(d *database) { d.Status.Replacement.Stage = "Open" },
			code:   exit.Refused,
			left:   true,
			asks:   true,
		},
	} {
		a := clitest.Start(t)

		d := verbtest.BusyDatabase("sales", c.reason)
		if c.edit != nil {
			c.edit(d)
		}

		a.Add(t, verbtest.Sales())
		a.Add(t, d)
		verbtest.Run(t, a, "cancel", "w1", "--yes", "--wait=false").Want(t, c.code, "w1")

		u := a.Get("sqlserverdatabases", "prod", "erp")
		asks := false
		if u != nil {
			spec := u.Object["spec"].(map[string]any)
			annotations := u.GetAnnotations()
			delete(annotations, v1alpha1.AnnotationChangeNote) // It asks for nothing.
			asks = spec["restoreFrom"] != nil || spec["importFrom"] != nil || len(annotations) > 0
		}

		if (u != nil) != c.left || asks != c.asks {
			t.Errorf("%s: %v", name, u)
		}
	}
}

func TestCancelSaysSoIfTheSwapWasFaster(t *testing.T) {
	t.Parallel()

	a := clitest.Start(t)
	a.Add(t, verbtest.Sales(), verbtest.BusyDatabase("sales", v1alpha1.ReasonReplacing))
	a.React(func(_ string, u *unstructured.Unstructured) {
		_ = unstructured.SetNestedField(u.Object, "Open", "status", "replacement", "stage") // a string can be set
	})
	verbtest.Run(t, a, "cancel", "w1", "--yes", "--timeout=5s").Want(t, exit.Conflict, "too late")
}
