// Package conditions derives the conditions Progressing, Degraded, Reconciling and Stalled of every kind
// from the rest of its status.
// It is pure and measures nothing, so these conditions change only in a write that happens anyway.
package conditions
