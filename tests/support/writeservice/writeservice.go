// Package writeservice judges the endpoints of a write Service for the end-to-end tests. It is a package of its own so
// that its rule is tested without a cluster.
package writeservice

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

// MayLagFor is how long after an outage of the API server a former primary may remain an endpoint. Kubernetes can miss
// a change of the primary in the first minute, and retries with pauses of up to a minute.
const MayLagFor = 2 * time.Minute

var (
	errSecondEndpoint = errors.New("several endpoints without a recent outage of the API server")
	errSecondWriter   = errors.New("several endpoints whose servers commit")
)

// CheckEndpoints returns an error if more than one pod is ready. Soon after an outage of the API server, it allows
// further pods whose servers cannot commit. The function commits tries one write on a pod's server.
func CheckEndpoints(ready []string, sinceOutage time.Duration, commits func(pod string) bool) error {
	if len(ready) <= 1 {
		return nil
	}

	if sinceOutage > MayLagFor {
		return fmt.Errorf("%w: %v", errSecondEndpoint, ready)
	}

	writers := slices.DeleteFunc(slices.Clone(ready), func(pod string) bool { return !commits(pod) })

	// A switchover can happen between two writes, so the first server must still commit after the others have.
	if len(writers) > 1 && commits(writers[0]) {
		return fmt.Errorf("%w: %v", errSecondWriter, writers)
	}

	return nil
}
