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

// Until returns the length of a pause of at most d between two rounds of a loop. Waking the process costs more than
// most rounds, so after [Server.AlignPauses] the loops wake together.
func (srv *Server) Until(d time.Duration) time.Duration {
	if !srv.pausesAligned {
		return d
	}

	return d - (srv.Clock.Now().Mono-srv.pauseOrigin)%d
}

// Pause waits for [Server.Until]. It returns false if ctx ends first.
func (srv *Server) Pause(ctx context.Context, d time.Duration) bool { return Sleep(ctx, srv.Until(d)) }
