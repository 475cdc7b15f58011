package agops

import (
	"context"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// stepRecreateEndpoint recreates the mirroring endpoint of a replica on which it was dropped.
const stepRecreateEndpoint stepKind = "recreate the endpoint of"

// planDroppedEndpoints plans to recreate the endpoint of each replica on which it was dropped. It does so even without
// a primary, because a promotion needs the endpoints. That is safe, because fencing never relies on a missing endpoint.
func planDroppedEndpoints(draft *draftPlan, snapshot ag.Snapshot) {
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]

		hasGroup := replica.Local.Responded() && replica.Local.Role != ag.RoleNone
		if hasGroup && replica.Local.Endpoint == ag.EndpointMissing && !replica.Fenced {
			draft.addStep(SetupStep{kind: stepRecreateEndpoint, replica: replica.Name})
		}
	}
}

// recreateEndpoint creates the endpoint, and lets the peers connect to it again. Their permissions were dropped with
// the old endpoint.
func (s *Setup) recreateEndpoint(ctx context.Context, report *Report, step SetupStep) (SetupResult, error) {
	// exchangeTrust skips a replica without an endpoint, so it gets a copy of the report that shows the new one.
	updated := *report
	updated.Snapshot.Replicas = slices.Clone(report.Snapshot.Replicas)
	replica := updated.Snapshot.Find(step.replica)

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

	events := []ag.Event{{
		Type:    ag.EventWarning,
		Reason:  ag.EventRecoveryStep,
		Message: "recreated the mirroring endpoint of " + step.replica + ", which was dropped",
	}}

	return SetupResult{Events: events}, s.exchangeTrust(ctx, &updated)
}

// forgetTrust forgets which servers of a group have exchanged certificates, so that a later pass exchanges them again
// even if the current step fails halfway.
func (e *Engine) forgetTrust(uid string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.trust, uid)
}
