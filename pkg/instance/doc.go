// Package instance is the instance manager, which runs as process 1 of the SQL Server container. It starts, monitors,
// stops and, if necessary, kills sqlservr. While its server is the primary, it renews the Kubernetes Lease and SQL
// Server's write lease (docs/internals/failover.md) and maintains the commit rule (how many secondaries a commit
// requires). It also answers the other instance managers, and serves probes and metrics.
//
//	prepare ──► starting ──► running ──► stopping ──► stopped
//	   │            │           │                        ▲
//	   └──► fenced ◄┴───────────┘  (server stopped, pod stays, until unfenced)
//
// If sqlservr exits by itself, the instance manager exits with the same code. The controller takes the container's exit
// as proof that the server has stopped (R8).
//
// Begin reading at [Run] in run.go. manager.go connects the parts, which live in the subfolders, loops.go lists their
// background loops, and supervisor.go starts and stops sqlservr. The simulation enters through [NewLoops] instead.
package instance
