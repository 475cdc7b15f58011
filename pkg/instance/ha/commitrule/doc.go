// Package commitrule maintains the number of secondaries that each commit waits for (safety rules R14 to R19), so
// that the primary keeps working without the operator. Begin reading at [Reconciler.RuleLoop].
//
// It also lets a secondary step aside: the primary stops waiting for that secondary, which can then stop or restart its
// endpoint without blocking commits. See [Reconciler.BeginStepAside] for the secondary's side, and
// [Reconciler.HandleAsideRequest] for the primary's.
package commitrule
