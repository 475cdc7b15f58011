//go:build !windows

package contract

import (
	"fmt"
	"time"

	"github.com/microsoft/go-mssqldb/msdsn"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// routing is about ApplicationIntent=ReadOnly. The address of a Service is on no server, so only a
// listener at 0.0.0.0 could serve.
func routing() []Claim {
	const source = "the test setup of MaterializeInc/tiberius, under CLUSTER_TYPE = NONE"

	return []Claim{
		{
			ID:      "routing-needs-listener",
			Says:    "Without a listener, a login with ApplicationIntent=ReadOnly stays on the primary",
			Source:  "Microsoft, Configure read-only routing",
			Servers: 2,
			Try: func(b *Bench) Answer {
				a := b.Make(Group{Replicas: 2, Databases: 1})
				a.route(0, 1)
				at := a.reader(0)

				return either(at == b.Servers[0].Name(), "it reached %s", at)
			},
		},
		{
			ID: "wildcard-listener",
			Says: "Does a listener at 0.0.0.0 route ApplicationIntent=ReadOnly under EXTERNAL, " +
				"also after a failover?",
			Source:   source,
			Servers:  2,
			Own:      true,
			Readings: routingReadings(),
			Try:      func(b *Bench) Answer { return wildcardListener(b, func() {}) },
		},
		{
			ID:          "wildcard-listener-moved",
			Says:        "Does it also route after a failover to a server that has a new address?",
			Source:      source,
			Servers:     2,
			Own:         true,
			Readings:    routingReadings(),
			Unsimulated: "its servers keep their address",
			Try: func(b *Bench) Answer {
				address := func() string {
					return b.Get(1, "SELECT local_net_address FROM sys.dm_exec_connections WHERE session_id = @@SPID")
				}

				before := address()
				answer := wildcardListener(b, func() { b.Move(1) })
				if answer.Reading == "yes" && address() == before {
					b.Must("move", fmt.Errorf("%w: the server has kept its address", ErrNotHere))
				}

				return answer
			},
		},
	}
}

func routingReadings() []Choice {
	return []Choice{
		{Reading: "yes", Setting: ""},
		{Reading: "only on the first primary", Setting: ""},
		{Reading: "no", Setting: ""},
	}
}

// wildcardListener looks where readers of the primary arrive, before and after a switchover to server 1.
// between runs before that.
func wildcardListener(b *Bench, between func()) Answer {
	a := b.Make(Group{Replicas: 2, Databases: 1})
	if r := b.Try(0,
		"ALTER AVAILABILITY GROUP "+a.Name+
			" ADD LISTENER N'readers' (WITH IP ((N'0.0.0.0', N'255.255.255.0')), PORT = 1433)"); !r.OK() {
		return reads("no", "ADD LISTENER: %v", r)
	}

	routes := func(from, to int) bool {
		a.route(from, to)
		return b.Soon(10*time.Second, func() bool { return a.reader(from) == b.Servers[to].Name() })
	}
	seat := func(i int) {
		b.Until("the other replica is a secondary", func() bool {
			if a.Role(i) == "RESOLVING" {
				a.Seat(i)
			}

			return a.Role(i) == "SECONDARY" && a.Seen(1-i, i, "connected_state") == "1"
		})
		a.InStep()
	}

	if !routes(0, 1) {
		return reads("no", "readers are not routed")
	}

	between()
	seat(1)

	if r := a.Offline(0); !r.OK() {
		b.Stop("OFFLINE: %v", r)
	}

	a.Becomes(0, "RESOLVING")

	if r := a.Failover(1, false); !r.OK() {
		b.Stop("FAILOVER: %v", r)
	}

	a.Becomes(1, "PRIMARY")
	seat(0)

	if !routes(1, 0) {
		return reads("only on the first primary", "")
	}

	return reads("yes", "")
}

// route tells the primary to send readers to a secondary, at the address that the claim's own clients use.
func (a *AG) route(primary, secondary int) {
	modify := func(i int, option string) string {
		return fmt.Sprintf("ALTER AVAILABILITY GROUP %s MODIFY REPLICA ON %s WITH (%s)",
			a.Name, tsql.Literal(a.b.Servers[i].Name()), option)
	}
	to := a.b.Servers[secondary]
	a.b.Do(primary,
		modify(secondary, "SECONDARY_ROLE (READ_ONLY_ROUTING_URL = "+tsql.Literal("TCP://"+to.Address())+")"),
		modify(primary, "PRIMARY_ROLE (READ_ONLY_ROUTING_LIST = ("+tsql.Literal(to.Name())+"))"))
}

// reader returns the server on which a login to server i with ApplicationIntent=ReadOnly arrives, or "".
func (a *AG) reader(i int) string {
	name, _ := a.b.Knock(i, "SELECT @@SERVERNAME", func(c *msdsn.Config) {
		c.Database = a.Databases[0]
		c.ReadOnlyIntent = true
	})

	return name
}
