package objectsync

import (
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// noticeRetention is how long a notice is repeated, because the operator may be down for a while.
	noticeRetention = 10 * time.Minute
	// maxNotices and maxNamesPerNotice limit the size of a record.
	maxNotices        = 20
	maxNamesPerNotice = 20
)

// JoinNames joins names for a message. Of a long list it shows the first ones, and the number of the rest. A single
// further name is shown rather than counted.
func JoinNames(names []string) string {
	const maxShown = 5
	if len(names) > maxShown+1 {
		return humanize.Some(names, maxShown)
	}

	return strings.Join(names, ", ")
}

// WithNotice returns the record with a new notice, a message for people about what has happened to some logins. If
// loginNames is empty, no notice is added. In both cases the expired notices are removed.
func (r Record) WithNotice(now time.Time, reason string, loginNames []string) Record {
	r.Notices = r.CurrentNotices(now)
	if len(loginNames) == 0 {
		return r
	}

	loginNames = humanize.First(loginNames, maxNamesPerNotice)
	r.Notices = append(r.Notices, ag.LoginNotice{
		Reason: reason,
		Names:  loginNames,
		At:     now.UTC().Truncate(time.Second),
	})
	r.Notices = r.Notices[max(0, len(r.Notices)-maxNotices):]

	return r
}

// WithLostChanges returns the record with notices that name lost changes. Each of them must be repeated by a person, so
// a long list is spread over several notices.
func (r Record) WithLostChanges(now time.Time, names []string) Record {
	for part := range slices.Chunk(names, maxNamesPerNotice) {
		r = r.WithNotice(now, ag.NoticeChangeLost, part)
	}

	return r
}

// CurrentNotices returns the notices that have not expired. A notice can be from the future if the clock was set back,
// and the same limit applies in that direction.
func (r Record) CurrentNotices(now time.Time) []ag.LoginNotice {
	var current []ag.LoginNotice
	for _, notice := range r.Notices {
		if now.Sub(notice.At).Abs() < noticeRetention {
			current = append(current, notice)
		}
	}

	return current
}
