package server

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// DescribeUnusedResources describes the CPU and memory of a spec that its edition cannot use, or returns "". If version
// is empty, it is taken from the tag of the image.
func DescribeUnusedResources(spec *v1alpha1.ServerSpec, version string) string {
	if version == "" {
		version = ag.VersionOfTag(spec.Image)
	}

	edition := ag.EditionOf(string(spec.Edition), version)
	if edition.Name == "Enterprise" && spec.ProductKeySecretRef != nil {
		return "" // the product key may be for EnterpriseCore, whose limits differ
	}

	var texts []string

	cpu := spec.Resources.Limits.Cpu()
	if cpu.IsZero() {
		cpu = spec.Resources.Requests.Cpu()
	}

	if edition.Cores > 0 && cpu.CmpInt64(edition.Cores) > 0 {
		texts = append(texts,
			fmt.Sprintf("%s uses at most %d cores, and each server gets %s CPUs", edition.Name, edition.Cores, cpu))
	}

	megabytes, err := strconv.ParseInt(spec.MSSQLConf["memory.memorylimitmb"], 10, 32)
	if err != nil {
		megabytes = spec.MemoryLimitMB()
	}

	// Columnstore and memory-optimized data can each take about another quarter.
	if memory := megabytes << 20; edition.BufferPool > 0 && memory > edition.BufferPool*3/2 {
		texts = append(texts, fmt.Sprintf("%s uses at most %s for its buffer pool, and SQL Server gets %s of memory",
			edition.Name, humanize.Size(edition.BufferPool), humanize.Size(memory)))
	}

	return strings.Join(texts, "; ")
}
