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
	setup *Setup
	r     *Report
}

// take carries out a step. It returns the certificate that the step has prepared, if any.
func (s rotationSteps) take(ctx context.Context, step rotation.Step) (string, error) {
	if step.Kind == rotation.Drop {
		return "", s.dropObsolete(ctx, step)
	}

	replica := s.r.Snapshot.Find(step.Replica)
	endpoint := replica.Local.EndpointName
	switch {
	case step.Kind == rotation.Prepare:
		return s.prepare(ctx, replica)
	case step.Aside:
		_, err := s.setup.task(ctx, s.r, replica, rotationTimeout, ag.Task{
			ID:        fmt.Sprintf("reconnect/%d", s.r.Now.Unix()),
			Kind:      ag.TaskReconnect,
			AGUID:     s.r.Policy.UID,
			Epoch:     s.r.Authority.Epoch,
			Reconnect: &ag.ReconnectTask{Endpoint: endpoint, Certificate: step.Certificate},
		})

		return "", err
	case step.Kind == rotation.Offer || replica.Local.Role == ag.RolePrimary:
		return "", s.exec(ctx, replica, tsql.SetEndpointCertificate(endpoint, step.Certificate))
	}

	return "", s.exec(ctx, replica, tsql.ReconnectEndpoint(s.r.Policy.Group, endpoint, step.Certificate))
}

func (s rotationSteps) exec(ctx context.Context, r *ag.Replica, batch string) error {
	return s.on(ctx, r, func(ctx context.Context, c mssql.Conn) error { return mssql.ExecGuarded(ctx, c, batch) })
}

func (s rotationSteps) on(ctx context.Context, r *ag.Replica, do func(context.Context, mssql.Conn) error) error {
	if err := s.setup.with(ctx, s.r, r.Name, statementTimeout, do); err != nil {
		return inReplica(r.Name, err)
	}

	return nil
}

// prepare has a server create its next certificate, and every other one that responds trust it.
func (s rotationSteps) prepare(ctx context.Context, owner *ag.Replica) (string, error) {
	var next certificate

	var der []byte
	err := s.on(ctx, owner, func(ctx context.Context, c mssql.Conn) (err error) {
		if next, err = s.successor(ctx, c, owner); err == nil {
			der, err = exportCertificate(ctx, c, next.name)
		}

		return err
	})
	for i := range s.r.Snapshot.Replicas {
		if peer := &s.r.Snapshot.Replicas[i]; err == nil && peer != owner && rotation.Responds(peer) {
			err = s.on(ctx, peer, func(ctx context.Context, c mssql.Conn) error {
				return trust(ctx, c, next, der, peer.Local.EndpointName)
			})
		}
	}

	if err != nil {
		return "", err
	}

	return next.name, nil
}

// successor returns the server's next certificate, which it creates unless an earlier attempt has.
func (s rotationSteps) successor(ctx context.Context, c mssql.Conn, owner *ag.Replica) (certificate, error) {
	facts, err := readTrust(ctx, c)
	if err != nil {
		return certificate{}, err
	}

	var stored []rotation.Stored
	for _, x := range facts.certificates {
		if x.private {
			stored = append(stored, rotation.Stored{Name: x.name, Expiry: x.expiry})
		}
	}

	name := rotation.Successor(owner, stored, s.r.Policy, s.r.Now)
	if err := c.Exec(ctx, createCertificate(name, owner.Name, s.r.Now)); err != nil {
		return certificate{}, err
	}

	if facts, err = readTrust(ctx, c); err != nil {
		return certificate{}, err
	}

	if made := facts.find(name); made != nil && made.private {
		return *made, nil
	}

	return certificate{}, &ag.Error{
		Kind:    ag.ErrGuard,
		Message: "certificate " + name + " is missing or has no private key",
	}
}

// trust imports a peer's certificate, and checks by its thumbprint that the server has this very one.
func trust(ctx context.Context, c mssql.Conn, peer certificate, der []byte, endpoint string) error {
	if err := c.Exec(ctx, tsql.TrustCertificate(peer.name, der, endpoint)); err != nil {
		return err
	}

	facts, err := readTrust(ctx, c)
	if err != nil {
		return err
	}

	if mine := facts.find(peer.name); mine == nil || !bytes.Equal(mine.thumbprint, peer.thumbprint) {
		return &ag.Error{
			Kind: ag.ErrGuard,
			Message: "it has another certificate with the name " + peer.name +
				". Drop that certificate and its login there",
		}
	}

	return nil
}

// dropObsolete removes the certificates that no endpoint offers any more from all servers.
func (s rotationSteps) dropObsolete(ctx context.Context, step rotation.Step) error {
	for i := range s.r.Snapshot.Replicas {
		err := s.on(ctx, &s.r.Snapshot.Replicas[i], func(ctx context.Context, c mssql.Conn) error {
			facts, err := readTrust(ctx, c)
			var drops []string
			for _, x := range facts.certificates {
				if rotation.Obsolete(x.name, s.r.Snapshot, step.UpTo) {
					drops = append(drops, tsql.DropTrust(x.name))
				}
			}

			if len(drops) == 0 {
				return err
			}

			return c.Exec(ctx, strings.Join(drops, "\n"))
		})
		if err != nil {
			return err
		}
	}

	return nil
}
