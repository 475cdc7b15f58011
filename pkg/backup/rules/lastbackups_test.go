package rules

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestWhyNoLastBackup_OnlyAnOnlineDatabaseIsReady(t *testing.T) {
	t.Parallel()

	states := []string{"in STANDBY", "not open", "not ONLINE"}
	for _, state := range ag.DatabaseStates {
		if state != ag.DatabaseOnline && state != "" {
			states = append(states, string(state))
		}
	}

	database := Database{Facts: Facts{Name: "orders", Simple: true}}
	if unready := database.WhyNoLastBackup(Situation{}); unready != nil {
		t.Errorf("an online database is not ready: %+v", unready)
	}

	for _, state := range states {
		database.State = state

		if database.WhyNoLastBackup(Situation{}) == nil {
			t.Errorf("a database that is %s is ready", state)
		}
	}
}
