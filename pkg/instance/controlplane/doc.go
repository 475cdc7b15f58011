// Package controlplane is the instance manager's client of the Kubernetes API server. It reads and updates the
// group's Lease, and reads the annotation that fences replicas.
package controlplane
