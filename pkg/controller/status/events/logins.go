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
	// noticeRetention is how long a notice stays in the status. It is longer than an instance manager repeats one, so
	// that a removed notice is not added again.
	noticeRetention = 15 * time.Minute
	// maxLoginNotices is the maximum length of status.loginNotices.
	maxLoginNotices = 50
)

// LoginNotices returns status.loginNotices, which tell of logins that an instance manager has dropped or replaced. It
// adds the newly reported notices to the stored ones. A notice is removed only when it is older than noticeRetention,
// or when there are too many.
func LoginNotices(storedNotices []v1alpha1.LoginNotice, snapshot ag.Snapshot, now time.Time) []v1alpha1.LoginNotice {
	var notices []v1alpha1.LoginNotice
	for _, notice := range storedNotices {
		if now.Sub(notice.At.Time).Abs() < noticeRetention {
			notices = append(notices, notice)
		}
	}

	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		if replica.Manager.Objects == nil {
			continue
		}

		for _, notice := range replica.Manager.Objects.Notices {
			entry := v1alpha1.LoginNotice{
				Reason:  notice.Reason,
				Replica: replica.Name,
				Names:   notice.Names,
				At:      metav1.NewTime(notice.At),
			}
			if now.Sub(notice.At).Abs() < noticeRetention && !hasNotice(notices, entry) {
				notices = append(notices, entry)
			}
		}
	}

	return notices[max(0, len(notices)-maxLoginNotices):]
}

func hasNotice(notices []v1alpha1.LoginNotice, notice v1alpha1.LoginNotice) bool {
	return slices.ContainsFunc(notices, func(other v1alpha1.LoginNotice) bool {
		return equality.Semantic.DeepEqual(other, notice)
	})
}

// loginEvents returns one event for each notice that is new in the status.
func loginEvents(before, after []v1alpha1.LoginNotice) []Event {
	var events []Event
	for _, notice := range after {
		if hasNotice(before, notice) {
			continue
		}

		names := strings.Join(notice.Names, ", ")
		switch notice.Reason {
		case v1alpha1.EventLoginDropped:
			events = append(events, Event{
				Kind:   corev1.EventTypeNormal,
				Reason: notice.Reason,
				Note:   "dropped on " + notice.Replica + ", as on the primary: " + names,
			})
		case v1alpha1.EventLoginReplaced:
			events = append(events, Event{
				Kind:   corev1.EventTypeWarning,
				Reason: notice.Reason,
				Note: "renamed and disabled on " + notice.Replica +
					", because the login of that name on the primary has another SID: " + names +
					". Drop them if no application needs them",
			})
		}
	}

	return events
}
