package running

import (
	"slices"
	"time"
)

// Kind is a kind of running work, of change, or of both. Each has an entry in rulesByKind.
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
	Hibernation  Kind = "Hibernation"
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
	// WritesRequest is true if it writes the server's request annotation. A change that Overrides replaces a pending
	// request, and a pause that does so does not wait.
	WritesRequest, Overrides bool
}

// Outcome is what happens to a change that meets running work.
type Outcome int

const (
	Proceeds Outcome = iota
	Waits
	Refused
	Interrupts
	// Follows means that the change begins once the work has ended, however long that takes.
	Follows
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

// rolloutLimit is how long a rollout delays the replacement of one pod. All kinds of work share this limit, because
// their waits start at the same time.
const rolloutLimit = 6 * time.Hour

// kindRules says how a kind behaves as a change and as running work.
type kindRules struct {
	// stopsServers is true if a change of this kind stops servers or moves the primary.
	stopsServers bool
	// loss says what a change that stops servers does to work of this kind. A rollout waits to avoid that.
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
	Hibernation:    {stopsServers: true},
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

// Guard decides what happens when a change, such as a restart, is requested while work, such as a backup, is running.
// The change proceeds, waits for the work, interrupts it, or is refused. The first matching case applies.
func Guard(work Work, change Change) Verdict {
	rules := rulesByKind[work.Kind]
	bothRequests := work.Request && change.WritesRequest
	restartsAll := change.Kind == Restart && change.Replicas == nil

	switch {
	case bothRequests && replacesRequest(change, work):
		return Verdict{Outcome: Interrupts, Reason: "the request is canceled"}
	case bothRequests:
		return Verdict{Outcome: Refused, Reason: "a server takes one request at a time"}
	case slices.Contains(rules.refuses, change.Kind):
		return Verdict{Outcome: Refused, Reason: "it must end first"}
	case restartsAll && (work.Kind == Rollout || work.Kind == Scaling):
		return Verdict{Outcome: Refused, Reason: "until that has ended, replicas can be restarted only by name"}
	case change.Kind == Pause && work.Kind == PodReplacement:
		const loss = "the replica stays down until you resume, and so do writes that need it"
		if change.Overrides {
			return Verdict{Outcome: Interrupts, Reason: loss}
		}

		return Verdict{Outcome: Waits, Reason: loss, Limit: PauseLimit}
	case change.Kind == Hibernation && !work.Idle && work.Kind != Rollout:
		// A rollout can be stopped between two pods, and continues after waking.
		return Verdict{Outcome: Follows, Reason: "the servers stop only after that"}
	case rules.loss == "" || !rulesByKind[change.Kind].stopsServers || !affectsWork(change, work):
		// rules.loss says what stopping a server does to this kind of work. It is "" if that does no harm.
		return Verdict{} // the change does not disturb the work
	case change.Kind == Rollout && !work.Idle:
		return Verdict{Outcome: Waits, Reason: rules.loss, Limit: rolloutLimit}
	}

	return Verdict{Outcome: Interrupts, Reason: rules.loss}
}

// replacesRequest reports whether the request of a change cancels the pending request of the work. A failover cancels
// any request but a switchover, and a switchover cancels only a backup.
func replacesRequest(change Change, work Work) bool {
	failoverWins := change.Kind == Failover && work.Kind != Switchover
	switchoverWins := change.Kind == Switchover && work.Kind == Backup

	return change.Overrides || failoverWins || switchoverWins
}

// affectsWork reports whether a change stops or demotes a server that the work needs. Seeding needs the primary too.
func affectsWork(change Change, work Work) bool {
	if change.Replicas == nil || work.Replica == "" || slices.Contains(change.Replicas, work.Replica) {
		return true
	}

	movesPrimary := change.Kind == Failover || change.Kind == Switchover

	return work.Kind == Seeding && movesPrimary
}

// LongestWait returns the work for which a change waits longest, and the limit of that wait. The limit is 0 if the
// change waits for nothing.
func LongestWait(running []Work, change Change) (work Work, limit time.Duration) {
	for _, candidate := range running {
		if verdict := Guard(candidate, change); verdict.Limit > limit {
			work = candidate
			limit = verdict.Limit
		}
	}

	return work, limit
}
