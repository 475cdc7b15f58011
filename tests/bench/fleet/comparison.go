//go:build linux

package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

const (
	// mostSlower is the ratio to the release that a shared machine explains.
	mostSlower = 1.25
	// maxLastToSingle is the goal for the last of many failovers, compared with a single one.
	maxLastToSingle = 3
	// maxRequestsToRelease is the goal for the controller's requests, compared with those of the release.
	maxRequestsToRelease = 2.0 / 3
)

// figure is something that an outage has measured.
type figure func(*outage) float64

// compareFailovers reports the medians of all turns, and checks them.
func (r *report) compareFailovers(present, released *build) {
	groups := len(present.atOnce[0].downFor)
	r.note("Medians of %d turns. Requests are those for a group between the kill and its first commit.\n\n%s",
		len(present.atOnce), failoverTable(present, released, groups))

	last := (*outage).last
	lastOfMany := fmt.Sprintf("last of %d failovers at once, compared with ", groups)
	r.goal(lastOfMany+"a single one",
		medianOf(present.atOnce, last)/medianOf(present.single, last), maxLastToSingle, "")
	r.atMost(lastOfMany+released.name, ratio(present.atOnce, released.atOnce, last), mostSlower, "")
	r.atMost("a single failover, compared with "+released.name,
		ratio(present.single, released.single, last), mostSlower, "")

	requests := allRequestsOf(userController)
	r.goal(fmt.Sprintf("the controller's requests in %d failovers at once, compared with %s", groups, released.name),
		ratio(present.atOnce, released.atOnce, requests), maxRequestsToRelease, "")
	r.goal("the controller's requests in a single failover, compared with "+released.name,
		ratio(present.single, released.single, requests), maxRequestsToRelease, "")
}

func failoverTable(present, released *build, groups int) string {
	columns := [][]*outage{released.single, present.single, released.atOnce, present.atOnce}

	var table strings.Builder
	fmt.Fprintf(&table, "| | One, %[1]s | One, %[2]s | %[3]d at once, %[1]s | %[3]d at once, %[2]s |\n",
		released.name, present.name, groups)
	table.WriteString("| --- | --- | --- | --- | --- |\n")

	addRow := func(title, format string, f figure) {
		table.WriteString("| " + title + " |")

		for _, turns := range columns {
			fmt.Fprintf(&table, " "+format+" |", medianOf(turns, f))
		}

		table.WriteString("\n")
	}

	addRow("Seconds until the last commit", "%.2f", (*outage).last)

	for _, u := range auditedUsers {
		addRow("**Requests: "+u.title()+"**", "%g", allRequestsOf(u))

		for _, kind := range kindsOfRequests(slices.Concat(columns...), u) {
			addRow(kind, "%g", func(o *outage) float64 { return o.requestsOf(u)[kind] })
		}
	}

	addRow("**Cores: whole machine**", "%.2f", func(o *outage) float64 { return o.load.Machine })
	addRow("controller", "%.2f", func(o *outage) float64 { return o.load.Controller })
	addRow("API server", "%.2f", func(o *outage) float64 { return o.load.APIServer })
	addRow("etcd", "%.2f", func(o *outage) float64 { return o.load.Etcd })
	addRow("servers, instance managers, kubelets and clients", "%.2f", func(o *outage) float64 { return o.load.Farm })

	return table.String()
}

// kindsOfRequests returns, sorted, the kinds that the user has sent in any of the outages.
func kindsOfRequests(outages []*outage, u user) []string {
	seen := counts{}
	for _, o := range outages {
		maps.Copy(seen, o.requestsOf(u))
	}

	return slices.Sorted(maps.Keys(seen))
}

func allRequestsOf(u user) figure {
	return func(o *outage) float64 { return o.requestsOf(u).sum() }
}

func ratio(turns, otherTurns []*outage, f figure) float64 {
	return medianOf(turns, f) / medianOf(otherTurns, f)
}

func medianOf(turns []*outage, f figure) float64 {
	var values []float64
	for _, o := range turns {
		values = append(values, f(o))
	}

	return median(values)
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))

	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
