//go:build linux

package local

import (
	"testing"
	"time"
)

func TestBackoff_DoublesUpToTheLongestPause(t *testing.T) {
	t.Parallel()

	nextPause := Backoff(time.Second, 30*time.Second)
	for i, seconds := range []int{1, 2, 4, 8, 16, 30, 30, 30} {
		if got, want := nextPause(), time.Duration(seconds)*time.Second; got != want {
			t.Errorf("pause %d is %s, want %s", i+1, got, want)
		}
	}
}
