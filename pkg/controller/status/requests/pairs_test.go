package requests_test

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/requests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

var update = flag.Bool("update", false, "rewrite the golden file")

// The golden file has a line for each pair of a running request (ID old) and the one that takes the annotation (ID
// new), and below it one for each circumstance that changes the result.
func TestEachPairOfARunningAndANewRequest(t *testing.T) {
	t.Parallel()

	running := []string{
		"none", "failover", "restart", "backup", "named-backup", "release-backup", "rotate-certificates",
	}
	var b strings.Builder
	for _, resource := range []string{"group", "instance"} {
		for _, old := range running {
			for _, next := range slices.Concat(running, []string{
				"rebootstrap", "cutover", "rotate-password", "unknown", "unreadable", "same",
			}) {
				usual := result(resource, old, next, "")
				fmt.Fprintf(&b, "%s, %s, then %s: %s\n", resource, old, next, usual)

				for _, circumstance := range []string{"role change", "stale findings", "old has ended"} {
					if got := result(resource, old, next, circumstance); got != usual {
						fmt.Fprintf(&b, "\t%s: %s\n", circumstance, got)
					}
				}
			}
		}
	}

	const file = "testdata/pairs.golden"
	if *update {
		if err := os.WriteFile(file, []byte(b.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	if want, err := os.ReadFile(file); err != nil || string(want) != b.String() {
		t.Errorf("the results differ from %s (%v): run make golden, and read the diff", file, err)
	}
}

func annotation(id, kind string) map[string]string {
	text, special := map[string]string{"none": "", "unreadable": "{"}[kind]
	if !special {
		text = v1alpha1.Request{ID: id, Kind: v1alpha1.RequestKind(kind)}.String()
	}

	return map[string]string{v1alpha1.AnnotationRequest: text}
}

// result describes what one write of the status does to the requests.
func result(resource, old, next, circumstance string) string {
	_, sc, report := statustest.HealthyGroup()
	if circumstance == "role change" {
		report.Authority.Operation = &ag.Operation{Kind: ag.OperationSwitchover}
	}

	if resource == "instance" {
		i := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Name: "solo"}}
		sc = scope.New(desired.For(i), i)
		report = nil
	}

	read := sc.Server.View

	last := &v1alpha1.LastRequestStatus{ID: "old", Kind: old, Result: v1alpha1.RequestRunning, Message: "begun"}
	if circumstance == "old has ended" {
		last.Result = v1alpha1.RequestDone
	}

	if old != "none" {
		*read.StatusFields().LastRequest = last
	}

	if old == "rotate-certificates" {
		*read.StatusFields().Certificates = &v1alpha1.CertificatesStatus{
			RequestedAt: new(metav1.NewTime(statustest.Now.Add(-time.Hour))),
		}
	}

	read.Meta().Annotations = annotation("old", old)
	written := read.Copy()
	if next != "same" {
		written.Meta().Annotations = annotation("new", next)
	}

	if circumstance != "stale findings" {
		read.Meta().Annotations = written.Meta().Annotations
	}

	before := written.Copy()
	requests.Facts{Scope: sc, Report: report, Backup: work(sc), Now: statustest.Now}.Fill(written)

	s := written.Status()
	text := "unchanged"
	if a := s.LastRequest; a != nil && *a != *last {
		text = fmt.Sprintf("%s %s %s %q", a.ID, a.Kind, strings.TrimSpace(a.Result+" "+a.Reason), a.Message)
		if a.CompletedAt != nil {
			text += ", completed"
		}
	}

	if since := s.Certificates.Since(); !since.IsZero() {
		text += ", rotating for " + statustest.Now.Sub(since).String()
	}

	for _, e := range requests.Events(before, written) {
		text += ", event " + e.Reason
	}

	return text
}

// work records the findings of a pass that has worked on the request, and returns the answer to a backup.
func work(sc *scope.Scope) *v1alpha1.LastRequestStatus {
	if g := sc.Server.Group; g != nil {
		sc.Restart = scope.GroupRestart(g)
		sc.PendingRestarts = []string{"shop-1"}
	} else {
		sc.Restart = scope.InstanceRestart(sc.Server.Instance)
	}

	switch q := server.Request(sc.Resource); {
	case q == nil:
	case q.Kind == v1alpha1.RequestRotatePassword:
		sc.Password.Answer = &v1alpha1.LastRequestStatus{
			ID:          q.ID,
			Kind:        string(q.Kind),
			Result:      v1alpha1.RequestDone,
			Message:     "rotated",
			CompletedAt: &metav1.Time{},
		}
	case q.Kind.OfBackups():
		return &v1alpha1.LastRequestStatus{
			ID:      q.ID,
			Kind:    string(q.Kind),
			Result:  v1alpha1.RequestRunning,
			Message: "working",
		}
	}

	return nil
}

func TestRunning_AReplacedRequestKeepsTheAnswerOfItsSuccessor(t *testing.T) {
	t.Parallel()

	for _, old := range []string{"restart", "cutover"} {
		_, sc, report := statustest.HealthyGroup()
		sc.Server.Meta().Annotations = annotation("old", old)
		written := sc.Server.Copy()
		written.Meta().Annotations = annotation("new", "failover")
		written.Group.Status.LastRequest = &v1alpha1.LastRequestStatus{
			ID:     "new",
			Kind:   "failover",
			Result: v1alpha1.RequestRunning,
		}
		requests.Facts{Scope: sc, Report: report, Backup: work(sc), Now: statustest.Now}.Fill(written)

		if got := written.Status().LastRequest; got.ID != "new" {
			t.Errorf("%+v", got)
		}
	}
}
