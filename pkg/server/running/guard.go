package running

import (
	"slices"
	"time"
)

// Kind is a kind of running work, of change, or of both. Each has a row in the table.
type Kind string

const (
	// Failover is the answer to a failure, and Switchover any other request to move the primary. RoleChange is either
	// of them once the Lease records it.
	Failover   Kind = "Failover"
	Switchover Kind = "Switchover"
	RoleChange Kind = "RoleChange"
	// Rollout replaces pods for a changed spec, and Restart because a person has asked. PodReplacement is
	// one step of either.
	Rollout        Kind = "Rollout"
	Restart        Kind = "Restart"
	PodReplacement Kind = "PodReplacement"

	Scaling      Kind = "Scaling"
	Fence        Kind = "Fence"
	Pause        Kind = "Pause"
	Rotation     Kind = "Rotation"
	Seeding      Kind = "Seeding"
	Upgrade      Kind = "Upgrade"
	Recovery     Kind = "Recovery"
	Backup       Kind = "Backup"
	Restore      Kind = "Restore"
	Import       Kind = "Import"
	InitScript   Kind = "InitScript"
	Cutover      Kind = "Cutover"
	OtherRequest Kind = "OtherRequest"
)

// Change is what is about to be done. The zero value is a change that disturbs nothing.
type Change struct {
	Kind Kind
	// Replicas lists those that it stops or demotes. Nil means all.
	Replicas []string
	// Request is true if it writes the server's request annotation. A change that Overrides replaces a pending request,
	// and a pause that does so does not wait.
	Request, Overrides bool
}

// Outcome is what happens to a change that meets running work.
type Outcome int

const (
	GoesOn Outcome = iota
	Waits
	Refused
	Interrupts
)

// Verdict is an outcome with its reason.
type Verdict struct {
	Outcome Outcome
	// Reason is why the change is refused, or what it does to the work if it does not wait.
	Reason string
	// Limit is the longest wait. After it, the change interrupts the work.
	Limit time.Duration
}

// PauseLimit is how long after the deletion of a pod a pause still waits for its replica.
const PauseLimit = 10 * time.Minute

// rolloutLimit is how long a rollout keeps one pod. All kinds of work share it, because they share the
// start of the wait.
const rolloutLimit = 6 * time.Hour

type kindRules struct {
	// stopsServers: as a change, it stops servers or moves the primary.
	stopsServers bool
	// loss says what such a change does to this work. A rollout waits to avoid that.
	loss string
	// refuses lists the changes that cannot begin during this work.
	refuses []Kind
}

var rulesByKind = map[Kind]kindRules{
	Failover:       {stopsServers: true},
	Switchover:     {stopsServers: true},
	RoleChange:     {refuses: []Kind{Failover, Switchover, Restart, Fence, Pause}},
	Rollout:        {stopsServers: true},
	Restart:        {stopsServers: true},
	PodReplacement: {},
	Scaling:        {stopsServers: true},
	Fence:          {stopsServers: true},
	Pause:          {},
	Rotation:       {},
	OtherRequest:   {},
	Seeding:        {loss: "a database that is being copied starts over"},
	Backup:         {loss: "the backup must be taken again"},
	Restore:        {loss: "it repeats the backup that it had reached, or starts over on a new primary"},
	Import:         {loss: "on a new primary it starts over, and its files are sent again"},
	InitScript:     {loss: "the database stays unfinished until a person runs the scripts again"},
	Upgrade:        {loss: "the server stops in the middle of its upgrade"},
	Recovery:       {loss: "the recovery starts over"},
	Cutover:        {loss: "the source stays closed for longer"},
}

// Guard says what happens to a change that meets running work.
func Guard(w Work, c Change) Verdict {
	work := rulesByKind[w.Kind]
	bothRequests := w.Request && c.Request
	switch {
	case bothRequests &&
		(c.Overrides || (c.Kind == Failover && w.Kind != Switchover) || (c.Kind == Switchover && w.Kind == Backup)):
		return Verdict{Outcome: Interrupts, Reason: "the request is canceled"}
	case bothRequests:
		return Verdict{Outcome: Refused, Reason: "a server takes one request at a time"}
	case slices.Contains(work.refuses, c.Kind):
		return Verdict{Outcome: Refused, Reason: "it must end first"}
	case c.Kind == Restart && c.Replicas == nil && (w.Kind == Rollout || w.Kind == Scaling):
		return Verdict{Outcome: Refused, Reason: "until that has ended, replicas can be restarted only by name"}
	case c.Kind == Pause && w.Kind == PodReplacement:
		const loss = "the replica stays down until you resume, and so do writes that need it"
		if c.Overrides {
			return Verdict{Outcome: Interrupts, Reason: loss}
		}

		return Verdict{Outcome: Waits, Reason: loss, Limit: PauseLimit}
	case work.loss == "" || !rulesByKind[c.Kind].stopsServers || !affectsWork(c, w):
		return Verdict{}
	case c.Kind == Rollout && !w.Idle:
		return Verdict{Outcome: Waits, Reason: work.loss, Limit: rolloutLimit}
	}

	return Verdict{Outcome: Interrupts, Reason: work.loss}
}

// affectsWork reports whether a change stops or demotes a server that the work needs. Seeding needs the primary too.
func affectsWork(c Change, w Work) bool {
	return c.Replicas == nil || w.Replica == "" || slices.Contains(c.Replicas, w.Replica) ||
		(w.Kind == Seeding && (c.Kind == Failover || c.Kind == Switchover))
}

// Hold returns the work for which a change waits longest, and that limit. The limit is 0 if it waits for none.
func Hold(all []Work, c Change) (work Work, limit time.Duration) {
	for _, w := range all {
		if v := Guard(w, c); v.Limit > limit {
			work = w
			limit = v.Limit
		}
	}

	return work, limit
}
