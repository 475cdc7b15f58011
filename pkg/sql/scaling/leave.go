package scaling

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// Step is one step of a removal.
type Step int

// The steps of a removal, in their order.
const (
	// Wait means that nothing can be done now.
	Wait Step = iota
	// SwitchOver moves the primary to a replica that stays.
	SwitchOver
	// Unlabel takes the replica out of the Services.
	Unlabel
	// LowerRequired lowers the number of required secondaries in a group without a Lease, where no
	// instance manager does.
	LowerRequired
	// MakeAsynchronous lets commits proceed without the replica.
	MakeAsynchronous
	// LeaveRule takes it out of the recorded set (R17).
	LeaveRule
	// Remove takes it out of the primary's configuration.
	Remove
	// DropGroup drops the configuration on its own server.
	DropGroup
	// Release ends the trust in its certificate and forgets it, after which its pod is deleted.
	Release
)

// Removal is the next step for a replica that leaves. It is zero if none leaves.
type Removal struct {
	Replica string
	Step    Step
	// Text says what is done, or what is waited for.
	Text string
	// Blocked is true if the wait does not end by itself, or ends only when a fault does.
	Blocked bool
	// Required is the number of required secondaries that LowerRequired sets.
	Required int32
}

// Next returns the next step of the removal of replicas.
func (g Group) Next() Removal {
	r := g.nextReplicaToRemove()
	if r == nil {
		return Removal{}
	}

	x := g.nextStepFor(r)
	x.Replica = r.Name

	return x
}

// nextReplicaToRemove returns the replica whose turn it is. The primary is first, while the group has the most targets. One that is
// down is next, because the others are needed for the quorum. Then comes the witness, whose removal needs two
// synchronous replicas. Otherwise it is the highest.
func (g Group) nextReplicaToRemove() *ag.Replica {
	var highest, down, witness *ag.Replica
	for i := range g.Snapshot.Replicas {
		r := &g.Snapshot.Replicas[i]
		switch {
		case !g.Policy.Leaves(r.Name):
			continue
		case r.Name == g.Authority.Holder.Replica:
			return r
		case g.Primary != nil && !isUp(r) && (!g.Primary.Omits(r.Name) || g.Authority.Rule.Has(r.Name)):
			down = r
		case g.Primary != nil && r.Mode == ag.ModeConfigurationOnly && !g.Primary.Omits(r.Name):
			witness = r
		}

		highest = r
	}

	return cmp.Or(down, witness, highest)
}

func (g Group) nextStepFor(r *ag.Replica) Removal {
	switch {
	case g.Policy.Paused:
		return blockedRemoval("the group is paused. To continue: %s", g.Policy.Commands().Resume())
	case g.Authority.Operation != nil:
		return Removal{Text: "waiting for " + g.Authority.Operation.Target + " to become the primary"}
	case g.Primary == nil:
		return Removal{Text: "waiting for the group to have a primary"}
	}

	if x := g.whyReplicaMustStay(r); x.Text != "" {
		return x
	}

	c := g.Primary.Lists(r.Name)
	if c != nil || g.Primary.Local.CommitPendingFor > 0 { // the pending change can be its removal
		if x := g.whyNotChangeConfiguration(); x.Text != "" {
			return x
		}
	}

	switch {
	case r == g.Primary:
		return Removal{Step: SwitchOver, Text: "switching over to a replica that stays"}
	case r.Pod.Exists && r.Pod.RoleLabel != ag.RoleUnknown:
		return Removal{Step: Unlabel, Text: "taking it out of the Services"}
	case c != nil && c.Mode == ag.ModeSynchronous:
		return g.stepForSynchronousReplica(r)
	case g.Authority.Rule.Has(r.Name):
		return Removal{Step: LeaveRule, Text: "recording that commits do not wait for it"}
	case c != nil && c.Mode == ag.ModeConfigurationOnly && g.countSynchronousReplicas() < 2:
		return blockedRemoval("%s. To continue, %s", LoneWitness, AddVoter)
	case c != nil:
		return Removal{Step: Remove, Text: "taking it out of the group"}
	case HasGroup(r):
		return Removal{Step: DropGroup, Text: "dropping the group on its server"}
	}

	return Removal{Step: Release, Text: "revoking its certificate"}
}

// stepForSynchronousReplica returns the step for a synchronous replica. SQL Server refuses to have fewer synchronous secondaries
// than commits need, so that number falls first.
func (g Group) stepForSynchronousReplica(r *ag.Replica) Removal {
	remaining := g.countSynchronousReplicas() - 2 // without the primary and this replica
	witness := slices.ContainsFunc(g.Primary.Local.Configured, func(c ag.ConfiguredReplica) bool {
		return c.Mode == ag.ModeConfigurationOnly
	})
	if witness && remaining == 0 && !isUp(r) {
		// The removal of a witness from the primary alone can wait forever for the witness's own vote.
		return blockedRemoval("it is down, and the witness must be removed first, which needs its vote. "+
			"Bring it back, or rebuild it: %s",
			g.Policy.Commands().Reinit(r.Name))
	}

	if g.Primary.Local.RequiredToCommit > remaining {
		if !g.Policy.External {
			return Removal{
				Step:     LowerRequired,
				Required: remaining,
				Text:     "lowering the number of required secondaries",
			}
		}

		if why, command := ag.OlderManager(g.Primary, ag.LevelTasks, g.Policy.Commands()); why != "" {
			return blockedRemoval("%s, which cannot lower the number of required secondaries. To update it: %s", why, command)
		}
	}

	return Removal{Step: MakeAsynchronous, Text: "making it asynchronous"}
}

// countSynchronousReplicas counts the synchronous replicas in the primary's configuration, the primary among them.
func (g Group) countSynchronousReplicas() (n int32) {
	for _, c := range g.Primary.Local.Configured {
		if c.Mode == ag.ModeSynchronous {
			n++
		}
	}

	return n
}

func blockedRemoval(format string, args ...any) Removal {
	return Removal{Blocked: true, Text: fmt.Sprintf(format, args...)}
}

// whyReplicaMustStay returns why this replica must stay for now: it may still write, or it has data that no other replica has.
func (g Group) whyReplicaMustStay(r *ag.Replica) Removal {
	a := g.Authority
	switch {
	case r == g.Primary:
	case slices.ContainsFunc(a.Unfenced, func(x ag.Grant) bool { return x.Run.Replica == r.Name }):
		return Removal{Text: "waiting for proof that it no longer accepts writes as a former primary"}
	case a.Notes != nil && slices.Contains(a.Notes.MayHoldMore, r.Name), slices.Contains(a.MaybePrimary, r.Name),
		slices.ContainsFunc(a.Manual, func(x ag.ManualPromotion) bool { return x.Replica == r.Name }):
		return blockedRemoval("it may have commits that the primary lacks. Save what you need from it, then run: %s",
			g.Policy.Commands().Reinit(r.Name))
	case !a.Noted():
		return Removal{Text: "waiting for the operator to check which replicas may have commits that the primary lacks"}
	}

	if database := g.findDatabaseOutsideGroup(r); database != "" {
		return blockedRemoval("it has database %s, which is not in the group. Add that database to the group, drop it, "+
			"or list it in spec.ignoredDatabases "+
			"to leave it on the volume: %s", database, g.Policy.Commands().Status())
	}

	if g.losesFilesWithoutConsent(r) {
		return g.awaitConsentForFiles(r)
	}

	if database := g.findUnsurveyedDatabase(r); database != "" {
		return Removal{Text: "waiting for its instance manager to check where database " + database + " has its files"}
	}

	if why, stuck := g.Memory.Certificates.LastCopy(r.Name, g.Snapshot.KeepsKeys(g.Policy)); why != "" {
		return Removal{
			Blocked: stuck,
			Text: why + ". If you do not need that certificate, drop it there. If the replica is down, run: " +
				g.Policy.Commands().Reinit(r.Name),
		}
	}

	if s := r.Manager.Archive; r != g.Primary && !r.Fenced && s != nil && s.SpoolFiles > 0 {
		return Removal{
			Blocked: !s.NextTry.IsZero(),
			Text: "waiting for it to upload the backups on its volume. " +
				"To remove it without them, which leaves a gap in the backups: " + g.Policy.Commands().Fence(r.Name),
		}
	}

	return Removal{}
}

// findDatabaseOutsideGroup returns a database that only this replica has and that is not ignored, or "".
func (g Group) findDatabaseOutsideGroup(r *ag.Replica) string {
	for _, d := range r.Local.UserDatabases {
		if g.isOnlyCopy(d) && !objectsync.Ignored(g.Policy.IgnoredDatabases, d.Name) {
			return d.Name
		}
	}

	return ""
}

// isOnlyCopy reports whether the group lacks a replica's database. A copy that is RESTORING has no data of its own.
func (g Group) isOnlyCopy(d ag.UserDatabase) bool {
	ofGroup := slices.ContainsFunc(g.Primary.Local.Databases, func(own ag.Database) bool { return own.Name == d.Name })

	return !d.Grouped && d.State != ag.DatabaseRestoring && !ofGroup
}

// whyNotChangeConfiguration returns why the configuration must not change now. Every synchronous replica that stays must be
// synchronized, and a change needs its quorum: without one it would block commits.
func (g Group) whyNotChangeConfiguration() Removal {
	p := g.Primary
	if p.Pod.Terminating || p.Fenced || p.Local.CommitPendingFor > 0 || len(g.Authority.Unfenced) > 0 {
		return Removal{Text: "waiting for a change on primary " + p.Name + " to complete"}
	}

	return cmp.Or(g.waitForStayingReplicas(), g.whyNoQuorum())
}

// StandsIn reports whether a replica that leaves, and is asynchronous already, is to be synchronous again: its removal
// waits for a replica that stays, and commits and failovers need another one meanwhile.
func (g Group) StandsIn(r *ag.Replica) bool {
	c := g.Primary.Lists(r.Name)

	return g.Policy.Leaves(r.Name) &&
		r.Mode == ag.ModeSynchronous &&
		c != nil &&
		c.Mode == ag.ModeAsynchronous &&
		isUp(r) &&
		!r.Fenced &&
		g.isFollowingPrimary(r) &&
		g.Primary.Local.CommitPendingFor == 0 &&
		g.waitForStayingReplicas().Text != "" &&
		g.whyNoQuorum().Text == "" &&
		!g.lacksSecondVoter()
}

// lacksSecondVoter reports whether no other voter responds while commits need one. Then even a pair cannot
// change its configuration (FG 11 no. 34). A replica that is about to stop still votes: the primary's
// instance manager holds it up for that.
func (g Group) lacksSecondVoter() bool {
	return g.Policy.External &&
		g.Primary.Local.RequiredToCommit > 0 &&
		!slices.ContainsFunc(g.Snapshot.Replicas, func(r ag.Replica) bool {
			c := g.Primary.Lists(r.Name)

			return r.Name != g.Primary.Name &&
				c != nil &&
				c.Mode != ag.ModeAsynchronous &&
				isConnected(&r) &&
				r.Local.Answered()
		})
}

// waitForStayingReplicas returns the wait for the first synchronous replica that stays and is not synchronized.
func (g Group) waitForStayingReplicas() (x Removal) {
	for i := range g.Snapshot.Replicas {
		if r := &g.Snapshot.Replicas[i]; r != g.Primary && !g.Policy.Leaves(r.Name) && r.Mode == ag.ModeSynchronous {
			x = cmp.Or(x, g.whyNotSynchronized(r, g.Primary.Lists(r.Name)))
		}
	}

	return x
}

func (g Group) whyNoQuorum() Removal {
	p := g.Primary

	voters := 0
	votes := 0
	for i := range g.Snapshot.Replicas {
		r := &g.Snapshot.Replicas[i]
		if c := p.Lists(r.Name); c != nil && c.Mode != ag.ModeAsynchronous {
			voters++

			if r == p || isUp(r) {
				votes++
			}
		}
	}

	if g.Policy.External && voters > 2 && votes <= voters/2 {
		return blockedRemoval("a change of the group needs %d of %d replicas, and %d are up. Bring replicas back: %s",
			voters/2+1, voters, votes, g.Policy.Commands().Status())
	}

	return Removal{}
}

// whyNotSynchronized returns why a synchronous replica that stays cannot be relied on yet. c is its entry in the
// primary's configuration.
func (g Group) whyNotSynchronized(r *ag.Replica, c *ag.ConfiguredReplica) Removal {
	switch {
	case r.Fenced:
		return blockedRemoval("%s stays in the group and is fenced. To continue: %s",
			r.Name, g.Policy.Commands().Unfence(r.Name))
	case !isUp(r):
		return blockedRemoval("waiting for %s, which stays in the group, to respond and to connect to the primary", r.Name)
	case c == nil || c.Mode != ag.ModeSynchronous || !g.areAllCopiesIn(r, ag.SyncSynchronized):
		return Removal{Text: "waiting for " + r.Name + " to catch up"}
	}

	return Removal{}
}

// LoneWitness is why the witness of a group with one synchronous replica is not removed, and AddVoter is the way out.
const (
	LoneWitness = "the removal of a witness needs two synchronous replicas, or it can block commits"
	AddVoter    = "keep the witness in spec.replicas and add a SynchronousCommit replica, then scale down again"
)
