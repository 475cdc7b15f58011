package repair

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxQuickResumes bounds the tries to resume a copy; resumePause, doubling, is their distance. After them a person is
// told, and RESUME is repeated every slowResumeInterval, because no view shows that a cause such as a full disk has gone.
const (
	maxQuickResumes    = 5
	resumePause        = 15 * time.Second
	slowResumeInterval = 10 * time.Minute
)

// isSuspendedOnlyOnPrimary: the primary has suspended this copy, as after FORCE, and the copy does not know.
func isSuspendedOnlyOnPrimary(r *Replica, db ag.Database) bool {
	return !db.Suspended &&
		r.Remote != nil &&
		r.Remote.Connected &&
		slices.ContainsFunc(r.Remote.Databases, func(there ag.Database) bool {
			return there.Name == db.Name && there.Suspended && there.SuspendReason == ag.SuspendedByPartner
		})
}

// resumeCopies lets the copies of a replica go on that are suspended, where RESUME discards
// nothing that anybody may need. A copy that a person has suspended stays so.
func (p *pass) resumeCopies(r *Replica, rec *ag.Recovery) {
	due := rec.Resumes == 0 || p.timeSince(rec.LastAttemptAt) >= resumePause<<(min(rec.Resumes, maxQuickResumes)-1)
	later := r.Needed == "" && p.timeSince(rec.LastAttemptAt) >= slowResumeInterval

	sent := false
	why := ""
	for _, db := range r.Local.Databases {
		if r.SuspendedForStop(db) || (rec.LastMsg == MsgOlderVersion && db.SuspendReason == ag.SuspendedBeforeRestart) {
			db.SuspendReason = ag.SuspendedByPartner // no person did it, and it is no error of the copy
		}

		held := isSuspendedOnlyOnPrimary(r, db)
		if held {
			db.SuspendReason = ag.SuspendedByPartner
		}

		if !db.Suspended && !held {
			continue
		}

		x := p.whyNotResume(r, db)
		if x == "" && rec.Resumes >= maxQuickResumes {
			if db.SuspendReason != ag.SuspendedByPartner &&
				due &&
				rec.Rung != ag.RungReseed &&
				p.whyNotReseed(r) == "" &&
				p.otherRejoiningReplica(r.Name) == "" {
				p.takeStep(r, rec, step{rung: ag.RungReseed, pause: settleTime})
				return
			}

			if later {
				p.addAction(ag.ResumeDatabase{Replica: r.Name, Database: db.Name, Held: held})
				rec.LastAttemptAt = p.Now
			}

			x = fmt.Sprintf("%d RESUME have not helped; the server's log tells why", rec.Resumes)
		}

		if x != "" && held {
			x += "; it does not call itself suspended, and RESUME does nothing there before SUSPEND"
		}

		if x != "" {
			why = fmt.Sprintf("database %s is suspended (%s): %s",
				db.Name, cmp.Or(db.SuspendReason, "no reason given"), x)

			continue
		}

		if due {
			p.addAction(ag.ResumeDatabase{Replica: r.Name, Database: db.Name, Held: held})
			sent = true
		}
	}

	if sent {
		rec.Resumes++
		rec.Rung = ag.RungResume
		rec.LastAttemptAt = p.Now
		p.addWait(resumePause, "data movement of %s to resume", r.Name)
	}

	if !sent && p.Memory.Certificates.Unfit(r.Replica) != "" {
		rec.Resumes = 0 // attempts before the certificate was missed do not delay the one after it has come
	}

	if why != "" {
		p.addBlock(ag.ReasonCopySuspended, r.Name, "%s", why)
	}
}

// whyNotResume is why this copy is not resumed, or nothing. RESUME discards what the primary
// does not have: after FORCE that may be what people miss, whatever reason the copy shows.
func (p *pass) whyNotResume(r *Replica, db ag.Database) string {
	for _, own := range p.Primary.Local.Databases {
		if own.Name == db.Name && own.NotOnline() {
			return fmt.Sprintf("it is %s on the primary, and is not resumed before it is ONLINE there", own.State)
		}

		if own.Name == db.Name && own.Suspended { // FORCE leaves so what was suspended there before
			return fmt.Sprintf("it is suspended on the primary too (%s), which sends nothing: resume it on %s first",
				cmp.Or(own.SuspendReason, "no reason given"), p.Primary.Name)
		}
	}

	switch {
	case r.MayHoldMore:
		return "resume it when nothing on it is needed any more, RESUME discards what the primary does not have. " +
			"If it does not follow then: " + p.Policy.Commands().Reinit(r.Name)
	case db.SuspendReason == ag.SuspendedByUser:
		return "a person has suspended it: resume it when that is no longer wanted"
	case db.SuspendReason != ag.SuspendedByPartner && p.Memory.Certificates.Unfit(r.Replica) != "":
		return p.Memory.Certificates.Unfit(r.Replica)
	case db.SuspendReason == ag.SuspendedBeforeRestart:
		return fmt.Sprintf("it was suspended before its server restarted, perhaps by a person, "+
			"and SQL Server no longer shows why. "+
			"If it need not stay suspended, run ALTER DATABASE … SET HADR RESUME on %s", r.Name)
	}

	return ""
}
