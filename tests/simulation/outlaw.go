//go:build linux

package simulation

import (
	"fmt"
	"maps"
	"regexp"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/state"
)

// FORCE by hand. What it loses is the person's loss, and so is what clients write to a forced
// replica before it is confirmed. From there on there is one writer again, and nothing more is lost.

// confirmAfter is how long after FORCE the person confirms it with a request, as the runbook says.
const confirmAfter = 45 * time.Second

// forceByHand is a person's FORCE_FAILOVER_ALLOW_DATA_LOSS on a replica; mu is held.
func (i *injector) forceByHand(n *node) {
	if n.server == nil || n.server.dead || n.server.role == "PRIMARY" || n.server.role == "" {
		return
	}
	k := &i.c.check
	n.forced = true
	sent := i.c.w.now()
	n.forcedAt = sent
	server, patience := n.server, 20*time.Second+i.plan.timings.CopyRecovery
	var forget func()
	forget = func() { // it was refused, unless it was sent again, or the server is frozen with it
		if server.frozen {
			i.c.w.after(patience, forget)
			return
		}
		n.forced = n.forced && n.forcedAt != sent && i.plan.people.drawn
	}
	i.c.w.after(patience, forget)
	k.byHand = true
	i.sql(n, "EXEC sp_set_session_context @key = N'external_cluster', @value = N'yes'; ALTER AVAILABILITY GROUP [ag1] FORCE_FAILOVER_ALLOW_DATA_LOSS")
	i.c.w.after(confirmAfter, func() {
		if p := i.c.primary(); !i.plan.people.drawn || n != p || n.outlaw { // else it lacks nothing any more
			k.accept(n)
		}
		i.moves++
		i.c.api.annotate(v1alpha1.AnnotationRequest, v1alpha1.Request{
			ID: fmt.Sprintf("force-%d", i.moves), Kind: v1alpha1.RequestFailover, Target: n.name, AllowDataLoss: true, By: "somebody",
		}.String())
	})
}

// obeyAfter is how long after the faults a person reads what the group is blocked for, and does what
// the block says; several times, as one order may lead to the next block.
const (
	obeyAfter = 60 * time.Second
	maxOrders = 3
)

// ordered is the command that a block names.
var ordered = regexp.MustCompile(`kubectl mssql failover \S+ --to (\S+) --allow-data-loss=unlimited`)

// typed begins the statements that a block tells a person to run.
const typed = "EXEC sp_set_session_context"

// obey gives the order that a block names, as the person who has sent FORCE or FAILOVER would. What it
// loses was stated; that it helps is what the end of the run shows. mu is held.
func (k *checker) obey() {
	if k.finished || k.obeyed >= maxOrders {
		return
	}
	k.c.w.after(obeyAfter, k.obey)
	if k.working() || k.resume() {
		return
	}
	for _, b := range k.blocks() {
		if i := strings.Index(b.Message, typed); i >= 0 && k.c.node(b.Replica) != nil {
			k.obeyed++
			k.c.faults.handed = true
			if strings.Contains(b.Message, "what only the missing one has acknowledged is lost") {
				k.giveUpTheGone()
			}
			if strings.Contains(b.Message, "which that has left behind") {
				k.accept(k.c.node(b.Replica)) // one side of a forced failover is chosen
			}
			k.c.faults.sql(k.c.node(b.Replica), b.Message[i:])
			return
		}
		m := ordered.FindStringSubmatch(b.Message)
		if m == nil || k.c.node(m[1]) == nil {
			continue
		}
		k.obeyed++
		if !k.c.faults.plan.people.drawn {
			k.forcing = nil
		}
		k.accept(k.c.node(m[1]))
		k.c.w.fact("PERSON", "orders what the block says: --to %s", m[1])
		k.c.w.say("PERSON", "%s", b.Message)
		k.c.api.annotate(v1alpha1.AnnotationRequest, v1alpha1.Request{
			ID: fmt.Sprintf("obey-%d", k.obeyed), Kind: v1alpha1.RequestFailover, Target: m[1], AllowDataLoss: true, By: "somebody",
		}.String())
		return
	}
}

// outlawed tells whether this server's role is a FORCE that nobody has confirmed; mu is held.
func (n *node) outlawed() bool { return n.outlaw && n.server != nil && n.server.role == "PRIMARY" }

// stragglesIn: a FAILOVER that a person has sent takes effect after its answer has timed out, or after another promotion, beside the
// holder of the Lease; or an old primary restarts with clusterType NONE, where SQL Server makes it PRIMARY again.
// Until a controller gives this replica the Lease its promotion is nobody's: then it is compared like any other,
// and no loss is accepted. mu is held.
func (k *checker) stragglesIn(n *node) bool {
	sent := n.failedOver
	n.failedOver = 0
	a, _ := state.Decode(k.c.api.lease, "")
	byItself := k.c.topology.none && a.Holder.Replica != ""
	if a.Holder.Replica == n.name || !byItself && (sent == 0 || k.c.w.now()-sent <= patienceByHand && k.promotedAt < sent) {
		return false
	}
	n.outlaw, n.late = true, true
	return true
}

// legalized hears of a new holder: a forced replica that gets the Lease is the primary from now on, with
// what it has, also where that very run has ended since a controller saw it PRIMARY; mu is held.
func (k *checker) legalized(a ag.Authority) {
	n := k.c.node(a.Holder.Replica)
	if n == nil || !n.outlawed() && (n.forcedRun == "" || n.forcedRun != a.Holder.Nonce) {
		return
	}
	n.forcedRun = ""
	if n.late {
		n.late = false
		k.enter(n.server, false)
		return
	}
	if n.outlawed() {
		k.forcing = map[string]bool{n.name: true}
	}
	k.enter(n.server, true)
}

// giveUpTheGone: a person has been told that what only replicas have acknowledged that cannot come back is
// lost, and accepts it; nothing else. mu is held.
func (k *checker) giveUpTheGone() {
	kept := map[int64]bool{}
	for _, n := range k.c.nodes {
		if !n.gone {
			maps.Copy(kept, holds(n.disk))
		}
	}
	for v := range k.acked {
		if !kept[v] {
			delete(k.acked, v)
			k.forcedAway(v)
			k.excused++
		}
	}
}
