package v1alpha1

// Preference returns the replicas that should be the primary, most preferred first, and the name of the
// field that has them.
func (s *SQLServerAvailabilityGroupSpec) Preference() (replicas []string, field string) {
	if s.PreferredPrimary != "" {
		return []string{s.PreferredPrimary}, "preferredPrimary"
	}

	return s.PreferredPrimaries, "preferredPrimaries"
}
