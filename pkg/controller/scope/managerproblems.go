package scope

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// NoteManager records the collation and edition of a server, and the problems with its settings or node that its
// instance manager reports.
func (s *Scope) NoteManager(replica string, manager ag.ManagerStatus) {
	if s.collations == nil {
		s.collations = map[string]string{}
		s.editions = map[string]string{}
		s.managers = map[string]ag.ManagerStatus{}
	}

	s.collations[replica] = manager.Collation
	s.managers[replica] = manager
	s.NoteStrayFiles(replica, manager)
	s.RefusedRequests = slices.Concat(s.RefusedRequests, manager.RefusedRequests)

	if manager.Product != nil {
		s.editions[replica] = manager.Product.Edition
	}

	for _, text := range manager.Problems {
		s.AddProblem(ProblemOf(v1alpha1.ReasonServerHindered, replica, advice.Say(text)))
	}
}

// NoteManagers calls NoteManager for every replica of a group.
func (s *Scope) NoteManagers(snapshot ag.Snapshot) {
	for i := range snapshot.Replicas {
		s.NoteManager(snapshot.Replicas[i].Name, snapshot.Replicas[i].Manager)
	}

	s.NoteForeignVolumes(snapshot.Replicas)
}

// NoteStrayFiles records a problem if a replica is known to lose files with its pod. Its manager may be silent.
func (s *Scope) NoteStrayFiles(replica string, manager ag.ManagerStatus) {
	if text := s.describeStrayFiles(replica, manager); text != "" {
		// Data at risk comes first: the first problem gives the condition its reason, and a long message is cut.
		s.Problems = slices.Insert(s.Problems, 0,
			ProblemOf(v1alpha1.ReasonFilesOutsideVolumes, replica, advice.Say(text)))
	}
}
