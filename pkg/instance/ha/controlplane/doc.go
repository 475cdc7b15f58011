// Package controlplane is the instance manager's client of the Kubernetes API server. It reads and updates the
// group's Lease, and reads the annotations that fence replicas and close the server.
package controlplane
