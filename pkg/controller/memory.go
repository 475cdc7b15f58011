package controller

import "github.com/kubectl-mssql/kubectl-mssql/pkg/util/cgroup"

// limitMemory makes Go collect garbage sooner as the process nears two thirds of its container's limit. The rest is for
// the program's code and for socket buffers, which Go does not count. A limit in GOMEMLIMIT takes precedence.
func limitMemory(getenv func(string) string, readFile func(string) ([]byte, error), setLimit func(int64) int64) {
	if limit, ok := cgroup.MemoryLimit(readFile); ok && getenv("GOMEMLIMIT") == "" {
		setLimit(limit / 3 * 2)
	}
}
