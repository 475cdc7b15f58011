package agops

import "testing"

// TestSetupSteps_KeepTheirNames: status.memory.setup counts attempts by these names. Under
// another name an older release's count begins anew.
func TestSetupSteps_KeepTheirNames(t *testing.T) {
	t.Parallel()

	for want, s := range map[string]SetupStep{
		"make endpoints":                   {kind: stepMakeEndpoints},
		"grant the lease to ag-0":          {kind: stepGrantLease, replica: "ag-0"},
		"create group on ag-0":             {kind: stepCreate, replica: "ag-0"},
		"confirm the group on ag-0":        {kind: stepConfirmCreation, replica: "ag-0"},
		"adopt the group on ag-0":          {kind: stepAdopt, replica: "ag-0"},
		"add replica ag-1":                 {kind: stepAddReplica, replica: "ag-1"},
		"join ag-1":                        {kind: stepJoin, replica: "ag-1"},
		"change availability mode of ag-1": {kind: stepChangeMode, replica: "ag-1"},
		"take out of the commit rule ag-1": {kind: stepLeaveRule, replica: "ag-1"},
		"change readability of ag-1":       {kind: stepSetReadable, replica: "ag-1"},
		"add database app":                 {kind: stepAddDatabase, replica: "ag-0", database: "app"},
		"seed again to app ag-1":           {kind: stepRestartSeeding, replica: "ag-1", database: "app"},
		"set commit rule on ag-0":          {kind: stepSetRequiredSecondaries, replica: "ag-0"},
		"recognise the group on ag-0":      {kind: stepMarkInitialized, replica: "ag-0"},
	} {
		if got := s.String(); got != want {
			t.Errorf("%q was %q in an earlier release", got, want)
		}
	}
}
