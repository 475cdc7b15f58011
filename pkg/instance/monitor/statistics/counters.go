//go:build linux

package statistics

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// Names in sys.dm_os_performance_counters. Their case matters on a server with a case-sensitive collation.
const (
	bufferManager, databasesObject = "Buffer Manager", "Databases"

	batchCounter, deadlockCounter, errorCounter   = "Batch Requests/sec", "Number of Deadlocks/sec", "Errors/sec"
	pageLifeCounter, checkpointCounter            = "Page life expectancy", "Checkpoint pages/sec"
	hitCounter, hitBaseCounter                    = "Buffer cache hit ratio", "Buffer cache hit ratio base"
	logSizeCounter, logUsedCounter, growthCounter = "Log File(s) Size (KB)", "Log File(s) Used Size (KB)", "Log Growths"

	// allInstances is the instance that holds the sum of the others.
	allInstances = "_Total"
)

func counterNames() []string {
	return []string{
		batchCounter, deadlockCounter, errorCounter, pageLifeCounter, checkpointCounter, hitCounter, hitBaseCounter,
		logSizeCounter, logUsedCounter, growthCounter,
	}
}

// counterKey names a performance counter. The object has no prefix.
type counterKey struct{ object, name, instance string }

// counters are the values of performance counters.
type counters map[counterKey]float64

// countersOf indexes the rows of sys.dm_os_performance_counters by object, counter name and instance.
func countersOf(result mssql.Result) counters {
	values := counters{}
	for _, row := range result.All() {
		// The prefix is "SQLServer:", or "MSSQL$NAME:" on a named instance.
		object := row.Text("object_name")
		object = object[strings.LastIndexByte(object, ':')+1:]
		values[counterKey{
			object:   object,
			name:     row.Text("counter_name"),
			instance: row.Text("instance_name"),
		}] = float64(row.Int("cntr_value"))
	}

	return values
}

// serverSamples returns the samples for the server as a whole, such as batches, deadlocks and the cache hit ratio.
func (c counters) serverSamples() []sample {
	var samples []sample
	for serverMetric, key := range map[*metric]counterKey{
		batchRequests:   {object: "SQL Statistics", name: batchCounter, instance: ""},
		deadlocks:       {object: "Locks", name: deadlockCounter, instance: allInstances},
		userErrors:      {object: "SQL Errors", name: errorCounter, instance: "User Errors"},
		fatalErrors:     {object: "SQL Errors", name: errorCounter, instance: "Kill Connection Errors"},
		pageLife:        {object: bufferManager, name: pageLifeCounter, instance: ""},
		checkpointPages: {object: bufferManager, name: checkpointCounter, instance: ""},
	} {
		if value, ok := c[key]; ok {
			samples = append(samples, serverMetric.newSample(value))
		}
	}

	hits, ok := c[counterKey{object: bufferManager, name: hitCounter, instance: ""}]
	if base := c[counterKey{object: bufferManager, name: hitBaseCounter, instance: ""}]; ok && base > 0 {
		// The ratio can exceed 1, because the server does not read the two counters at the same moment.
		samples = append(samples, cacheHits.newSample(100*min(hits/base, 1)))
	}

	return samples
}

// databaseCounter returns a performance counter of one database, and whether it is known. Blanks at the
// end of the name are ignored, because the server pads the names. A database named _Total has no
// counters, because that name stands for the sum.
func (c counters) databaseCounter(counter, database string) (float64, bool) {
	instance := strings.TrimRight(database, " ")
	value, ok := c[counterKey{object: databasesObject, name: counter, instance: instance}]

	return value, ok && instance != allInstances
}
