package released

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
)

// Facts are what a release offers, by name, each with its value. What may come later is a
// fact of its own: a set of facts only grows.
type Facts map[string]string

// String is the text of a file of facts.
func (f Facts) String() string {
	var b strings.Builder
	for _, k := range slices.Sorted(maps.Keys(f)) {
		fmt.Fprintf(&b, "%s = %s\n", k, f[k])
	}

	return b.String()
}

var described = regexp.MustCompile(`fqName: "([^"]+)".* variableLabels: \{([^}]*)\}`)

// Metrics are the names of what a collector describes, with their labels.
func Metrics(c prometheus.Collector) Facts {
	ch := make(chan *prometheus.Desc)
	go func() {
		defer close(ch)
		c.Describe(ch)
	}()

	f := Facts{}
	for d := range ch {
		if m := described.FindStringSubmatch(d.String()); m != nil {
			f[m[1]] = "metric"
			for l := range strings.SplitSeq(m[2], ",") {
				if l != "" {
					f[m[1]+" label "+l] = "yes"
				}
			}
		}
	}

	return f
}
