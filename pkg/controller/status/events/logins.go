package events

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// noticeRetention is how long a notice stays in the status. It is longer than an instance manager repeats one, so that a
	// removed notice is not added again.
	noticeRetention = 15 * time.Minute
	// maxLoginNotices is the maximum length of status.loginNotices.
	maxLoginNotices = 50
)

// LoginNotices merges the instance managers' notices into the known ones. A manager that does not respond removes none.
func LoginNotices(known []v1alpha1.LoginNotice, snap ag.Snapshot, now time.Time) []v1alpha1.LoginNotice {
	var out []v1alpha1.LoginNotice
	for _, n := range known {
		if now.Sub(n.At.Time).Abs() < noticeRetention {
			out = append(out, n)
		}
	}

	for i := range snap.Replicas {
		r := &snap.Replicas[i]
		if r.Manager.Objects == nil {
			continue
		}

		for _, n := range r.Manager.Objects.Notices {
			one := v1alpha1.LoginNotice{Reason: n.Reason, Replica: r.Name, Names: n.Names, At: metav1.NewTime(n.At)}
			if now.Sub(n.At).Abs() < noticeRetention && !hasNotice(out, one) {
				out = append(out, one)
			}
		}
	}

	return out[max(0, len(out)-maxLoginNotices):]
}

func hasNotice(l []v1alpha1.LoginNotice, n v1alpha1.LoginNotice) bool {
	return slices.ContainsFunc(l, func(o v1alpha1.LoginNotice) bool { return equality.Semantic.DeepEqual(o, n) })
}

// loginEvents returns one event for each notice that is new in the status.
func loginEvents(before, after []v1alpha1.LoginNotice) []Event {
	var out []Event
	for _, n := range after {
		if hasNotice(before, n) {
			continue
		}

		names := strings.Join(n.Names, ", ")
		switch n.Reason {
		case v1alpha1.EventLoginDropped:
			out = append(out, Event{
				Kind:   corev1.EventTypeNormal,
				Reason: n.Reason,
				Note:   "dropped on " + n.Replica + ", as on the primary: " + names,
			})
		case v1alpha1.EventLoginReplaced:
			out = append(out, Event{
				Kind:   corev1.EventTypeWarning,
				Reason: n.Reason,
				Note: "renamed and disabled on " + n.Replica +
					", because the login of that name on the primary has another SID: " + names +
					". Drop them if no application needs them",
			})
		}
	}

	return out
}
