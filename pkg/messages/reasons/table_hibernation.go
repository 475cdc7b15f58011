package reasons

// hibernationEntries explains the steps of a hibernation. Codes from 0090 to 0099.
func hibernationEntries() []Entry {
	follow := []string{"kubectl mssql status NAME -w"}

	return []Entry{
		{
			Code:  "MSSQL0090",
			Name:  "HibernationWaits",
			Title: "Hibernation waits",
			Summary: "A hibernation, which stops all servers and keeps their volumes, was requested, but the servers " +
				"still run. The operator waits while an operation is in progress, a synchronous replica is behind, " +
				"or the resource is paused. It also does not stop a server that has database files outside its " +
				"volumes.",
			Look: []string{"kubectl mssql status NAME"},
			Do: []string{
				"An operation in progress needs no action. Remove any other cause that the message names.",
				"To withdraw the request: kubectl mssql wake NAME",
			},
		},
		{
			Code:  "MSSQL0091",
			Name:  "Hibernating",
			Title: "Hibernation in progress",
			Summary: "The operator takes the last log backups, and stops the primary and then the other servers. " +
				"It waits until each one is confirmed to have stopped.",
			Look: follow,
			Do:   []string{"No action needed. Do not shut down or remove the nodes until the phase is Hibernated."},
		},
		{
			Code:  "MSSQL0092",
			Name:  "Hibernated",
			Title: "Hibernated",
			Summary: "The annotation kubectl-mssql.io/hibernated keeps all servers stopped. " +
				"The data stays on the volumes, and no backups are taken.",
			Look: []string{"kubectl mssql status NAME"},
			Do:   []string{"To start the servers again: kubectl mssql wake NAME"},
		},
		{
			Code:    "MSSQL0093",
			Name:    "Waking",
			Title:   "Waking from hibernation",
			Summary: "The operator is starting the servers after a hibernation.",
			Look:    follow,
			Do: []string{"No action needed. If the start fails or takes more than 5 minutes, the status says " +
				"what is missing."},
		},
		{
			Code:    "MSSQL0094",
			Name:    "Awake",
			Title:   "Not hibernated",
			Summary: "The latest hibernation has ended, or was withdrawn.",
			Do:      []string{"No action needed."},
		},
	}
}
