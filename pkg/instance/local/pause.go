//go:build linux

package local

import (
	"context"
	"time"
)

// AlignPauses lets all pauses from now on end at multiples of their length. Call it before any loop starts.
func (srv *Server) AlignPauses() {
	srv.pauseOrigin = srv.Clock.Now().Mono
	srv.pausesAligned = true
}

// UntilNextRound returns how long a loop with this interval pauses before its next round. After [Server.AlignPauses],
// that is the time until the next multiple of the interval, so that the loops wake together: waking the process costs
// more than most rounds.
func (srv *Server) UntilNextRound(interval time.Duration) time.Duration {
	if !srv.pausesAligned {
		return interval
	}

	elapsed := srv.Clock.Now().Mono - srv.pauseOrigin

	return interval - elapsed%interval
}

// Pause waits until the next round of a loop with this interval; see [Server.UntilNextRound]. It returns
// false if ctx ends first.
func (srv *Server) Pause(ctx context.Context, interval time.Duration) bool {
	return Sleep(ctx, srv.UntilNextRound(interval))
}
