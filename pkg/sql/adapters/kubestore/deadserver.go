package kubestore

import (
	"fmt"
	"os"
)

// An HTTP/2 connection to the API server is pinged after readIdleTimeoutSeconds without a frame, and closed after
// pingTimeoutSeconds without a response. The defaults of client-go are 30 and 15 seconds. With those, a process whose
// API server dies would miss the time to renew its Lease, although other API servers are up.
const (
	readIdleTimeoutSeconds = "3"
	pingTimeoutSeconds     = "2"
)

// SetShortAPIServerTimeouts makes every Kubernetes client of this process reconnect when its API server
// has not responded for five seconds. It must be called before the first client is created. Environment
// variables that are already set win.
func SetShortAPIServerTimeouts() error {
	for name, value := range map[string]string{
		"HTTP2_READ_IDLE_TIMEOUT_SECONDS": readIdleTimeoutSeconds,
		"HTTP2_PING_TIMEOUT_SECONDS":      pingTimeoutSeconds,
	} {
		if os.Getenv(name) != "" {
			continue
		}

		if err := os.Setenv(name, value); err != nil {
			return fmt.Errorf("set %s: %w", name, err)
		}
	}

	return nil
}
