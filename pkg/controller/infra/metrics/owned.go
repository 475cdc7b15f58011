package metrics

import (
	"slices"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"
)

// ownedGauge is a gauge whose first two labels name a resource. It remembers the series of each resource, because
// searching the gauge for them takes longer with every other resource.
type ownedGauge struct {
	*prometheus.GaugeVec

	mu    sync.Mutex
	shown map[types.NamespacedName][]series
}

// series is one value, with the labels that follow those of the resource.
type series struct {
	labels []string
	value  float64
}

func newOwnedGauge(g *prometheus.GaugeVec) *ownedGauge {
	return &ownedGauge{GaugeVec: g, shown: map[types.NamespacedName][]series{}}
}

// setSeries replaces the series of a resource, or removes them all if none is given. It deletes only the series that
// are gone, so that a scrape never misses one that stays.
func (g *ownedGauge) setSeries(owner types.NamespacedName, all ...series) {
	labels := func(s series) []string { return append([]string{owner.Namespace, owner.Name}, s.labels...) }
	g.mu.Lock()
	defer g.mu.Unlock()

	for _, old := range g.shown[owner] {
		if !slices.ContainsFunc(all, func(s series) bool { return slices.Equal(s.labels, old.labels) }) {
			g.DeleteLabelValues(labels(old)...)
		}
	}

	for _, s := range all {
		g.WithLabelValues(labels(s)...).Set(s.value)
	}

	g.shown[owner] = all
	if len(all) == 0 {
		delete(g.shown, owner)
	}
}
