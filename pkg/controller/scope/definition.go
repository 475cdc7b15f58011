package scope

import "slices"

// NoteMissingFields records the fields that the installed CRD lacks, and whether that is known.
func (s *Scope) NoteMissingFields(fields []string, known bool) {
	s.MissingFields = fields
	s.DefinitionKnown = known
	s.Server.ClosesUnchecked = !s.Stores("status.backup.closure")
}

// Stores reports whether the CRD has a field. If not, the API server drops it, and every pass would write it again.
func (s *Scope) Stores(field string) bool { return !slices.Contains(s.MissingFields, field) }
