//go:build linux

package restores

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// copyArchive copies the rig's archive into one that a server of the same name in this namespace has written.
func (w *world) copyArchive(id, namespace string) {
	for _, key := range w.memory.Keys() {
		if rest, isOfRig := strings.CutPrefix(key, ArchiveID+"/"); isOfRig {
			data, _ := w.memory.Peek(key)
			w.memory.Poke(id+"/"+rest, data)
		}
	}

	w.memory.Poke(id+"/archive.json", fmt.Appendf(nil,
		`{"formatVersion":1,"id":%q,"namespace":%q,"name":"ag1","created":"2026-12-17T12:00:00Z"}`, id, namespace))
}

func TestRestore_ReadsAnUnlistedArchiveOnlyIfItIsOfTheSameNamespaceAndName(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L")
	w.copyArchive("ag1-before", "prod")
	w.copyArchive("ag1-others", "test")

	task := w.task(0, "others")
	task.Source.Archive = "ag1-others"
	wants(t, w.Restore(task), ag.TaskRefused, "is not an archive of this server")

	task = w.task(0, "before")
	task.Source.Archive = "ag1-before"
	w.Restored(task)
	w.has("before", 0)
}
