// Package scaling decides how replicas leave and enter a group: which replicas the group has, and the next step for one
// that is being removed. It is pure: no clock, no I/O. Every step follows from what a pass has seen, so any process can
// continue a removal.
//
// Begin with [Group.NextRemovalStep] in leave.go for removals, and with [Group.KnownReplicas] in known.go
// for additions. Package agops carries out the steps, and package decide switches the primary away from a
// replica that leaves.
package scaling
