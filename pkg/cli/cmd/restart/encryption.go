package restart

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/connection"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// sessionsTimeout limits the login to one replica and the query for its sessions.
	sessionsTimeout = 10 * time.Second
	maxNamedClients = 10
)

// addForcedEncryption says in the plan if the restart makes SQL Server force encryption, and names the clients that do
// not encrypt. It records that in o.plansEncryption, so that the request asks for it. Only a restart of all replicas
// does so.
func (o *Options) addForcedEncryption(ctx context.Context, plan *change.Plan) {
	replicas := o.View.ReplicaNames()

	restartsAll := o.Target == "" || len(replicas) == 1
	if !restartsAll || o.View.Status().ClientEncryption != v1alpha1.ClientEncryptionPending {
		return
	}

	o.plansEncryption = true
	plan.Add("clients", "must encrypt from now on, also if you cancel after the first replica; some drivers then need "+
		`ca.crt. To keep plaintext, first set network.forceencryption to "0" in spec.mssqlConf`)

	admin, err := connection.AsAdmin(ctx, &o.Call)
	if err != nil {
		plan.Add("plaintext", "unknown: %v", err)
		return
	}

	for _, replica := range replicas {
		for _, line := range describeUnencrypted(ctx, admin, replica) {
			plan.Add("plaintext", "%s: %s", replica, line)
		}
	}
}

// describeUnencrypted returns a line for each client with unencrypted sessions on a replica, or one that says that
// there is none or that this is unknown.
func describeUnencrypted(ctx context.Context, admin *connection.Admin, replica string) []string {
	ctx, cancel := context.WithTimeout(ctx, sessionsTimeout)
	defer cancel()

	rows, err := admin.UnencryptedSessions(ctx, replica)
	if err != nil {
		return []string{"unknown: " + err.Error()}
	}

	if len(rows) == 0 {
		return []string{"no session at this moment"}
	}

	sessions := map[string]int{}
	for _, row := range rows {
		// A client chooses these names, so they are quoted.
		sessions[fmt.Sprintf("login %q, host %q, program %q",
			row.Text(tsql.SessionLogin), row.Text(tsql.SessionHost), row.Text(tsql.SessionProgram))]++
	}

	var lines []string
	for _, client := range slices.Sorted(maps.Keys(sessions)) {
		lines = append(lines, humanize.Count(sessions[client], "session")+" of "+client)
	}

	return humanize.First(lines, maxNamedClients)
}
