package agops

import (
	"context"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// stepRecreateEndpoint gives a member of the group the mirroring endpoint back that was dropped there.
const stepRecreateEndpoint stepKind = "recreate the endpoint of"

// planDroppedEndpoints needs no primary, because a promotion needs the endpoints. For the safety rules an endpoint that
// returns is a network that is repaired: no fence rests on its absence.
func planDroppedEndpoints(draft *draftPlan, snapshot ag.Snapshot) {
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		if replica.Local.Answered() &&
			replica.Local.Role != ag.RoleNone &&
			replica.Local.Endpoint == ag.EndpointMissing &&
			!replica.Fenced {
			draft.steps = append(draft.steps, SetupStep{kind: stepRecreateEndpoint, replica: replica.Name})
		}
	}
}

// recreateEndpoint creates the endpoint, and lets the peers connect to it: their permissions went with the old one.
func (s *Setup) recreateEndpoint(ctx context.Context, report *Report, step SetupStep) (SetupResult, error) {
	after := *report
	after.Snapshot.Replicas = slices.Clone(report.Snapshot.Replicas)
	replica := after.Snapshot.Find(step.replica)

	err := s.withSession(ctx, report, step.replica, createTimeout, func(ctx context.Context, conn mssql.Conn) error {
		certificate, err := s.makeEndpoint(ctx, report, replica, conn)
		replica.Local.Endpoint = ag.EndpointStarted
		replica.Local.EndpointName = endpointName
		replica.Local.EndpointCertificate = certificate

		return err
	})
	if err != nil {
		return SetupResult{}, err
	}

	told := []ag.Event{{
		Type:    ag.EventWarning,
		Reason:  ag.EventRecoveryStep,
		Message: "recreated the mirroring endpoint of " + step.replica + ", which was dropped",
	}}

	return SetupResult{Events: told}, s.exchangeTrust(ctx, &after)
}

// forgetTrust has the certificates exchanged again in a later pass, however the step before it ends.
func (e *Engine) forgetTrust(uid string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.trust, uid)
}
