// Package scheduler chooses when each group gets its next pass, and with which priority in the work queue.
//
// A healthy group rests (pkg/sql/adapters/idle) unless the operator has work of its own for it, such as a rollout.
// Glances, overdue Leases and Kubernetes events start a pass. Groups that are not pressing take turns, so that an
// overload does not cause more load.
package scheduler
