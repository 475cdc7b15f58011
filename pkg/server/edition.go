package server

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// BeyondEdition says which CPU and memory of a spec its edition does not use, or returns "". Without a version, the tag
// of the image stands in.
func BeyondEdition(spec *v1alpha1.ServerSpec, version string) string {
	if version == "" {
		version = ag.VersionOfTag(spec.Image)
	}

	e := ag.EditionOf(string(spec.Edition), version)
	if e.Name == "Enterprise" && spec.ProductKeySecretRef != nil {
		return "" // the key can be one of EnterpriseCore
	}

	var texts []string

	cpu := spec.Resources.Limits.Cpu()
	if cpu.IsZero() {
		cpu = spec.Resources.Requests.Cpu()
	}

	if e.Cores > 0 && cpu.CmpInt64(e.Cores) > 0 {
		texts = append(texts,
			fmt.Sprintf("%s uses at most %d cores, and each server gets %s CPUs", e.Name, e.Cores, cpu))
	}

	megabytes, err := strconv.ParseInt(spec.MSSQLConf["memory.memorylimitmb"], 10, 32)
	if err != nil {
		megabytes = spec.MemoryLimitMB()
	}

	// Columnstore and memory-optimized data can each take about another quarter.
	if memory := megabytes << 20; e.BufferPool > 0 && memory > e.BufferPool*3/2 {
		texts = append(texts, fmt.Sprintf("%s uses at most %s for its buffer pool, and SQL Server gets %s of memory",
			e.Name, humanize.Size(e.BufferPool), humanize.Size(memory)))
	}

	return strings.Join(texts, "; ")
}
