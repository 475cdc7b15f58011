package agops

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// endpointName is the name of the mirroring endpoints that the operator creates. An existing endpoint keeps its name.
const endpointName = "kubectl_mssql_mirroring"

// certificateYears is how long an endpoint certificate is valid. It is trusted
// by being known to the peers, not by its dates.
const certificateYears = 10

// trustFacts are the objects on a server with which endpoints authenticate each other (FG 2).
type trustFacts struct {
	hasMasterKey bool
	certificates []certificate
	logins       []string
}

type certificate struct {
	name          string
	thumbprint    []byte
	hasPrivateKey bool
}

func (f trustFacts) findCertificate(name string) *certificate {
	for i := range f.certificates {
		if strings.EqualFold(f.certificates[i].name, name) {
			return &f.certificates[i]
		}
	}

	return nil
}

// readTrust reads whether a server has a master key, and its certificates and their logins.
func readTrust(ctx context.Context, conn mssql.Conn) (trustFacts, error) {
	results, err := conn.Query(ctx, tsql.EndpointTrust())
	if err != nil {
		return trustFacts{}, err
	}

	if len(results) != tsql.EndpointTrustSets {
		return trustFacts{}, &ag.Error{
			Kind:    ag.ErrUnknown,
			Message: "the server answered the question for its certificates with the wrong number of result sets",
		}
	}

	var facts trustFacts
	// The three result sets are the number of master keys, the certificates, and the logins.
	for _, row := range results[0].All() {
		facts.hasMasterKey = row.Int("master_keys") > 0
	}

	for _, row := range results[1].All() {
		// The column says how the private key is encrypted, and is NA if there is none.
		key := row.Text("private_key")
		facts.certificates = append(facts.certificates, certificate{
			name:          row.Text("name"),
			thumbprint:    row.Bytes("thumbprint"),
			hasPrivateKey: key != "" && key != "NA",
		})
	}

	for _, row := range results[2].All() {
		facts.logins = append(facts.logins, row.Text("name"))
	}

	return facts, nil
}

// makeEndpoints creates a mirroring endpoint on every responding server that has none. Each server gets a certificate
// of its own, whose private key never leaves it.
func (s *Setup) makeEndpoints(ctx context.Context, report *Report) error {
	for i := range report.Snapshot.Replicas {
		replica := &report.Snapshot.Replicas[i]
		if replica.Local.Reach != ag.ReachOK || replica.Local.Endpoint != ag.EndpointMissing {
			continue
		}

		err := s.withSession(ctx, report, replica.Name, createTimeout,
			func(ctx context.Context, conn mssql.Conn) error {
				_, err := s.makeEndpoint(ctx, report, replica, conn)
				return err
			})
		if err != nil {
			return prefixWithReplica(replica.Name, err)
		}
	}

	return nil
}

// makeEndpoint creates a server's mirroring endpoint, and before it the master key and the certificate if they are
// missing. It returns the name of the certificate.
func (s *Setup) makeEndpoint(
	ctx context.Context,
	report *Report,
	replica *ag.Replica,
	conn mssql.Conn,
) (string, error) {
	facts, err := readTrust(ctx, conn)
	if err != nil {
		return "", markNeverSent(err)
	}

	if !facts.hasMasterKey {
		password, err := s.generatePassword()
		if err != nil {
			return "", err
		}

		if err := conn.Exec(ctx, tsql.CreateMasterKey(password)); err != nil {
			return "", err
		}
	}

	now := s.Clock.Now().UTC()
	name := findOwnCertificate(facts, replica.Name)
	if name == "" {
		name = certificateName(replica.Name, now)
		if err := conn.Exec(ctx, createCertificateStatement(name, replica.Name, now)); err != nil {
			return "", err
		}
	}

	address := replicaSpec(report.Policy, replica.Name).URL
	port, err := portOf(address)
	if err != nil {
		return "", &ag.Error{
			Kind:    ag.ErrGuard,
			Message: fmt.Sprintf("the endpoint URL %q of %s names no port: %v", address, replica.Name, err),
		}
	}

	return name, conn.Exec(ctx, tsql.CreateEndpoint(tsql.Endpoint{
		Name:        endpointName,
		Port:        port,
		Certificate: name,
		Witness:     replica.Local.Express, // Express can create an endpoint only in the role WITNESS.
	}))
}

// createCertificateStatement returns the statement that creates an endpoint certificate. The validity begins a day
// early, because the clocks of peers may be behind.
func createCertificateStatement(name, server string, now time.Time) string {
	return tsql.CreateCertificate(name, server, now.AddDate(0, 0, -1), now.AddDate(certificateYears, 0, 0))
}

// exportCertificate reads the public part of a certificate.
func exportCertificate(ctx context.Context, conn mssql.Conn, name string) ([]byte, error) {
	results, err := conn.Query(ctx, tsql.ExportCertificate(name))
	if err != nil {
		return nil, err
	}

	if len(results) != 1 || len(results[0].Rows) != 1 || len(results[0].Row(0).Bytes(tsql.ExportedColumn)) == 0 {
		return nil, &ag.Error{Kind: ag.ErrGuard, Message: "the public part of certificate " + name + " cannot be read"}
	}

	return results[0].Row(0).Bytes(tsql.ExportedColumn), nil
}

// portOf returns the port of an endpoint URL of the form TCP://host:port.
func portOf(endpointURL string) (int32, error) {
	parsed, err := url.Parse(endpointURL)
	if err != nil {
		return 0, err
	}

	port, err := strconv.ParseUint(parsed.Port(), 10, 16)

	return int32(port), err
}

// generatePassword generates a throwaway password that satisfies every password policy.
func (s *Setup) generatePassword() (string, error) {
	randomBytes := make([]byte, 24)
	if err := s.Random(randomBytes); err != nil {
		return "", &ag.Error{Kind: ag.ErrUnknown, Message: "make a random password: " + err.Error()}
	}

	return "Aa1!" + base64.RawURLEncoding.EncodeToString(randomBytes), nil
}

// endpointOwner is a server with an endpoint, in an exchange of certificates.
type endpointOwner struct {
	replica *ag.Replica
	facts   trustFacts
	// der is the public part of the endpoint's certificate.
	der []byte
}

// exchangeTrust makes every server that responds trust the endpoint certificates of all others that respond. Only
// public parts are copied. It is idempotent, and cheap when nothing is missing: two reads and a grant for each server.
func (s *Setup) exchangeTrust(ctx context.Context, report *Report) error {
	ctx, cancel := context.WithTimeout(ctx, createTimeout)
	defer cancel()

	owners, err := s.readEndpointOwners(ctx, report)
	if err != nil {
		return err
	}

	for _, owner := range owners {
		batch := trustBatch(owner, owners)
		if batch == "" {
			continue
		}

		err := s.withSession(ctx, report, owner.replica.Name, statementTimeout,
			func(ctx context.Context, conn mssql.Conn) error {
				return conn.Exec(ctx, batch)
			})
		if err != nil {
			return prefixWithReplica(owner.replica.Name, err)
		}
	}

	return nil
}

// readEndpointOwners reads the certificates of every server that responds, has an endpoint, and is not removed from
// the group.
func (s *Setup) readEndpointOwners(ctx context.Context, report *Report) ([]*endpointOwner, error) {
	var owners []*endpointOwner
	for i := range report.Snapshot.Replicas {
		replica := &report.Snapshot.Replicas[i]

		hasEndpoint := replica.Local.Reach == ag.ReachOK && replica.Local.Endpoint != ag.EndpointMissing
		if !hasEndpoint || s.isRemoved(report, replica.Name) {
			continue
		}

		if replica.Local.EndpointCertificate == "" {
			return nil, &ag.Error{
				Kind: ag.ErrGuard,
				Message: replica.Name +
					": its mirroring endpoint does not authenticate by certificate, or the login may not see it",
			}
		}

		owner := &endpointOwner{replica: replica}
		err := s.withSession(ctx, report, replica.Name, statementTimeout,
			func(ctx context.Context, conn mssql.Conn) error {
				var err error
				if owner.facts, err = readTrust(ctx, conn); err != nil {
					return err
				}

				owner.der, err = exportCertificate(ctx, conn, replica.Local.EndpointCertificate)

				return err
			})
		if err != nil {
			return nil, prefixWithReplica(replica.Name, markNeverSent(err))
		}

		owners = append(owners, owner)
	}

	return owners, nil
}

// trustBatch returns the T-SQL that makes one server trust the endpoint certificates of all its peers. Trusting a peer
// takes three things: its certificate, a login for it, and the right to connect to the endpoint. A certificate that has
// the peer's name but another thumbprint is replaced.
func trustBatch(server *endpointOwner, allServers []*endpointOwner) string {
	endpoint := server.replica.Local.EndpointName

	var batches []string
	for _, peer := range allServers {
		if peer == server {
			continue
		}

		name := peer.replica.Local.EndpointCertificate
		existing := server.facts.findCertificate(name)
		hasLogin := slices.ContainsFunc(server.facts.logins, func(login string) bool {
			return strings.EqualFold(login, name)
		})

		var peerThumbprint []byte
		if original := peer.facts.findCertificate(name); original != nil {
			peerThumbprint = original.thumbprint
		}

		switch {
		case existing != nil && existing.hasPrivateKey:
			// The server's own certificate has the name of the peer's, and must not be replaced. If the two differ,
			// the failing connection shows that.
		case existing != nil && !bytes.Equal(existing.thumbprint, peerThumbprint):
			batches = append(batches, tsql.DropTrust(name), tsql.TrustCertificate(name, peer.der, endpoint))
		case existing == nil || !hasLogin:
			batches = append(batches, tsql.TrustCertificate(name, peer.der, endpoint))
		default:
			// The grant is always repeated, because a crash between the login and the grant leaves no trace.
			batches = append(batches, tsql.GrantConnect(endpoint, name))
		}
	}

	return strings.Join(batches, "\n")
}

// prefixWithReplica returns a copy of a non-nil error whose message begins with the replica's name.
func prefixWithReplica(replica string, err error) error {
	failure := *asSetupError(err)
	failure.Message = replica + ": " + failure.Message

	return &failure
}
