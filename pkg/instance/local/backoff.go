//go:build linux

package local

import (
	"math"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// Backoff returns a function that returns the pause before each retry. The pauses begin with first, and double until
// they reach longest. They have no jitter, because the simulation cannot replay a random number.
func Backoff(first, longest time.Duration) func() time.Duration {
	return wait.Backoff{Duration: first, Factor: 2, Cap: longest, Steps: math.MaxInt}.DelayFunc()
}
