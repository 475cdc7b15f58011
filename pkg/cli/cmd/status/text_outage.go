package status

// maxRecoveries is how many are listed without -v.
const maxRecoveries = 10

func (t *textPrinter) printOutageEstimate() {
	switch o := t.doc.Outage; {
	case o == nil:
	case o.Long():
		t.printRow("Failover adds", "%s", o.RedoText())
		t.printRow("", "%s", o.RollbackText())
	default:
		t.printRow("Failover adds", "%s", o)
	}
}

func (t *textPrinter) printRecoveries() {
	for i, r := range t.doc.Recoveries {
		if i == 0 {
			t.startSection("Recovery")
		}

		if i == maxRecoveries && t.options.Verbose == 0 {
			t.printLine("  and %d more; -v lists all", len(t.doc.Recoveries)-i)
			return
		}

		t.printLine("  %s  %s is %s: %s", r.Replica, r.Database, r.Kind, r.Text())
	}
}
