package restoretest

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// catchUpGracePeriod is how long after waking a test that a hibernation has delayed is not overdue.
const catchUpGracePeriod = 6 * time.Hour

// hibernation returns the source's latest hibernation, or nil.
func (s source) hibernation() *v1alpha1.HibernationStatus { return s.Status().Hibernation }

func (s source) isAskedToHibernate() bool {
	_, requested := v1alpha1.HibernationRequested(s.annotations)
	return requested
}

// isExcusedByHibernation reports whether the source sleeps, or has just woken and still makes up for a missed test.
func (p *pass) isExcusedByHibernation() bool {
	hibernation := p.source.hibernation()
	if hibernation.ExcusesDowntime() {
		return true
	}

	if hibernation == nil || hibernation.WokenAt == nil {
		return false
	}

	wokenAt := hibernation.WokenAt.Time
	hasMissedTest := p.schedule.nextSlot(p.RestoreTestStatus).Before(wokenAt)

	return hasMissedTest && p.now.Sub(wokenAt) < catchUpGracePeriod
}
