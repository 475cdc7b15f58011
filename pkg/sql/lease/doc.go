// Package lease holds the rules by which an instance manager decides whether its SQL Server may write. Begin with
// [State] in state.go. The other files each answer one question:
//
//   - renew.go: may this run renew the Lease, and SQL Server's write lease?
//   - kill.go, waitingfailover.go, lategrant.go: must the server be taken offline, or killed?
//   - failsafe.go, seal.go: may a primary that cannot reach the API server keep writing?
//   - commitrule.go: how many secondaries must have each commit?
//   - stop.go: what happens after SIGTERM?
//
// The package is pure: time is a parameter, and nothing is read or sent. Every time is a time.Duration on the instance
// manager's own monotonic clock, except Instant.Wall, which is compared only with itself (R6). A, q, L, m and D are
// the times of [ag.Timing].
//
// A run is one lifetime of the container, and the holder is the run to which the Lease is granted. The epoch counts the
// grants. A proof is a renewal of the Lease, or a confirmation by other replicas, that lets the holder keep writing.
//
// A State is a value, and its methods return the next one. The caller keeps one State under a mutex. If
// State.Persisted has changed, the caller must write it to the data volume and sync it before it sends a response.
package lease
