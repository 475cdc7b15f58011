package tsql

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Endpoint is the database mirroring endpoint of one server (FG 2.1).
type Endpoint struct {
	Name        string
	Port        int32
	Certificate string
	// Witness selects ROLE = WITNESS, the only role that the Express edition can create. Otherwise the role is ALL.
	Witness bool
}

// CreateEndpoint creates and starts the mirroring endpoint, unless the server has one. A server can have only one.
func CreateEndpoint(endpoint Endpoint) string {
	role := "ALL"
	if endpoint.Witness {
		role = "WITNESS"
	}

	return named("CreateEndpoint", sqlIf("NOT EXISTS (SELECT 1 FROM sys.database_mirroring_endpoints)",
		fmt.Sprintf("CREATE ENDPOINT %s STATE = STARTED AS TCP (LISTENER_PORT = %d)"+
			" FOR DATABASE_MIRRORING (ROLE = %s, AUTHENTICATION = CERTIFICATE %s, ENCRYPTION = REQUIRED ALGORITHM AES)",
			Ident(endpoint.Name), endpoint.Port, role, Ident(endpoint.Certificate)))+";")
}

// StartEndpoint starts the mirroring endpoint. The state survives a restart (FG 2.1).
func StartEndpoint(name string) string {
	return namedBatch("StartEndpoint", "ALTER ENDPOINT "+Ident(name)+" STATE = STARTED")
}

// StopEndpoint stops the mirroring endpoint. The replica keeps its role, and the other replicas lose their connection
// to it. The state survives a restart (FG 2.1).
func StopEndpoint(name string) string {
	return namedBatch("StopEndpoint", "ALTER ENDPOINT "+Ident(name)+" STATE = STOPPED")
}

// SetEndpointCertificate makes the endpoint offer another certificate (FG 2.3 step 3).
func SetEndpointCertificate(endpoint, certificate string) string {
	return namedBatch(
		"SetEndpointCertificate",
		fmt.Sprintf("ALTER ENDPOINT %s FOR DATABASE_MIRRORING (AUTHENTICATION = CERTIFICATE %s)",
			Ident(endpoint), Ident(certificate)),
	)
}

// ReconnectEndpoint restarts the endpoint of a replica that is not the primary, which forces a new handshake. If
// certificate is not empty, the endpoint offers that certificate afterwards.
func ReconnectEndpoint(group, endpoint, certificate string) string {
	alter := "ALTER ENDPOINT " + Ident(endpoint)
	statements := []string{alter + " STATE = STOPPED", alter + " STATE = STARTED"}
	if certificate != "" {
		statements = slices.Insert(statements, 0,
			strings.TrimSuffix(SetEndpointCertificate(endpoint, certificate), ";"))
	}

	return named(
		"ReconnectEndpoint",
		Guard{Group: group, Roles: []ag.Role{ag.RoleSecondary, ag.RoleResolving}}.Wrap(statements...),
	)
}

// GrantConnect lets the login that owns the certificate of another replica connect to the endpoint. It can be repeated.
func GrantConnect(endpoint, login string) string {
	return namedBatch("GrantConnect", fmt.Sprintf("GRANT CONNECT ON ENDPOINT::%s TO %s", Ident(endpoint), Ident(login)))
}
