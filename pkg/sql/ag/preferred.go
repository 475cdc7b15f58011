package ag

import "slices"

// Prefers reports whether the spec prefers replica a to replica b as the primary. A replica that the spec does not name
// comes after all that it names.
func (p Policy) Prefers(a, b string) bool {
	rankA := slices.Index(p.PreferredPrimaries, a)
	rankB := slices.Index(p.PreferredPrimaries, b)

	return rankA >= 0 && (rankB < 0 || rankA < rankB)
}
