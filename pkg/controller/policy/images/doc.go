// Package images decides which image the pods of a group or an instance get, and what a change of the major version
// means for a rollout. It neither reads nor writes objects.
//
// A new spec.image reaches no pod before a probe pod has pulled it and read its version (check.go, probe.go). The
// primary moves to a newer major version only as spec.rollout.majorVersion allows (upgrade.go).
package images
