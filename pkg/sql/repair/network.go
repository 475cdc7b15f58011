package repair

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// networkTimeout is how long a replica may be cut off before a person is asked to look at the network.
	networkTimeout = 30 * time.Second
	// cutOffReseatPause is the time between two re-seats of a replica that is cut off and offline.
	cutOffReseatPause = time.Minute
)

// CutOff tells whether r's instance manager cannot connect to the primary's endpoint, and the servers have no
// connection either. Without such a report, as from a manager of 0.1.0, the answer is no: SQL Server's views
// show an offline replica like one that is cut off.
func CutOff(r, primary *ag.Replica) bool {
	return r.Manager.CutOffFrom == primary.Name && (r.Remote == nil || !r.Remote.Connected)
}

// awaitNetwork keeps a replica that is cut off at its place on the ladder. No step repairs a network, and the
// growing pauses between steps would delay the replica when the network is back. An offline replica is still
// re-seated now and then, because the primary may be able to connect in the other direction.
func (p *pass) awaitNetwork(r *Replica, rec *ag.Recovery) {
	if r.Local.Role == ag.RoleResolving && p.timeSince(rec.LastAttemptAt) >= cutOffReseatPause {
		p.takeStep(r, rec, step{rung: ag.RungReseat, pause: cutOffReseatPause})
	}

	p.addWait(time.Second, "%s to reach %s", r.Name, p.Primary.Name)

	if p.timeSince(rec.Since) >= networkTimeout {
		p.addBlock(ag.ReasonAttemptsUsedUp, r.Name,
			"%s: it cannot connect to port %s of %s. Check the network and DNS between "+
				"the two pods; recovery then continues automatically",
			symptomText(rec.Symptom), p.Policy.EndpointPort(), p.Primary.Name)
	}
}
