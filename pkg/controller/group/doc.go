// Package group reconciles availability groups.
//
// A pass, which is one call of Reconcile, first runs one step of the failover engine. It then starts the upkeep of the
// group's Kubernetes objects in the background: the phases, the routing of readers and writers, the disruption budget
// and rollouts. Last, it writes the status. Begin reading at runPass in reconciler.go.
package group
