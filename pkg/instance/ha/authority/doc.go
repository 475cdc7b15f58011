// Package authority decides whether this server may accept writes (docs/internals/failover.md). It renews the Lease
// and SQL Server's write lease, asks the other instance managers for confirmation while the API server is unreachable,
// and checks the server's health. It takes the group offline, or has sqlservr killed, when the right to write can no
// longer be proven. The health check also runs on a standalone instance.
//
// Begin reading at the three loops: [Guard.LeaseLoop], [Guard.WriteLeaseLoop] and [Guard.HealthLoop].
//
// [ControlPlane] is the package's client of the Kubernetes API server. It reads and updates the group's Lease, and
// reads the annotations that fence replicas and close the server.
//
// The rules are in pkg/sql/lease; this package carries them out. Other parts get the few methods that they need from
// package instance, and do not import this one.
package authority
