//go:build linux

package main

import (
	"maps"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const scrapeLimit = 30 * time.Second

// exposition is the text of a Prometheus endpoint.
type exposition string

// counts are counters by name.
type counts map[string]float64

var labelPair = regexp.MustCompile(`(\w+)="([^"]*)"`)

// sumBy adds up the series of a metric that have the same key.
func (e exposition) sumBy(metric string, key func(labels map[string]string) string) counts {
	sums := counts{}
	for line := range strings.Lines(string(e)) {
		rest, ok := strings.CutPrefix(line, metric)
		if !ok || (!strings.HasPrefix(rest, "{") && !strings.HasPrefix(rest, " ")) {
			continue
		}

		labels := map[string]string{}
		for _, l := range labelPair.FindAllStringSubmatch(rest, -1) {
			labels[l[1]] = l[2]
		}

		if n, err := strconv.ParseFloat(strings.TrimSpace(rest[strings.LastIndexByte(rest, ' '):]), 64); err == nil {
			sums[key(labels)] += n
		}
	}

	return sums
}

func (e exposition) by(metric, label string) counts {
	return e.sumBy(metric, func(l map[string]string) string { return l[label] })
}

func (e exposition) total(metric string) float64 { return e.by(metric, "").sum() }

func (c counts) sum() (n float64) {
	for _, v := range c {
		n += v
	}

	return n
}

// since returns the counters that have grown, by how much.
func (c counts) since(before counts) counts {
	grown := counts{}
	for name, n := range c {
		if n > before[name] {
			grown[name] = n - before[name]
		}
	}

	return grown
}

func (c counts) times(factor float64) counts {
	out := maps.Clone(c)
	for name := range out {
		out[name] *= factor
	}

	return out
}
