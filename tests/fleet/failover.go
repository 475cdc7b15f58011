//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

const (
	singleFailovers = 5
	failoverLimit   = 90 * time.Second
	// writeEvery is how often a client tries to commit after the loss of its primary.
	writeEvery = 50 * time.Millisecond
)

// failovers kills one primary at a time, and then the primaries of all groups with real instance managers at once.
func (b *bench) failovers(ctx context.Context) error {
	groups := slices.DeleteFunc(slices.Clone(b.groups), func(g *group) bool { return g.standsIn.Load() })
	if len(groups) == 0 {
		return errors.New("no group has real instance managers")
	}
	var single []time.Duration
	var errs []error
	for i := range min(singleFailovers, len(groups)) {
		times, _, err := b.killPrimaries(ctx, groups[i:i+1])
		single, errs = append(single, times...), append(errs, err)
	}
	if err := errors.Join(append(errs, b.restartServers(ctx))...); err != nil {
		return err
	}
	slices.Sort(single)
	median := single[len(single)/2]
	b.report.note("One primary killed, until the next commit: %v.", single)
	measured := b.awaitRest(ctx)

	before, errBefore := b.plane.requests(ctx)
	times, used, err := b.killPrimaries(ctx, groups)
	measured()
	after, errAfter := b.plane.requests(ctx)
	if err = errors.Join(err, errBefore, errAfter); err != nil {
		return errors.Join(err, b.restartServers(ctx))
	}
	b.report.note("Requests to the API server meanwhile: %v.", after.since(before))
	b.report.note("%d primaries killed at once: first %v, median %v, last %v. That took %s.",
		len(times), times[0], times[len(times)/2], slices.Max(times), used)
	b.report.atMost(fmt.Sprintf("last of %d failovers at once, compared with the median of single ones", len(times)), slices.Max(times).Seconds()/median.Seconds(), 2, "")
	return b.restartServers(ctx)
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
	loadSince, began := b.startLoad(), time.Now()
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
