//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// inSetup is how many groups are set up at a time, and inWave how many by one controller.
	inSetup, inWave = 15, 100
	// settleLimit is how long groups may take to become ready after the last one was created.
	settleLimit = 3 * time.Minute
	// standInPatience is how long stand-ins may be not ready before they are revived.
	standInPatience = 45 * time.Second
)

// grow adds groups until there are size, or until the time for the setup is used up. It returns when all are ready, and
// a new controller watches them.
func (b *bench) grow(ctx context.Context, size int) (err error) {
	for err == nil && len(b.groups) < min(size, b.full) {
		err = b.wave(ctx, min(size, len(b.groups)+inWave))
	}

	b.controller.stop(syscall.SIGTERM)
	b.park(0)
	pause(ctx, afterParking)

	return errors.Join(err, b.restartController(ctx, syscall.SIGTERM), b.settle(ctx, len(b.groups)))
}

// wave sets up groups with a controller that watches only their namespaces, so that the older groups take
// no processor time.
func (b *bench) wave(ctx context.Context, size int) error {
	first := len(b.groups) / perNamespace * perNamespace
	var namespaces []string
	for n := first; n < size; n += perNamespace {
		ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespaceOf(n)}}
		if err := b.plane.client.Create(ctx, ns); client.IgnoreAlreadyExists(err) != nil {
			return err
		}

		namespaces = append(namespaces, ns.Name)
	}

	b.controller.stop(syscall.SIGTERM)
	b.park(first)

	if err := b.startController(ctx, "--watch-namespaces="+strings.Join(namespaces, ",")); err != nil {
		return err
	}

	loadSince := b.startLoad()
	err := b.settle(ctx, size)
	used, took, errLoad := loadSince()
	b.setUp += took
	b.say("%d groups after %s, with %s", len(b.groups), took.Round(time.Second), used)

	return errors.Join(err, errLoad)
}

// afterParking is the time in which all stand-ins renew their Leases again.
const afterParking = 3 * time.Second

// park stops the renewals of the first n groups' Leases, and resumes those of the others.
func (b *bench) park(n int) {
	for i, g := range b.groups {
		g.parked.Store(i < n)
	}
}

// settle creates groups up to that number, and waits until all are ready.
func (b *bench) settle(ctx context.Context, size int) error {
	began := time.Now()
	told := time.Now()

	limit := time.Now().Add(settleLimit)
	unreadySince := map[*group]time.Time{}
	for {
		if b.setUp+time.Since(began) > b.setupLimit && len(b.groups) < size {
			b.full = min(b.full, len(b.groups)+b.real)
		}

		size = min(size, b.full)
		unready := b.tend(ctx, unreadySince)
		if len(unready) == 0 && len(b.groups) >= size {
			return each(b.groups, func(g *group) error { return g.age(ctx) })
		}

		// A few at a time, so that their steps do not coincide.
		for range min(inSetup/5, inSetup-len(unready), size-len(b.groups)) {
			g, err := b.farm.createGroup(ctx, len(b.groups))
			if err != nil {
				return err
			}

			b.groups = append(b.groups, g)
			limit = time.Now().Add(settleLimit)
		}

		if time.Since(told) > 30*time.Second && len(unready) > 0 {
			told = time.Now()
			b.say("%d of %d groups are ready; %v", len(b.groups)-len(unready), size, unready[0])
		}

		if !pause(ctx, time.Second) || time.Now().After(limit) {
			return fmt.Errorf("%d of %d groups are not ready: %w",
				len(unready), len(b.groups), errors.Join(append(unready[:min(3, len(unready))], ctx.Err())...))
		}
	}
}

// tend turns ready groups into stand-ins, except for the last ones, and returns why groups are not ready.
func (b *bench) tend(ctx context.Context, unreadySince map[*group]time.Time) (unready []error) {
	for i, g := range b.groups {
		if g.parked.Load() {
			continue
		}

		err := g.unready(ctx)
		if err == nil {
			delete(unreadySince, g)

			if i < b.full-b.real && !g.standsIn.Load() {
				err = g.standIn(ctx)
			}
		}

		if err == nil {
			continue
		}

		unready = append(unready, err)
		if since, ok := unreadySince[g]; !ok {
			unreadySince[g] = time.Now()
		} else if time.Since(since) > standInPatience {
			g.revive(err)
		}
	}

	return unready
}

// each runs do for all groups at once.
func each(groups []*group, do func(*group) error) error {
	errs := make(chan error)
	for _, g := range groups {
		go func() { errs <- do(g) }()
	}

	var all error
	for range groups {
		all = errors.Join(all, <-errs)
	}

	return all
}
