package managerapi

import (
	"encoding/json"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// maxProblem bounds a text that may be about each of hundreds of databases. An operator of release 0.1.0 takes a
// manager for silent whose answer is longer than 64 KiB, and a condition has room for 32.
const maxProblem = 4000

// truncateStatus is a status that every release can read.
func truncateStatus(m ag.ManagerStatus) ag.ManagerStatus {
	m.Archive = truncateBackupProblems(m.Archive)
	if m.Objects == nil || len(m.Objects.Problem) <= maxProblem {
		return m
	}

	objects := *m.Objects
	objects.Problem = strings.ToValidUTF8(objects.Problem[:maxProblem], "") + " …"
	m.Objects = &objects

	return m
}

// maxBackupProblems bounds the problems of backups as JSON, in which each character of a name can take six bytes.
const maxBackupProblems = 16 << 10

// truncateBackupProblems counts, instead of listing, the problems that do not fit.
func truncateBackupProblems(s *backup.Summary) *backup.Summary {
	if s == nil {
		return nil
	}

	size := 0
	for i, p := range s.Problems {
		text, _ := json.Marshal(p) // cannot fail

		size += len(text)
		if size > maxBackupProblems && i > 0 {
			short := *s
			short.Problems, short.MoreProblems = s.Problems[:i], s.MoreProblems+len(s.Problems)-i

			return &short
		}
	}

	return s
}
