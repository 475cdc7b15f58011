//go:build !windows

package contract

import "time"

// upgradeClaims returns the claims about upgrades, and about groups whose servers have different versions.
func upgradeClaims() []Claim {
	newMixedGroup := func(b *Bench) *AG {
		a := b.NewGroup(Group{Replicas: 2, Databases: 1})
		b.Upgrade(1)
		b.WaitUntil("the new server follows", func() bool {
			if a.Role(1) == "RESOLVING" {
				a.SetSecondary(1)
			}

			return a.Role(1) == "SECONDARY" && a.IsConnected(0, 1)
		})
		a.WaitForSync()

		return a
	}
	promoteNewer := func(a *AG) {
		a.b.MustAccept("OFFLINE", a.Offline(0))

		a.WaitForRole(0, "RESOLVING")

		a.b.MustAccept("FAILOVER to the newer server", a.Failover(1))

		a.WaitForInsert(1)
	}
	gets18401InUpgrade := func(b *Bench, user, password string) bool {
		b.Must("replace the server", b.Servers[0].Replace(b.ctx, toNextVersion))

		seen := false
		if !b.Eventually(3*stepTimeout, func() bool {
			r := b.TryAs(0, user, password, "SELECT 1")
			seen = seen || r.HasError(msgUpgradeScriptsRunning)

			return r.OK()
		}) {
			b.Abort("the new server takes no logins")
		}

		return seen
	}

	return []Claim{
		{
			ID:        "upgrade-scripts",
			Says:      "After a change to the next major version logins get 18401 until its scripts are through",
			Source:    messageCatalog,
			To:        16,
			Dedicated: true,
			Timeout:   upgradeTimeout,
			Env:       []string{"MSSQLSIM_SCRIPT_SECONDS=5"},
			Try: func(b *Bench) Answer {
				return holdsIf(gets18401InUpgrade(b, productLogin, productPassword), "18401, then accepted")
			},
		},
		{
			ID:        "upgrade-scripts-sa",
			Says:      "Does sa get 18401 too?",
			Source:    "https://github.com/bitwarden/server/issues/676",
			To:        16,
			Dedicated: true,
			Timeout:   upgradeTimeout,
			Env:       []string{"MSSQLSIM_SCRIPT_SECONDS=5"},
			Readings:  []Choice{{Reading: "yes", Setting: ""}, {Reading: "no", Setting: ""}},
			Try: func(b *Bench) Answer {
				if gets18401InUpgrade(b, "sa", saPassword) {
					return answerWith("yes", "")
				}

				return answerWith("no", "")
			},
		},
		{
			ID: "newer-copy",
			Says: "The copy on a secondary of the next major version is synchronized and cannot be read " +
				"before a failover",
			Source:    docsPage + "*Upgrade availability group replicas*",
			Servers:   2,
			To:        16,
			Dedicated: true,
			Timeout:   upgradeTimeout,
			Try: func(b *Bench) Answer {
				group := newMixedGroup(b)
				read := "SELECT COUNT(*) FROM " + group.Databases[0] + ".dbo.t"
				before := b.Try(1, read)
				promoteNewer(group)
				after := b.Try(1, read)

				return holdsIf(before.Refused() && after.OK(), "before: %v; after it: %v", before, after)
			},
		},
		{
			ID: "back-to-older",
			Says: "Once the newer server is primary, the older one gets no more log, " +
				"and FAILOVER there is refused with 41191",
			Source:    docsPage + "*Upgrade availability group replicas*",
			Servers:   2,
			To:        16,
			Dedicated: true,
			Timeout:   upgradeTimeout,
			Try: func(b *Bench) Answer {
				group := newMixedGroup(b)
				promoteNewer(group)
				group.SetSecondary(0)
				follows := b.Eventually(10*time.Second, func() bool { return group.IsSynchronized(1, 0) })
				r := group.Failover(0)

				return holdsIf(!follows && r.HasError(41191), "synchronized: %t; FAILOVER: %v", follows, r)
			},
		},
	}
}
