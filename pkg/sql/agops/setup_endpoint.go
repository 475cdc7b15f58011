package agops

import (
	"context"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// stepEndpointAgain gives a member of the group the mirroring endpoint back that was dropped there.
const stepEndpointAgain stepKind = "recreate the endpoint of"

// planDroppedEndpoints needs no primary, because a promotion needs the endpoints. For the safety rules an endpoint that
// returns is a network that is repaired: no fence rests on its absence.
func planDroppedEndpoints(d *draftPlan, snap ag.Snapshot) {
	for i := range snap.Replicas {
		r := &snap.Replicas[i]
		if r.Local.Answered() && r.Local.Role != ag.RoleNone && r.Local.Endpoint == ag.EndpointMissing && !r.Fenced {
			d.steps = append(d.steps, SetupStep{kind: stepEndpointAgain, replica: r.Name})
		}
	}
}

// recreateEndpoint creates the endpoint, and lets the peers connect to it: their permissions went with the old one.
func (s *Setup) recreateEndpoint(ctx context.Context, r *Report, step SetupStep) (SetupResult, error) {
	after := *r
	after.Snapshot.Replicas = slices.Clone(r.Snapshot.Replicas)
	replica := after.Snapshot.Find(step.replica)

	err := s.with(ctx, r, step.replica, createTimeout, func(ctx context.Context, c mssql.Conn) error {
		certificate, err := s.makeEndpoint(ctx, r, replica, c)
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

// distrust has the certificates exchanged again in a later pass, however the step before it ends.
func (e *Engine) distrust(uid string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.trust, uid)
}
