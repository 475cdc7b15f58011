// Package status collects the state of availability groups and instances, and derives their status documents.
//
// A [Collector] reads the cluster. [Build] and [BuildInstance] are pure functions from what it has read to a document.
// The package imports nothing that prints, so that a program without a terminal can use it. pkg/cli/cmd/status renders
// the documents as text.
//
// Begin with [Collector.ReadSnapshot] in collect.go and [Build] in build.go. The documents are defined in document.go,
// and the parts that a group and an instance share in common.go. Whether writes work is decided in
// writes.go, and the phase in phase.go. Every screen shows the [Verdict] of verdict.go.
package status
