//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
)

// scrapeEvery is how often a Prometheus would read the controller's metrics, which the controller pays for.
const scrapeEvery = 30 * time.Second

// window is what was measured while nothing happened. Rates are per group and minute.
type window struct {
	Name    string  `json:"name"`
	Groups  int     `json:"groups"`
	Seconds float64 `json:"seconds"`
	load
	PeakMiB float64 `json:"peakMiB"`

	Passes     float64 `json:"passes"`
	Glances    float64 `json:"glances"`
	Batches    float64 `json:"batches"`
	Handshakes float64 `json:"handshakes"`
	// Calls are the controller's requests to the API server by method. Requests are those of all clients,
	// by verb and kind.
	Calls    counts `json:"controllerCalls"`
	Requests counts `json:"apiServerRequests"`

	// These are totals.
	Logins float64 `json:"logins"`
	Writes counts  `json:"writes"`
	Wakes  counts  `json:"wakes"`
}

// load is the use of the machine, in cores.
type load struct {
	Controller float64 `json:"controllerCores"`
	Farm       float64 `json:"farmCores"`
	APIServer  float64 `json:"apiServerCores"`
	Etcd       float64 `json:"etcdCores"`
	Machine    float64 `json:"machineCores"`
	// Stolen is the part of Machine that a hypervisor has withheld.
	Stolen float64 `json:"stolenCores"`
}

func (l load) String() string {
	return fmt.Sprintf(
		"%.2f cores for the controller, %.2f for the farm, %.2f for the API server, %.2f for etcd "+
			"and %.2f for the whole machine, of which %.2f were stolen",
		l.Controller, l.Farm, l.APIServer, l.Etcd, l.Machine, l.Stolen,
	)
}

func (w window) perGroup() float64 { return w.Controller / float64(w.Groups) }

// startLoad returns a function that tells the load since now.
func (b *bench) startLoad() func() (load, time.Duration, error) {
	read := func() (t [6]time.Duration, err error) {
		var errs [6]error
		t[0], errs[0] = b.controller.cpu()
		t[1], errs[1] = process(os.Getpid()).cpu()
		t[2], errs[2] = idle()
		t[3], errs[3] = stolen()
		t[4], errs[4] = b.plane.apiServer.cpu()
		t[5], errs[5] = b.plane.etcd.cpu()

		return t, errors.Join(errs[:]...)
	}
	began := time.Now()
	before, errBefore := read()

	return func() (load, time.Duration, error) {
		after, err := read()
		took := time.Since(began)
		cores := func(i int) float64 { return (after[i] - before[i]).Seconds() / took.Seconds() }

		return load{
			Controller: cores(0),
			Farm:       cores(1),
			APIServer:  cores(4),
			Etcd:       cores(5),
			Machine:    float64(runtime.NumCPU()) - cores(2),
			Stolen:     cores(3),
		}, took, errors.Join(errBefore, err)
	}
}

// reading has all counters at one moment.
type reading struct {
	at       time.Time
	metrics  exposition
	farm     counts
	requests counts
	leases   coordinationv1.LeaseList
}

func (b *bench) read(ctx context.Context) (r reading, err error) {
	var errs [3]error
	r.metrics, errs[0] = b.controller.scrape(ctx)
	r.at = time.Now()
	r.farm = counts{
		"logins":     float64(b.farm.logins.Load()),
		"batches":    float64(b.farm.batches.Load()),
		"handshakes": float64(b.farm.handshakes.Load()),
	}
	r.requests, errs[1] = b.plane.requests(ctx)
	errs[2] = b.plane.client.List(ctx, &r.leases, client.MatchingLabels{v1alpha1.LabelManagedBy: v1alpha1.ManagedBy})

	return r, errors.Join(errs[:]...)
}

// measure watches the fleet for a while.
func (b *bench) measure(ctx context.Context, name string, d time.Duration) (window, error) {
	b.say("measuring for %s: %s, %d groups", d, name, len(b.groups))

	before, err := b.read(ctx)
	if err = errors.Join(err, b.controller.resetPeak()); err != nil {
		return window{}, err
	}

	loadSince := b.startLoad()
	logins := b.farm.logins.Load()
	for end := time.Now().Add(d); time.Now().Before(end); {
		if !pause(ctx, min(time.Until(end), scrapeEvery/2)) {
			return window{}, ctx.Err()
		}

		if time.Now().Before(end) {
			if _, err := b.controller.scrape(ctx); err != nil {
				return window{}, err
			}

			pause(ctx, min(time.Until(end), scrapeEvery/2))
		}

		if now := b.farm.logins.Load(); now != logins { // the time leads to the cause in the controller's log
			b.say("%d logins in the %s before %s", now-logins, scrapeEvery, time.Now().Format(time.TimeOnly))
			logins = now
		}
	}

	used, _, errLoad := loadSince()

	peak, errPeak := b.controller.peakMiB()
	after, err := b.read(ctx)
	if err = errors.Join(err, errLoad, errPeak); err != nil {
		return window{}, err
	}

	w := between(before, after, len(b.groups))
	w.Name = name
	w.load = used
	w.PeakMiB = peak
	b.report.add(w)

	return w, b.saveProfiles(ctx, name)
}

func between(before, after reading, groups int) window {
	took := after.at.Sub(before.at)
	rate := 1 / took.Minutes() / float64(groups)
	grown := func(metric, label string) counts {
		return after.metrics.by(metric, label).since(before.metrics.by(metric, label))
	}
	farm := after.farm.since(before.farm)

	return window{
		Groups:     groups,
		Seconds:    took.Seconds(),
		Passes:     grown(metricPasses, "").sum() * rate,
		Glances:    grown(metricGlances, "").sum() * rate,
		Batches:    farm["batches"] * rate,
		Handshakes: farm["handshakes"] * rate,
		Calls:      grown("rest_client_requests_total", "method").times(rate),
		Requests:   after.requests.since(before.requests).times(rate),
		Logins:     farm["logins"],
		Writes:     writesBetween(before, after),
		Wakes:      grown(metricWakes, "reason"),
	}
}

// writesBetween returns the requests that write, except for updates of Leases that only renew them.
func writesBetween(before, after reading) counts {
	writes := after.requests.since(before.requests)
	maps.DeleteFunc(writes, func(request string, _ float64) bool {
		verb, _, _ := strings.Cut(request, " ")

		return request == "PUT leases" ||
			!slices.Contains([]string{"POST", "PUT", "PATCH", "APPLY", "DELETE", "DELETECOLLECTION"}, verb)
	})

	old := map[string]*coordinationv1.Lease{}
	for i := range before.leases.Items {
		old[before.leases.Items[i].Name] = &before.leases.Items[i]
	}

	for i := range after.leases.Items {
		if l := &after.leases.Items[i]; old[l.Name] != nil && !kubestore.SameAnnotations(old[l.Name], l) {
			writes["changed Lease records"]++
		}
	}

	return writes
}
