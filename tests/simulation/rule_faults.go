//go:build linux

package simulation

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// injectRuleFault injects the faults that were made for the schedules of single safety rules. It reports whether it or
// injectBlockFault knows f; mu is held.
func (i *injector) injectRuleFault(f fault, n *node) bool {
	c := i.cluster
	w := i.cluster.world
	switch f.kind {
	case "unseen": // neither the control plane nor another manager reaches it; clients and servers do
		var others []*host
		for _, other := range c.nodes {
			others = append(others, other.host)
		}

		i.cutBothWays(f.length, n.host, others, kindManager)
		i.cutBothWays(f.length, n.host, i.controlPlaneHosts(), kindAPI, kindManager, kindSQL)
	case "deaf": // the controllers never reach it again; its own way to the API server is open
		for _, operator := range c.controllers {
			w.changeCuts(operator.host, n.host, 1, kindSQL, kindManager)
		}
	case "cut-api":
		i.cutBothWays(f.length, n.host, []*host{c.api.host}, kindAPI)
	case "unheard": // what the controllers send to the server is lost
		i.applyFor(f.length, func() {
			for _, operator := range c.controllers {
				w.changeCuts(operator.host, n.host, 1, kindSQL)
			}
		}, func() {
			for _, operator := range c.controllers {
				w.changeCuts(operator.host, n.host, -1, kindSQL)
			}
		})
	case "mute": // its answers to the controllers are lost
		i.applyFor(f.length, func() {
			for _, operator := range c.controllers {
				w.changeCuts(n.host, operator.host, 1, kindSQL)
			}
		}, func() {
			for _, operator := range c.controllers {
				w.changeCuts(n.host, operator.host, -1, kindSQL)
			}
		})
	case "estrange": // two managers do not reach each other
		if other := i.findNode(f.argument); other != nil && other != n {
			i.cutBothWays(f.length, n.host, []*host{other.host}, kindManager)
		}

	case "cast-off": // its sessions with the other endpoints end at once, and are not dialled again
		for _, l := range c.allLinks() {
			if l.hasEndOn(n) {
				l.resetBothEnds()
			}
		}

		i.cutBothWays(f.length, n.host, w.hosts, kindEndpoint)
	case "split": // replication is cut between these two replicas and all others
		other := i.findNode(f.argument)
		for _, outsider := range c.nodes {
			if outsider != n && outsider != other {
				i.cutBothWays(f.length, n.host, []*host{outsider.host}, kindEndpoint)
				i.cutBothWays(f.length, other.host, []*host{outsider.host}, kindEndpoint)
			}
		}

	case "flood": // one large transaction, whose commit the checker does not track
		rows := make([]string, 900)
		for v := range rows {
			rows[v] = fmt.Sprintf("(%d)", 90_000_000+v)
		}

		i.runSQLAsPerson(n, "INSERT INTO app.dbo.t (v) VALUES "+strings.Join(rows, ", "))
		// last_hardened_lsn shows the length of a record only when another one follows it.
		c.world.runAfter(
			100*time.Millisecond,
			func() { i.runSQLAsPerson(n, "CREATE TABLE app.dbo.after_flood (v int)") },
		)
	case "mode": // the custom resource asks for another availability mode
		group := c.api.group.DeepCopy()

		group.Spec.Replicas[n.index].AvailabilityMode = synchronous
		group.Spec.Replicas[n.index].FailoverMode = v1alpha1.FailoverAutomatic
		if f.argument == "async" {
			group.Spec.Replicas[n.index].AvailabilityMode = asynchronous
			group.Spec.Replicas[n.index].FailoverMode = v1alpha1.FailoverManual
		}

		group.ResourceVersion = c.api.nextVersion()
		c.api.group = group
	case "status-delete": // as a restore of the custom resource does
		group := c.api.group.DeepCopy()
		group.Status = v1alpha1.SQLServerAvailabilityGroupStatus{}
		group.Annotations = nil
		group.ResourceVersion = c.api.nextVersion()
		c.api.group = group
	case "force": // a person accepts the loss
		c.checker.chooseReplica(n)
		c.api.annotateGroup(v1alpha1.AnnotationRequest, i.planForce(n).String())
	case lateForce:
		i.forceLate(n, f.length)
	default:
		return i.injectBlockFault(f, n)
	}

	return true
}

// controlPlaneHosts returns the host of the API server, followed by those of the controllers.
func (i *injector) controlPlaneHosts() []*host {
	hosts := []*host{i.cluster.api.host}
	for _, k := range i.cluster.controllers {
		hosts = append(hosts, k.host)
	}

	return hosts
}

// currentOperation returns the operation that the Lease records, or nil; mu is held.
func (c *cluster) currentOperation() *ag.Operation {
	if c.api.lease == nil {
		return nil
	}

	record, _ := kubestore.Decode(c.api.lease, "")

	return record.Operation
}
