package controller

import "github.com/kubectl-mssql/kubectl-mssql/pkg/util/cgroup"

// limitMemory makes Go collect garbage sooner as the process nears two thirds of its container's limit. The rest is for
// the program's code and for socket buffers, which Go does not count. A limit in GOMEMLIMIT stays.
func limitMemory(getenv func(string) string, read func(string) ([]byte, error), set func(int64) int64) {
	if limit, ok := cgroup.MemoryLimit(read); ok && getenv("GOMEMLIMIT") == "" {
		set(limit / 3 * 2)
	}
}
