package objectsync

import (
	"slices"
	"strings"
	"unicode"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxUsedObjects bounds what a primary tells of its master.
const maxUsedObjects = 100

// Used gives those of the objects in master (schema.name) whose name is in a step of a job: maintenance solutions are
// installed there, and each server needs its own.
func Used(jobs []ag.Job, master []string) []string {
	if len(master) == 0 {
		return nil
	}

	words := map[string]bool{}
	for _, j := range jobs {
		for _, s := range j.Steps {
			for word := range strings.FieldsFuncSeq(strings.ToLower(s.Command), func(r rune) bool {
				return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r)
			}) {
				words[word] = true
			}
		}
	}

	var used []string
	for _, o := range master {
		if _, name, _ := strings.Cut(o, "."); words[strings.ToLower(name)] && len(used) < maxUsedObjects {
			used = append(used, o)
		}
	}

	return used
}

// Lacking gives what the primary's jobs use and a server does not have.
func Lacking(used, here []string) []string {
	return slices.DeleteFunc(slices.Clone(used), func(o string) bool {
		return slices.ContainsFunc(here, func(h string) bool { return strings.EqualFold(h, o) })
	})
}
