package objectsync

import (
	"slices"
	"strings"
	"unicode"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxUsedObjects limits how many objects of its master a primary reports.
const maxUsedObjects = 100

// MasterObjectsUsedByJobs returns the objects in master (schema.name) whose name occurs in a step of a job. Maintenance
// solutions are installed in master, which is not copied, so each server needs its own.
func MasterObjectsUsedByJobs(jobs []ag.Job, masterObjects []string) []string {
	if len(masterObjects) == 0 {
		return nil
	}

	isSeparator := func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }

	wordsInSteps := map[string]bool{}
	for _, job := range jobs {
		for _, step := range job.Steps {
			for word := range strings.FieldsFuncSeq(strings.ToLower(step.Command), isSeparator) {
				wordsInSteps[word] = true
			}
		}
	}

	var used []string
	for _, object := range masterObjects {
		_, name, _ := strings.Cut(object, ".")
		if wordsInSteps[strings.ToLower(name)] && len(used) < maxUsedObjects {
			used = append(used, object)
		}
	}

	return used
}

// MissingFrom returns the wanted names that are not among the present ones, ignoring case.
func MissingFrom(wanted, present []string) []string {
	return slices.DeleteFunc(slices.Clone(wanted), func(name string) bool { return containsFold(present, name) })
}
