//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

const (
	failoverLimit = 90 * time.Second
	// writeEvery is how often a client looks for a new primary. It logs in only when the write Service has one.
	writeEvery = 20 * time.Millisecond
)

// outage is the loss of the primaries of one or more groups at the same moment.
type outage struct {
	killedAt time.Time
	// downFor has, by the name of each group, the time until its first commit on another server.
	downFor map[string]time.Duration
	// groupOnNode has the name of the group for each node that has one of its pods.
	groupOnNode map[string]string
	// requests are those that the API server got for a group while that group took no writes.
	requests []*request
	// load is that until the last group has committed.
	load load
}

// killPrimaries measures an outage of the groups, and returns when they are ready again.
func (b *bench) killPrimaries(ctx context.Context, groups []*group) (*outage, error) {
	o := &outage{downFor: map[string]time.Duration{}, groupOnNode: map[string]string{}}

	primaries := map[*group]*container{}
	for _, g := range groups {
		c, err := g.routed()
		if err = errors.Join(err, g.write(ctx, nil)); err != nil {
			return nil, fmt.Errorf("before the kill: %w", err)
		}

		primaries[g] = c

		for _, p := range g.pods() {
			o.groupOnNode[p.Spec.NodeName] = g.key.Name
		}
	}

	resumeCollecting := b.keepGarbage()
	b.report.fail("all groups are idle before the kill", b.awaitIdleGroups(ctx))

	requestsSince := b.plane.audit.follow()
	loadSince := b.startLoad()
	errWrite := o.killAndAwaitCommits(ctx, primaries)
	used, _, errLoad := loadSince()
	o.load = used

	resumeCollecting()
	errRestart := b.restartServers(ctx)

	// A request is logged with its answer, which can come after the commit.
	requests, errAudit := requestsSince()
	o.requests = slices.DeleteFunc(requests, func(r *request) bool { return !o.includes(r) })

	return o, errors.Join(errWrite, errLoad, errRestart, errAudit)
}

// killAndAwaitCommits kills the containers, and leaves them down.
func (o *outage) killAndAwaitCommits(ctx context.Context, primaries map[*group]*container) error {
	var mu sync.Mutex
	o.killedAt = time.Now()

	return each(slices.Collect(maps.Keys(primaries)), func(g *group) error {
		c := primaries[g]
		c.pod.held.Store(true)
		c.kill()

		err := until(ctx, failoverLimit, writeEvery, func() error { return g.write(ctx, c) })

		mu.Lock()
		defer mu.Unlock()
		o.downFor[g.key.Name] = time.Since(o.killedAt)

		return err
	})
}

// times returns the times until the first commit of each group, in seconds.
func (o *outage) times() (seconds []float64) {
	for _, d := range o.downFor {
		seconds = append(seconds, d.Seconds())
	}

	return seconds
}

func (o *outage) last() float64 { return slices.Max(o.times()) }

// includes reports whether a request arrived between the kill and the first commit of its group. One that names no
// group counts until the last group has committed. The election of the controller does not count.
func (o *outage) includes(r *request) bool {
	sinceKill := r.ReceivedAt.Sub(o.killedAt)
	if sinceKill < 0 || r.Object.Namespace == manifests.DefaultNamespace {
		return false
	}

	if r.Object.Resource == "nodes" && r.Object.Name != "" {
		return sinceKill < o.downFor[o.groupOnNode[r.Object.Name]]
	}

	if name := groupNamedBy(r); name != "" {
		return sinceKill < o.downFor[name]
	}

	return sinceKill.Seconds() < o.last()
}

var anyGroupName = regexp.MustCompile(`db\d+`)

// groupNamedBy returns the group in the name of the request's object or in its selector, or "".
func groupNamedBy(r *request) string { return anyGroupName.FindString(r.Object.Name + " " + r.URI) }

// requestsOf counts the requests of one user by their kind.
func (o *outage) requestsOf(u user) counts {
	byKind := counts{}
	for _, r := range o.requests {
		if r.User.Name == u {
			byKind[r.kind()]++
		}
	}

	return byKind
}

// timeline lists the requests in their order.
func (o *outage) timeline() string {
	const columns = "%6v %5v  %-17v  %3v  %-42v  %v\n"

	var text strings.Builder
	fmt.Fprintf(&text, columns, "ms", "took", "client", "", "request", "object")

	for _, r := range o.requests {
		object := r.Object.Name
		if object == "" {
			object = r.URI
		}

		fmt.Fprintf(&text, columns, r.ReceivedAt.Sub(o.killedAt).Milliseconds(),
			r.AnsweredAt.Sub(r.ReceivedAt).Milliseconds(), r.User.Name.title(), r.Response.Code, r.kind(), object)
	}

	fmt.Fprintf(&text, "%6.0f        writes are back\n", 1000*o.last())

	return text.String()
}
