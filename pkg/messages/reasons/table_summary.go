package reasons

// summary explains the reasons that sum up the state of a server.
func summary() []Entry {
	follow := []string{"kubectl mssql status NAME -w"}
	return []Entry{
		{
			"MSSQL0081", "SwitchingOver", "Switchover in progress",
			"The operator is moving the primary to another replica. Writes pause for some seconds, and no data is lost.",
			follow, []string{"Wait."},
		},
		{
			"MSSQL2081", "FailingOver", "Failover in progress",
			"The group has no writable primary. The operator is waiting for the primary to return, or is promoting another replica.",
			follow, []string{"Wait. If no replica can be promoted, the phase turns to Blocked and names the cause."},
		},
		{
			"MSSQL1022", "NodeNotReady", "Node of an instance not ready",
			"The instance's node is not Ready. Its server may still be running there, so no other pod gets the volume.",
			[]string{"kubectl get nodes"},
			[]string{
				"Bring the node back. The instance then continues by itself.",
				"Only if the machine is certainly powered off: kubectl taint node NODE node.kubernetes.io/out-of-service=nodeshutdown:NoExecute",
				nodeGone,
			},
		},
		{
			"MSSQL1023", "DatabaseRecovering", "Database in recovery",
			"SQL Server is recovering a database, as it does after a crash. Clients cannot open it yet, but can use the other databases.",
			[]string{"See the progress: kubectl mssql logs NAME --errorlog"}, []string{"Wait. A restart begins the recovery again."},
		},
		{
			"MSSQL1024", "DatabaseOffline", "Database offline",
			"A person has taken a database offline. Clients cannot open it, and it is not backed up.",
			[]string{"kubectl mssql database list NAME"}, []string{"Set it ONLINE with ALTER DATABASE, or drop it if it is no longer needed."},
		},
		{
			"MSSQL1052", "VolumeFull", "Volume full",
			"A volume has no space left for a file to grow. If it holds data, logs or tempdb, writes can fail on a primary or an instance (Msg 9002 or 1105), and a secondary can stop applying changes.",
			[]string{"kubectl mssql status NAME"},
			[]string{"Expand the volumes, which also works while they are full: kubectl mssql resize NAME --storage SIZE"},
		},
	}
}
