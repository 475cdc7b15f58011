package status

// maxRecoveries is how many are listed without -v.
const maxRecoveries = 10

func (t *text) outage() {
	switch o := t.d.Outage; {
	case o == nil:
	case o.Long():
		t.row("Failover adds", "%s", o.RedoText())
		t.row("", "%s", o.RollbackText())
	default:
		t.row("Failover adds", "%s", o)
	}
}

func (t *text) recoveries() {
	for i, r := range t.d.Recoveries {
		if i == 0 {
			t.section("Recovery")
		}

		if i == maxRecoveries && t.o.Verbose == 0 {
			t.line("  and %d more; -v lists all", len(t.d.Recoveries)-i)
			return
		}

		t.line("  %s  %s is %s: %s", r.Replica, r.Database, r.Kind, r.Text())
	}
}
