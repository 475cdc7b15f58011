package ag

import "slices"

// Prefers tells whether replica a should be the primary rather than b. One that is not named comes after all that are.
func (p Policy) Prefers(a, b string) bool {
	i := slices.Index(p.Preferred, a)
	j := slices.Index(p.Preferred, b)

	return i >= 0 && (j < 0 || i < j)
}
