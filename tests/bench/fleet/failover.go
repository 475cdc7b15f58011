//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"syscall"
	"time"
)

const (
	singleFailovers = 5
	failoverLimit   = 90 * time.Second
	// mostSlower is the ratio to 0.3.0 that a shared machine explains.
	mostSlower = 1.25
	// writeEvery is how often a client tries to commit after the loss of its primary.
	writeEvery = 50 * time.Millisecond
)

// zoneLoss has the times until the next commit, in seconds, with one controller.
type zoneLoss struct{ single, last float64 }

// failovers lets the controllers of release 0.3.0 and of this build take turns. The instance managers are
// always of this build.
func (b *bench) failovers(ctx context.Context) error {
	groups := slices.DeleteFunc(slices.Clone(b.groups), func(g *group) bool { return g.standsIn.Load() })
	if len(groups) == 0 {
		return errors.New("no group has real instance managers")
	}

	var was, is []zoneLoss
	present := b.program
	defer func() { b.program = present }()

	for round := range b.rounds {
		for i, turn := range []struct {
			name, program string
			turns         *[]zoneLoss
		}{{name: "This build", program: present, turns: &is}, {name: "0.3.0", program: b.release, turns: &was}} {
			b.program = turn.program
			if round+i > 0 {
				if err := b.restartController(ctx, syscall.SIGTERM); err != nil {
					return err
				}
			}

			z, err := b.loseZone(ctx, turn.name, groups)
			if err != nil {
				return err
			}

			*turn.turns = append(*turn.turns, z)
		}
	}

	last := fmt.Sprintf("last of %d failovers at once among %d groups, mean of %d turns, compared with ",
		len(groups), len(b.groups), b.rounds)
	before := mean(was)
	now := mean(is)
	b.report.goal(last+"the median of single ones", now.last/now.single, 3, "")
	b.report.atMost(last+"0.3.0", now.last/before.last, mostSlower, "")
	b.report.atMost("a single failover, compared with 0.3.0", now.single/before.single, mostSlower, "")

	return nil
}

// mean returns the mean times. These failovers saturate the machine, so single turns of one build can
// differ by more than mostSlower.
func mean(turns []zoneLoss) (m zoneLoss) {
	for _, z := range turns {
		m.single += z.single / float64(len(turns))
		m.last += z.last / float64(len(turns))
	}

	return m
}

// loseZone kills one primary at a time, and then the primaries of all groups at once.
func (b *bench) loseZone(ctx context.Context, build string, groups []*group) (zoneLoss, error) {
	var single []time.Duration
	errs := []error{b.controller.await(ctx, metricResting, len(b.groups), restLimit)}
	for i := range min(singleFailovers, len(groups)) {
		times, _, err := b.killPrimaries(ctx, groups[i:i+1])
		single = append(single, times...)
		errs = append(errs, err)
	}

	if err := errors.Join(append(errs, b.restartServers(ctx))...); err != nil {
		return zoneLoss{}, err
	}

	slices.Sort(single)
	b.report.note("%s: one primary killed, until the next commit: %v.", build, single)
	measured := b.awaitRest(ctx)

	b.say("killing %d primaries", len(groups))
	before, errBefore := b.plane.requests(ctx)
	times, used, err := b.killPrimaries(ctx, groups)
	measured()

	after, errAfter := b.plane.requests(ctx)
	if err = errors.Join(err, errBefore, errAfter); err != nil {
		return zoneLoss{}, errors.Join(err, b.restartServers(ctx))
	}

	b.report.note("%s: %d primaries killed at once: first %v, median %v, last %v. That took %s. "+
		"Requests to the API server meanwhile: %v.",
		build, len(times), times[0], times[len(times)/2], slices.Max(times), used, after.since(before))

	return zoneLoss{single: single[len(single)/2].Seconds(), last: slices.Max(times).Seconds()}, b.restartServers(ctx)
}

// killPrimaries returns, in ascending order, the times from the kill to the first commit on another server. The killed
// servers stay down.
func (b *bench) killPrimaries(ctx context.Context, groups []*group) (times []time.Duration, _ load, _ error) {
	primaries := map[*group]*container{}
	for _, g := range groups {
		c, err := g.routed(ctx)
		if err = errors.Join(err, g.write(ctx, nil)); err != nil {
			return nil, load{}, fmt.Errorf("before the kill: %w", err)
		}

		primaries[g] = c
	}

	var mu sync.Mutex
	loadSince := b.startLoad()
	began := time.Now()
	err := each(groups, func(g *group) error {
		c := primaries[g]
		c.pod.held.Store(true)
		c.kill()
		err := until(ctx, failoverLimit, writeEvery, func() error { return g.write(ctx, c) })
		mu.Lock()
		defer mu.Unlock()
		times = append(times, time.Since(began).Round(10*time.Millisecond))

		return err
	})
	used, _, errLoad := loadSince()

	return times, used, errors.Join(err, errLoad)
}

// restartServers lets the killed servers start, and waits until their groups are ready.
func (b *bench) restartServers(ctx context.Context) error {
	for _, g := range b.groups {
		for _, p := range g.pods() {
			p.held.Store(false)
		}
	}

	return b.settle(ctx, len(b.groups))
}
