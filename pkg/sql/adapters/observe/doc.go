// Package observe takes a snapshot of an availability group. A snapshot has the pods and nodes as the API server shows
// them, what each SQL Server reports about itself, what the primary reports about the other replicas, and the status of
// each instance manager.
//
// All replicas are read in parallel, each with its own deadline. A replica that cannot be read is recorded as such in
// the snapshot, and never makes the observation fail.
//
// Begin with [Observer.Observe].
package observe
