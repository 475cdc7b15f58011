//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// afterIdle is the pause in which groups that have just become idle finish their last pass.
const afterIdle = time.Second

// build is a controller that takes part in the comparison, with one outage of each kind for each of its turns.
type build struct {
	name, program  string
	single, atOnce []*outage
}

// failovers lets the controllers of this build and of release 0.4.0 take turns. The instance managers are
// always of this build.
func (b *bench) failovers(ctx context.Context) error {
	groups := slices.DeleteFunc(slices.Clone(b.groups), func(g *group) bool { return g.standsIn.Load() })
	if len(groups) == 0 {
		return errors.New("no group has real instance managers")
	}

	present := &build{name: "this build", program: b.program}
	released := &build{name: "0.4.0", program: b.release}

	defer func() { b.program = present.program }()

	for round := range b.rounds {
		for _, next := range []*build{present, released} {
			b.say("turn %d of %s", round+1, next.name)

			if err := b.takeTurn(ctx, next, groups, groups[round%len(groups)]); err != nil {
				return err
			}
		}
	}

	b.report.compareFailovers(present, released)

	return nil
}

// takeTurn starts the build's controller, kills the primary of one group, and then those of all groups at once.
func (b *bench) takeTurn(ctx context.Context, turn *build, all []*group, one *group) error {
	b.program = turn.program
	if err := b.restartController(ctx, syscall.SIGTERM); err != nil {
		return err
	}

	single, err := b.killPrimaries(ctx, []*group{one})
	if err != nil {
		return err
	}

	turn.single = append(turn.single, single)
	if err := b.saveTimeline(turn); err != nil {
		return err
	}

	atOnce, err := b.killPrimaries(ctx, all)
	if err != nil {
		return err
	}

	turn.atOnce = append(turn.atOnce, atOnce)
	b.report.note("Turn %d of %s: one primary %.2f s. %d at once: first %.2f s, median %.2f s, last %.2f s, with %s.",
		len(turn.atOnce), turn.name, single.last(),
		len(all), slices.Min(atOnce.times()), median(atOnce.times()), atOnce.last(), atOnce.load)

	return nil
}

// saveTimeline writes the requests of the build's single failovers to a file.
func (b *bench) saveTimeline(of *build) error {
	var text []byte
	for i, o := range of.single {
		text = fmt.Appendf(text, "Turn %d of %s\n%s\n", i+1, of.name, o.timeline())
	}

	file := "requests.txt"
	if of.program == b.release {
		file = "requests-of-release.txt"
	}

	return os.WriteFile(filepath.Join(b.out, file), text, 0o600)
}

// awaitIdleGroups waits until all groups are idle, and still are after a pause.
func (b *bench) awaitIdleGroups(ctx context.Context) error {
	if err := b.controller.await(ctx, metricResting, len(b.groups), restLimit); err != nil {
		return err
	}

	pause(ctx, afterIdle)

	return b.controller.await(ctx, metricResting, len(b.groups), restLimit)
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
