//go:build linux

package monitor

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestASlowReadingLeavesTimeToSendTheLastOne(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const pluginWaits = 2 * time.Second // in every release, for the API server's proxy
		began := time.Now()
		(&Monitor{}).requestCopiesReading(t.Context())

		if took := time.Since(began); took > pluginWaits/2 {
			t.Errorf("the report waits for %s, and the plugin gives up after %s", took, pluginWaits)
		}
	})
}
