package cluster

import (
	"context"
	"fmt"
)

// Fresh makes a cluster that holds nothing of an earlier run. A run that was killed cannot take its
// cluster down, and Up alone starts that one again with all its objects. A cluster of [ModeCurrent] stays as it is.
func Fresh(ctx context.Context, c Cluster, nodes int) error {
	if err := c.Down(ctx); err != nil {
		return fmt.Errorf("remove what an earlier run has left: %w", err)
	}

	return c.Up(ctx, nodes)
}
