// Package lostvolumes finds the volumes that a running server has lost, and clears the way for new ones
// (docs/internals/pods.md).
//
// Find runs before PVCs and pods are created. Replace runs after it, with the engine's report, and deletes at most one
// pod or the PVCs of one replica. Whether a copy may be abandoned is decided in package agops, which also takes the
// replica out of the commit rule and joins it again.
//
// Kubernetes shows no loss if the volume of an instance is wiped. FindWipe and RecognizeServer notice that.
// FindRetained finds the volumes that deleted PVCs have left.
package lostvolumes
