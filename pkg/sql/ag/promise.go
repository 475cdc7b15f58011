package ag

import "slices"

// Promises are the replicas that have confirmed OFFLINE during one failover, and so no longer follow the old primary
// (R11). They count only in the epoch in which they were given, so a new grant begins with none.
type Promises struct {
	Epoch    int64    `json:"epoch" keep:"id"`
	Replicas []string `json:"replicas"`
}

// Has reports whether the replica has given its promise in that epoch.
func (p Promises) Has(replica string, epoch int64) bool {
	return p.Epoch == epoch && slices.Contains(p.Replicas, replica)
}

// ConfirmedReplicas returns the replicas that have given the promise, according to the error with which the action
// ended. An error that names no replicas counts as a failure of all.
func (a Promise) ConfirmedReplicas(err *Error) []string {
	switch {
	case err == nil:
		return a.Replicas
	case len(err.Failed) == 0:
		return nil
	}

	return withoutNames(a.Replicas, err.Failed)
}

// WithConfirmedPromises corrects a planned write to the Lease, so that it records only the promises that were really
// given. The write was planned before the replicas were asked, as if all would respond. Those that were asked but have
// not answered are removed from it.
func (a Swap) WithConfirmedPromises(asked, answered []string) Swap {
	operation := a.Next.Operation
	if operation == nil || len(asked) == len(answered) {
		return a
	}

	unanswered := withoutNames(asked, answered)
	a.Next = a.Next.Clone()
	a.Next.Operation.Promises.Replicas = withoutNames(operation.Promises.Replicas, unanswered)

	return a
}

func withoutNames(names, excluded []string) []string {
	var kept []string
	for _, name := range names {
		if !slices.Contains(excluded, name) {
			kept = append(kept, name)
		}
	}

	return kept
}
