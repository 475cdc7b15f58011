package status

// maxRecoveries is how many database recoveries are listed without -v.
const maxRecoveries = 10

// printOutageEstimate prints how much time the recovery of the databases would add to a failover now.
func (t *textPrinter) printOutageEstimate() {
	switch outage := t.doc.Outage; {
	case outage == nil: // no replica can take over, so there is no estimate
	case outage.Long():
		t.printRow("Failover adds", "%s", outage.RedoText())
		t.printRow("", "%s", outage.RollbackText())
	default:
		t.printRow("Failover adds", "%s", outage)
	}
}

// printRecoveries prints the progress of the database copies that SQL Server recovers, reverts or rolls back.
func (t *textPrinter) printRecoveries() {
	for i, recovery := range t.doc.Recoveries {
		if i == 0 {
			t.startSection("Recovery")
		}

		if i == maxRecoveries && t.options.Verbose == 0 {
			t.printLine("  and %d more; -v lists all", len(t.doc.Recoveries)-i)
			return
		}

		t.printLine("  %s  %s is %s: %s", recovery.Replica, recovery.Database, recovery.Kind, recovery.Text())
	}
}
