//go:build !windows

package contract

import (
	"fmt"
	"time"

	"github.com/microsoft/go-mssqldb/msdsn"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// routingClaims returns the claims about ApplicationIntent=ReadOnly. No server has the address of a Service, so only a
// listener at 0.0.0.0 could route.
func routingClaims() []Claim {
	return []Claim{
		{
			ID:      "routing-needs-listener",
			Says:    "Without a listener, a login with ApplicationIntent=ReadOnly stays on the primary",
			Source:  "Microsoft, Configure read-only routing",
			Servers: 2,
			Try: func(b *Bench) Answer {
				group := b.NewGroup(Group{Replicas: 2, Databases: 1})
				group.routeReaders(0, 1)
				at := group.serverOfReadOnlyLogin(0)

				return holdsIf(at == b.Servers[0].Name(), "it reached %s", at)
			},
		},
		{
			ID: "wildcard-listener",
			Says: "Does a listener at 0.0.0.0 route ApplicationIntent=ReadOnly under EXTERNAL, " +
				"also after a failover?",
			Source:    "FG 8",
			Servers:   2,
			Dedicated: true,
			Readings:  routingReadings(),
			Try:       func(b *Bench) Answer { return tryWildcardListener(b, func() {}) },
		},
		{
			ID:          "wildcard-listener-moved",
			Says:        "Does it also route after a failover to a server that has a new address?",
			Source:      "FG 8",
			Servers:     2,
			Dedicated:   true,
			Readings:    routingReadings(),
			Unsimulated: "its servers keep their address",
			Try: func(b *Bench) Answer {
				address := func() string {
					return b.Get(1, "SELECT local_net_address FROM sys.dm_exec_connections WHERE session_id = @@SPID")
				}

				before := address()
				answer := tryWildcardListener(b, func() { b.Move(1) })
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

// tryWildcardListener answers whether a listener at 0.0.0.0 routes read-only logins to the secondary, both before and
// after a switchover to server 1.
func tryWildcardListener(b *Bench, beforeSwitchover func()) Answer {
	group := b.NewGroup(Group{Replicas: 2, Databases: 1})
	if r := b.Try(0,
		"ALTER AVAILABILITY GROUP "+group.Name+
			" ADD LISTENER N'readers' (WITH IP ((N'0.0.0.0', N'255.255.255.0')), PORT = 1433)"); !r.OK() {
		return answerWith("no", "ADD LISTENER: %v", r)
	}

	routesReaders := func(from, to int) bool {
		group.routeReaders(from, to)

		return b.Eventually(10*time.Second, func() bool {
			return group.serverOfReadOnlyLogin(from) == b.Servers[to].Name()
		})
	}
	waitForSecondary := func(i int) {
		b.WaitUntil("the other replica is a secondary", func() bool {
			if group.Role(i) == "RESOLVING" {
				group.SetSecondary(i)
			}

			return group.Role(i) == "SECONDARY" && group.IsConnected(1-i, i)
		})
		group.WaitForSync()
	}

	if !routesReaders(0, 1) {
		return answerWith("no", "readers are not routed")
	}

	beforeSwitchover()
	waitForSecondary(1)

	b.MustAccept("OFFLINE", group.Offline(0))

	group.WaitForRole(0, "RESOLVING")

	b.MustAccept("FAILOVER", group.Failover(1))

	group.WaitForRole(1, "PRIMARY")
	waitForSecondary(0)

	if !routesReaders(1, 0) {
		return answerWith("only on the first primary", "")
	}

	return answerWith("yes", "")
}

// routeReaders tells the primary to send readers to a secondary, at the address that the claim's own clients use.
func (a *AG) routeReaders(primary, secondary int) {
	modify := func(i int, option string) string {
		return fmt.Sprintf("ALTER AVAILABILITY GROUP %s MODIFY REPLICA ON %s WITH (%s)",
			a.Name, tsql.Literal(a.b.Servers[i].Name()), option)
	}
	to := a.b.Servers[secondary]
	a.b.Do(primary,
		modify(secondary, "SECONDARY_ROLE (READ_ONLY_ROUTING_URL = "+tsql.Literal("TCP://"+to.Address())+")"),
		modify(primary, "PRIMARY_ROLE (READ_ONLY_ROUTING_LIST = ("+tsql.Literal(to.Name())+"))"))
}

// serverOfReadOnlyLogin returns the server on which a login to server i with ApplicationIntent=ReadOnly arrives, or "".
func (a *AG) serverOfReadOnlyLogin(i int) string {
	name, _ := a.b.GetWithConfig(i, "SELECT @@SERVERNAME", func(c *msdsn.Config) {
		c.Database = a.Databases[0]
		c.ReadOnlyIntent = true
	})

	return name
}
