package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// The reasons of what SQL Server's health check finds on a server that runs.
const (
	ServerFrozen     = "ServerFrozen"
	NoWorkerThreads  = "NoWorkerThreads"
	HealthCheckError = "HealthCheckError"
)

// healthCheckEntries explains the findings of the health check, sp_server_diagnostics.
func healthCheckEntries() []Entry {
	const check = "health check"

	restart := func(action string) Step {
		return do(action, plugin("restart", atServer, atReplica)).interrupting("open transactions are rolled back")
	}

	return []Entry{
		{
			Code:  "MSSQL3780",
			Name:  ServerFrozen,
			Title: "SQL Server is frozen",
			Summary: "The process of SQL Server runs, but answers nothing, not even on its dedicated administrator " +
				"connection. The instance manager kills it and starts it again: the primary of a group with " +
				"clusterType EXTERNAL within a minute, and any other server after three minutes. Those others are " +
				"not killed during the recovery of a database, during a pause, or with healthCheck: Disabled.",
			Steps: []Step{
				look("Check the node and its storage. To see what SQL Server said last",
					plugin("logs", atServer, atReplica, "--errorlog")),
				restart("To restart it now"),
			},
			Meaning: Meaning{
				Impact:  ReplicaOut,
				EndedBy: v1alpha1.WaitsForRepair,
				Check:   check,
				Effect: "It is restarted within about three minutes, except during a recovery or a pause, or with " +
					"healthCheck: Disabled.",
			},
		},
		{
			Code:  "MSSQL3781",
			Name:  NoWorkerThreads,
			Title: "No free worker thread",
			Summary: "SQL Server answers only on its dedicated administrator connection. Usually hundreds of sessions " +
				"wait for one transaction, and occupy all other worker threads. The server is not killed, and " +
				"recovers as soon as that transaction ends.",
			Steps: []Step{
				do("Log in as sa on the administrator connection, find the blocking session in "+
					"sys.dm_os_waiting_tasks, and end it with KILL",
					kubectl("exec", "-it", atReplica, "--", "/opt/mssql-tools18/bin/sqlcmd",
						"-S", "127.0.0.1,1434", "-C", "-U", "sa")),
				restart("If that does not help, restart it"),
			},
			Meaning: Meaning{
				Impact:  ReplicaOut,
				EndedBy: v1alpha1.WaitsForUser,
				Check:   check,
				Effect:  "The server is not restarted automatically.",
			},
		},
		{
			Code:  "MSSQL3782",
			Name:  HealthCheckError,
			Title: "SQL Server reports an error",
			Summary: "SQL Server's own health check, sp_server_diagnostics, reports an error of a component: system " +
				"for severe errors of the server, resource for a lack of memory, or query_processing for queries " +
				"that cannot run. By default only an error of system kills a primary or an instance, and no error " +
				"kills a secondary. The warning ends with the first check without an error.",
			Steps: []Step{
				do("Remove the cause that SQL Server names. To read its log",
					plugin("logs", atServer, atReplica, "--errorlog")),
				restart("If the error stays, restart it"),
			},
			Look:    []string{"The column data of EXEC sp_server_diagnostics has the details."},
			Meaning: Meaning{Standing: Warning, EndedBy: v1alpha1.WaitsForRepair, Check: check},
		},
	}
}
