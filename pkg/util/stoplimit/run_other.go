//go:build !linux

package stoplimit

import (
	"context"
	"errors"
	"time"
)

// Run is for containers, which run on Linux.
func Run(context.Context, []string, time.Duration) (int, error) {
	return 0, errors.New("sidecars run only on Linux")
}
