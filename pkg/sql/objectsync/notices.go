package objectsync

import (
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// noticeRetention is how long a notice is repeated: the operator may be away for a while.
	noticeRetention = 10 * time.Minute
	// maxNotices and maxNamesPerNotice bound what a record holds of them.
	maxNotices        = 20
	maxNamesPerNotice = 20
)

// Some lists names for people: the first ones, and how many there are beside them.
func Some(names []string) string {
	const most = 5
	if len(names) > most+1 {
		return humanize.Some(names, most)
	}

	return strings.Join(names, ", ")
}

// Tell enters what has happened to some logins, and forgets what is old.
func (r Record) Tell(now time.Time, reason string, names []string) Record {
	r.Notices = r.Told(now)
	if len(names) == 0 {
		return r
	}

	names = humanize.First(names, maxNamesPerNotice)
	r.Notices = append(r.Notices, ag.LoginNotice{Reason: reason, Names: names, At: now.UTC().Truncate(time.Second)})
	r.Notices = r.Notices[max(0, len(r.Notices)-maxNotices):]

	return r
}

// Told are the notices that people have to hear of. One from the future is of a clock that was set back.
func (r Record) Told(now time.Time) []ag.LoginNotice {
	var l []ag.LoginNotice
	for _, n := range r.Notices {
		if now.Sub(n.At).Abs() < noticeRetention {
			l = append(l, n)
		}
	}

	return l
}
