package agops

import (
	"bytes"
	"context"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/rotation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// rotationSteps sends the statements of a rotation to the servers of one report.
type rotationSteps struct {
	setup  *Setup
	report *Report
}

// runStep carries out one step of replacing an endpoint certificate: prepare a new one, switch an endpoint to it, or
// drop the old ones. Only the step Prepare returns a name, that of the new certificate.
func (s rotationSteps) runStep(ctx context.Context, step rotation.Step) (string, error) {
	if step.Kind == rotation.Drop {
		return "", s.dropObsolete(ctx, step)
	}

	replica := s.report.Snapshot.Find(step.Replica)
	endpoint := replica.Local.EndpointName
	switch {
	case step.Kind == rotation.Prepare:
		return s.prepareCertificate(ctx, replica)
	case step.StepsAside:
		// The instance manager restarts the endpoint, after the primary has stopped requiring this replica for commits.
		_, err := s.setup.awaitTask(ctx, s.report, replica, rotationTimeout, ag.Task{
			ID:        fmt.Sprintf("reconnect/%d", s.report.Now.Unix()),
			Kind:      ag.TaskReconnect,
			AGUID:     s.report.Policy.UID,
			Epoch:     s.report.Authority.Epoch,
			Reconnect: &ag.ReconnectTask{Endpoint: endpoint, Certificate: step.Certificate},
		})

		return "", err
	case step.Kind == rotation.Offer || replica.Local.Role == ag.RolePrimary:
		// The endpoint gets the certificate without being restarted.
		return "", s.execBatch(ctx, replica, tsql.SetEndpointCertificate(endpoint, step.Certificate))
	}

	// A secondary's endpoint is also restarted, so that it reconnects with the certificate.
	return "", s.execBatch(ctx, replica, tsql.ReconnectEndpoint(s.report.Policy.GroupName, endpoint, step.Certificate))
}

func (s rotationSteps) execBatch(ctx context.Context, replica *ag.Replica, batch string) error {
	return s.withSession(ctx, replica, func(ctx context.Context, conn mssql.Conn) error {
		return mssql.ExecGuarded(ctx, conn, batch)
	})
}

// withSession calls do with a new session of a replica, and adds the replica's name to an error.
func (s rotationSteps) withSession(
	ctx context.Context,
	replica *ag.Replica,
	do func(context.Context, mssql.Conn) error,
) error {
	if err := s.setup.withSession(ctx, s.report, replica.Name, statementTimeout, do); err != nil {
		return prefixWithReplica(replica.Name, err)
	}

	return nil
}

// prepareCertificate has a server create its next certificate, and has every other server that responds trust it. It
// returns the name of the certificate.
func (s rotationSteps) prepareCertificate(ctx context.Context, owner *ag.Replica) (string, error) {
	var next certificate
	var der []byte

	err := s.withSession(ctx, owner, func(ctx context.Context, conn mssql.Conn) (err error) {
		next, err = s.ensureNextCertificate(ctx, conn, owner)
		if err != nil {
			return err
		}

		der, err = exportCertificate(ctx, conn, next.name)

		return err
	})
	if err != nil {
		return "", err
	}

	for i := range s.report.Snapshot.Replicas {
		peer := &s.report.Snapshot.Replicas[i]
		if peer == owner || !rotation.Responds(peer) {
			continue
		}

		err := s.withSession(ctx, peer, func(ctx context.Context, conn mssql.Conn) error {
			return trustPeerCertificate(ctx, conn, next, der, peer.Local.EndpointName)
		})
		if err != nil {
			return "", err
		}
	}

	return next.name, nil
}

// ensureNextCertificate returns the server's next certificate, which it creates unless an earlier attempt has.
func (s rotationSteps) ensureNextCertificate(
	ctx context.Context,
	conn mssql.Conn,
	owner *ag.Replica,
) (certificate, error) {
	facts, err := readTrust(ctx, conn)
	if err != nil {
		return certificate{}, err
	}

	dates, err := mssql.Rows(conn.Query(ctx, tsql.CertificateDates()))
	if err != nil {
		return certificate{}, err
	}

	var stored []rotation.StoredCertificate
	for _, row := range dates {
		if cert := facts.findCertificate(row.Text("name")); cert != nil && cert.hasPrivateKey {
			stored = append(stored, rotation.StoredCertificate{Name: cert.name, Expiry: row.Time("expiry_date")})
		}
	}

	name := rotation.SuccessorName(owner, stored, s.report.Policy, s.report.Now)
	if err := conn.Exec(ctx, createCertificateStatement(name, owner.Name, s.report.Now)); err != nil {
		return certificate{}, err
	}

	if facts, err = readTrust(ctx, conn); err != nil {
		return certificate{}, err
	}

	if created := facts.findCertificate(name); created != nil && created.hasPrivateKey {
		return *created, nil
	}

	return certificate{}, &ag.Error{
		Kind:    ag.ErrGuard,
		Message: "certificate " + name + " is missing or has no private key",
	}
}

// trustPeerCertificate imports a peer's certificate, and checks by its thumbprint that the server has this very one.
func trustPeerCertificate(ctx context.Context, conn mssql.Conn, peer certificate, der []byte, endpoint string) error {
	if err := conn.Exec(ctx, tsql.TrustCertificate(peer.name, der, endpoint)); err != nil {
		return err
	}

	facts, err := readTrust(ctx, conn)
	if err != nil {
		return err
	}

	imported := facts.findCertificate(peer.name)
	if imported == nil || !bytes.Equal(imported.thumbprint, peer.thumbprint) {
		return &ag.Error{
			Kind: ag.ErrGuard,
			Message: "it has another certificate with the name " + peer.name +
				". Drop that certificate and its login there",
		}
	}

	return nil
}

// dropObsolete drops, on all servers, the certificates that no endpoint uses any more.
func (s rotationSteps) dropObsolete(ctx context.Context, step rotation.Step) error {
	dropOnServer := func(ctx context.Context, conn mssql.Conn) error {
		facts, err := readTrust(ctx, conn)
		if err != nil {
			return err
		}

		var drops []string
		for _, cert := range facts.certificates {
			if rotation.IsObsolete(cert.name, s.report.Snapshot, step.DropCreatedUpTo) {
				drops = append(drops, tsql.DropTrust(cert.name))
			}
		}

		if len(drops) == 0 {
			return nil
		}

		return conn.Exec(ctx, strings.Join(drops, "\n"))
	}

	for i := range s.report.Snapshot.Replicas {
		if err := s.withSession(ctx, &s.report.Snapshot.Replicas[i], dropOnServer); err != nil {
			return err
		}
	}

	return nil
}
