// Package phases creates and updates the Kubernetes objects of an availability group or an instance, in a fixed order:
// inputs, secrets, certificates, configuration, pause, network, storage and workload.
//
// Each phase compares what package desired builds with what exists, and records its findings in the scope. No phase
// relies on an earlier pass: the next pass finds any unfinished work by reading the cluster. Begin
// reading at Run in runner.go.
//
// Its subfolders are the phases with a subject of their own, such as secrets and backups. They may import all of the
// operator except declared and the reconcilers.
package phases
