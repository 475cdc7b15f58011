package repair

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// resumeRounds bounds the tries to resume a copy; resumePause, doubling, is their distance. After them a person is
// told, and RESUME is repeated every resumeLater, because no view shows that a cause such as a full disk has gone.
const (
	resumeRounds = 5
	resumePause  = 15 * time.Second
	resumeLater  = 10 * time.Minute
)

// heldBack: the primary has suspended this copy, as after FORCE, and the copy does not know.
func heldBack(r *Replica, db ag.Database) bool {
	return !db.Suspended &&
		r.Remote != nil &&
		r.Remote.Connected &&
		slices.ContainsFunc(r.Remote.Databases, func(there ag.Database) bool {
			return there.Name == db.Name && there.Suspended && there.SuspendReason == ag.SuspendedByPartner
		})
}

// resume lets the copies of a replica go on that are suspended, where RESUME discards
// nothing that anybody may need. A copy that a person has suspended stays so.
func (p *pass) resume(r *Replica, rec *ag.Recovery) {
	due := rec.Resumes == 0 || p.since(rec.LastAttemptAt) >= resumePause<<(min(rec.Resumes, resumeRounds)-1)
	later := r.Needed == "" && p.since(rec.LastAttemptAt) >= resumeLater

	sent := false
	why := ""
	for _, db := range r.Local.Databases {
		if r.SuspendedForStop(db) || (rec.LastMsg == MsgOlderVersion && db.SuspendReason == ag.SuspendedBeforeRestart) {
			db.SuspendReason = ag.SuspendedByPartner // no person did it, and it is no error of the copy
		}

		held := heldBack(r, db)
		if held {
			db.SuspendReason = ag.SuspendedByPartner
		}

		if !db.Suspended && !held {
			continue
		}

		x := p.notResumed(r, db)
		if x == "" && rec.Resumes >= resumeRounds {
			if db.SuspendReason != ag.SuspendedByPartner &&
				due &&
				rec.Rung != ag.RungReseed &&
				p.notReseeded(r) == "" &&
				p.rejoining(r.Name) == "" {
				p.climb(r, rec, step{rung: ag.RungReseed, pause: settleTime})
				return
			}

			if later {
				p.do(ag.ResumeDatabase{Replica: r.Name, Database: db.Name, Held: held})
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
			p.do(ag.ResumeDatabase{Replica: r.Name, Database: db.Name, Held: held})
			sent = true
		}
	}

	if sent {
		rec.Resumes++
		rec.Rung = ag.RungResume
		rec.LastAttemptAt = p.Now
		p.wait(resumePause, "data movement of %s to resume", r.Name)
	}

	if !sent && p.Memory.Certificates.Unfit(r.Replica) != "" {
		rec.Resumes = 0 // attempts before the certificate was missed do not delay the one after it has come
	}

	if why != "" {
		p.block(ag.ReasonCopySuspended, r.Name, "%s", why)
	}
}

// notResumed is why this copy is not resumed, or nothing. RESUME discards what the primary
// does not have: after FORCE that may be what people miss, whatever reason the copy shows.
func (p *pass) notResumed(r *Replica, db ag.Database) string {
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
