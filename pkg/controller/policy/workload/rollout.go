package workload

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// firstStartTime is how long a new server may take to copy its system databases. Stopping it during the
// copy ruins them.
const firstStartTime = time.Minute

// RemainingFirstStart returns how much longer a newly started server must be left running, because it may still be
// copying its system databases. It returns 0 if the pod is ready. It also returns 0 once the container has restarted,
// because new settings may be what the server needs.
func RemainingFirstStart(pod *corev1.Pod, now time.Time) time.Duration {
	for _, container := range pod.Status.ContainerStatuses {
		isFirstRun := container.State.Running != nil && container.RestartCount == 0
		if container.Name == v1alpha1.ContainerName && isFirstRun && !Ready(pod) {
			remaining := firstStartTime - now.Sub(container.State.Running.StartedAt.Time)
			return min(max(remaining, 0), firstStartTime)
		}
	}

	return 0
}

// RolloutFacts holds the inputs of NextRollout.
type RolloutFacts struct {
	// Replicas lists all replicas by ordinal, and Outdated those whose pods must be replaced.
	Replicas, Outdated []string
	// RestartTarget is the target of a restart request, or "".
	RestartTarget string
	// Broken lists the replicas whose pods are not ready, or reach no other replica.
	Broken []string
	// WhyUnhealthy is why the group is not writable with every replica synchronized; empty when it is.
	WhyUnhealthy string
	// TrialFailure is why the changed settings have failed to start, or "". They then replace no working pod.
	TrialFailure string
	// WhyBusy describes what is in progress, such as an operation or another pod that is missing or
	// stopping. It is "" if nothing is.
	WhyBusy string
	// Recovering is true while the operator is repairing a replica.
	Recovering bool
	// Holder is the primary. Successor is the replica that takes over without data loss when the
	// primary's pod is deleted.
	Holder, Successor string
	// PrimaryIsOnlyDataReplica is true if the primary is the only replica with data.
	PrimaryIsOnlyDataReplica bool
	// WhyNoSwitchover says why the settings let no replica take over, and what a person can do. It is empty if one can.
	WhyNoSwitchover advice.Explanation
	// PrimaryRestartRequested is true if a person has requested a restart of the primary.
	PrimaryRestartRequested bool
	// PrimaryHasUnusableDatabase is true if a database on the primary needs a repair, as after its volume was full.
	PrimaryHasUnusableDatabase bool
	// Asynchronous lists the replicas for which commits never wait.
	Asynchronous []string
	// TooOldForPrimary lists the outdated replicas that cannot follow the primary until their pods are replaced.
	TooOldForPrimary []string
	// AwaitingPerson holds, by replica, why its pod is not replaced until a person acts.
	AwaitingPerson map[string]advice.Explanation
}

// NextRollout returns the replica whose pod a rollout must replace now, or else what the rollout is waiting for. Both
// are empty if no pod is outdated. Pods are replaced one at a time, the secondaries first and the primary last.
func NextRollout(f RolloutFacts) (replica string, whyWaiting advice.Explanation) {
	switch {
	case len(f.TooOldForPrimary) > 0:
		// This replica is too old to follow the primary. Commits may be waiting for it, so it waits for nothing.
		return f.TooOldForPrimary[0], advice.Explanation{}
	case len(f.Outdated) == 0:
		return "", advice.Explanation{}
	case f.WhyBusy != "":
		return "", advice.Explanation{Sentence: f.WhyBusy}
	}

	// A secondary that is not ready, or that a person has named, is replaced even while the group is unhealthy. That
	// way a bad change can be corrected.
	secondaries, whyAwaitingPerson := f.replaceableSecondaries()
	for _, name := range secondaries {
		if slices.Contains(f.Broken, name) || name == f.RestartTarget {
			return name, advice.Explanation{}
		}
	}

	restartsOnlyReplica := f.PrimaryIsOnlyDataReplica && f.PrimaryRestartRequested
	if f.TrialFailure != "" && !restartsOnlyReplica {
		return "", advice.Explanation{Sentence: cmp.Or(f.WhyUnhealthy, f.TrialFailure)}
	}

	// A primary that is the only replica with data has no other replica to wait for.
	if f.PrimaryIsOnlyDataReplica && slices.Contains(f.Outdated, f.Holder) && whyAwaitingPerson.Sentence == "" {
		return f.Holder, advice.Explanation{}
	}

	// The group stays unhealthy until an unusable database is repaired, and the restart may be that repair. If no
	// replica can take over, deleting the pod is as safe as a crash.
	isPrimaryNamed := f.RestartTarget == f.Holder && slices.Contains(f.Outdated, f.Holder)
	if isPrimaryNamed && f.PrimaryHasUnusableDatabase {
		if why := f.AwaitingPerson[f.Holder]; why.Sentence != "" {
			return "", why
		}

		return f.Holder, advice.Explanation{}
	}

	switch {
	case f.WhyUnhealthy != "":
		return "", advice.Explanation{Sentence: f.WhyUnhealthy}
	case f.Recovering:
		return "", advice.Explanation{Sentence: "the operator is bringing a replica back"}
	case len(secondaries) > 0:
		return secondaries[0], advice.Explanation{}
	case whyAwaitingPerson.Sentence != "":
		return "", whyAwaitingPerson
	}

	return f.planPrimaryReplacement()
}

// PostponeToWindow takes the replicas that wait for the restart window out of a rollout. closedFor lists the outdated
// replicas for which that window is closed. The pods that remain are replaced in the usual order, so that a requested
// restart of the primary does not wait for secondaries that are postponed.
func PostponeToWindow(f RolloutFacts, closedFor []string) (remaining RolloutFacts, postponed []string) {
	// A change that has failed replaces no working pod anyway, and the status must keep saying why.
	if f.TrialFailure != "" {
		return f, nil
	}

	for _, name := range f.Outdated {
		isRepair := slices.Contains(f.Broken, name) || slices.Contains(f.TooOldForPrimary, name)
		if slices.Contains(closedFor, name) && !isRepair {
			postponed = append(postponed, name)
		}
	}

	// The window brings no restart that only a person can start, so it is not what such a rollout waits for.
	needsNoPerson := func(name string) bool {
		lacksSwitchover := name == f.Holder && !f.PrimaryIsOnlyDataReplica && f.WhyNoSwitchover.Sentence != ""
		return !lacksSwitchover && f.AwaitingPerson[name].Sentence == ""
	}
	if !slices.ContainsFunc(postponed, needsNoPerson) {
		return f, nil
	}

	f.Outdated = slices.DeleteFunc(slices.Clone(f.Outdated), func(name string) bool {
		return slices.Contains(postponed, name)
	})

	return f, slices.DeleteFunc(postponed, func(name string) bool { return !needsNoPerson(name) })
}

// planPrimaryReplacement returns the primary if a rollout may now replace its pod, or else why it must wait. Deleting
// that pod causes a switchover, so another replica must be able to take over. If the settings allow no switchover, a
// person must have requested the restart.
func (f RolloutFacts) planPrimaryReplacement() (replica string, whyWaiting advice.Explanation) {
	switch {
	case !slices.Contains(f.Outdated, f.Holder):
		return "", advice.Explanation{Sentence: "the primary is not known"}
	case f.Successor != "", f.WhyNoSwitchover.Sentence != "" && f.PrimaryRestartRequested:
		return f.Holder, advice.Explanation{}
	case f.WhyNoSwitchover.Sentence != "":
		return "", f.WhyNoSwitchover
	}

	return "", advice.Explanation{Sentence: "no replica can take over from " + f.Holder + " without data loss"}
}

// replaceableSecondaries returns the outdated secondaries in the order of the rollout: the asynchronous ones first,
// and within each kind from the highest ordinal. It leaves out those that wait for a person. whyAwaitingPerson is the
// reason of the first such replica, or else of the primary, or empty.
func (f RolloutFacts) replaceableSecondaries() (names []string, whyAwaitingPerson advice.Explanation) {
	var asynchronous, synchronous []string
	for _, name := range slices.Backward(f.Replicas) {
		if name == f.Holder || !slices.Contains(f.Outdated, name) {
			continue
		}

		if slices.Contains(f.Asynchronous, name) {
			asynchronous = append(asynchronous, name)
		} else {
			synchronous = append(synchronous, name)
		}
	}

	for _, name := range slices.Concat(asynchronous, synchronous) {
		if f.AwaitingPerson[name].Sentence == "" {
			names = append(names, name)
		} else if whyAwaitingPerson.Sentence == "" {
			whyAwaitingPerson = f.AwaitingPerson[name]
		}
	}

	if whyAwaitingPerson.Sentence == "" {
		return names, f.AwaitingPerson[f.Holder]
	}

	return names, whyAwaitingPerson
}
