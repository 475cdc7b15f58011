package engine

import "time"

// mirroringEndpointID is the endpoint_id of the first user endpoint.
const mirroringEndpointID = 65536

// CreateEndpoint runs CREATE ENDPOINT. A server has only one mirroring endpoint, so a second gets Msg 7862 (FG 2.1).
func (in *Instance) CreateEndpoint(now time.Time, id SessionID, spec EndpointSpec) error {
	in.advanceTo(now)

	session := in.sessionByID(id)
	if !in.hasServerPermission(session, "CREATE ENDPOINT") {
		return msg(15247, 16, 1, "User does not have permission to perform this action.")
	}

	if in.server.Endpoint != nil {
		return msg(7862, 16, 1,
			"An endpoint of the requested type already exists. Only one endpoint of this type is supported. "+
				"Use ALTER ENDPOINT or DROP the existing endpoint and execute the CREATE ENDPOINT statement.")
	}

	endpoint := &MirroringEndpoint{
		ID:         mirroringEndpointID,
		Name:       spec.Name,
		Owner:      session.login,
		State:      EndpointStopped,
		Role:       3,
		Encryption: true,
	}
	if spec.Port == nil || *spec.Port < 1 || *spec.Port > 65535 {
		return msg(102, 15, 1, "Incorrect syntax near 'LISTENER_PORT'.")
	}

	if err := in.applyEndpointOptions(session, endpoint, spec); err != nil {
		return err
	}

	if in.cfg.Edition == editionExpress && endpoint.Role != 2 {
		return msg(7878, 16, 1, "This \"CREATE ENDPOINT\" statement is not supported on this edition of SQL Server.")
	}

	if endpoint.State == EndpointStarted {
		endpoint.Restarts = 1
	}

	in.changeServer(func(st *ServerState) { st.Endpoint = endpoint })
	in.openListener()

	return nil
}

func (in *Instance) applyEndpointOptions(session *session, endpoint *MirroringEndpoint, spec EndpointSpec) error {
	if spec.Certificate != nil {
		cert := in.certificateByName(*spec.Certificate)
		if cert == nil || !in.maySeeCertificate(session, cert) {
			return cannotFindError("certificate", *spec.Certificate)
		}

		if len(cert.Key) == 0 {
			return msg(15297, 16, 1, "The certificate, asymmetric key, or private key data is invalid.")
		}

		endpoint.Certificate = cert.ID
	}

	setIfGiven(&endpoint.State, spec.State)
	setIfGiven(&endpoint.Port, spec.Port)
	setIfGiven(&endpoint.IP, spec.IP)
	setIfGiven(&endpoint.Role, spec.Role)
	setIfGiven(&endpoint.Encryption, spec.Encryption)

	return nil
}

func (in *Instance) mayAlterEndpoint(session *session, endpoint *MirroringEndpoint) bool {
	return endpoint.Owner == session.login ||
		in.hasServerPermission(session, "ALTER ANY ENDPOINT") ||
		in.hasPermissionOn(session, ClassEndpoint, foldName(endpoint.Name), "ALTER")
}

// AlterEndpoint runs ALTER ENDPOINT. STOPPED closes all links; a change of the certificate reconnects.
func (in *Instance) AlterEndpoint(now time.Time, id SessionID, spec EndpointSpec) error {
	in.advanceTo(now)

	session := in.sessionByID(id)
	old := in.server.Endpoint
	if old == nil || !equalName(old.Name, spec.Name) || !in.mayAlterEndpoint(session, old) {
		return cannotFindError("endpoint", spec.Name)
	}

	altered := *old
	if err := in.applyEndpointOptions(session, &altered, spec); err != nil {
		return err
	}

	if altered.State == EndpointStarted && old.State != EndpointStarted {
		altered.Restarts++

		for _, g := range in.groups {
			g.strandedFrom = nil
			g.reconnectAfterEndpointStart()
		}
	}

	certificateCutsLinks := altered.Certificate != old.Certificate && !in.cfg.Readings.CertificateKeepsLinks
	hasNewAddress := altered.Port != old.Port || altered.IP != old.IP

	cutsLinks := certificateCutsLinks || hasNewAddress || altered.State != EndpointStarted
	if cutsLinks && old.State == EndpointStarted {
		in.emitEffect(Listen{Port: old.Port, IP: old.IP})
		in.closeAllLinks("the endpoint was stopped")

		if altered.State != EndpointStarted {
			in.logf(35204, session.processInfo(),
				"The connection between server instances has been disabled because the database mirroring endpoint "+
					"was either disabled or stopped. Restart the endpoint by using the ALTER ENDPOINT Transact-SQL "+
					"statement with STATE = STARTED.")
		}
	}

	in.changeServer(func(st *ServerState) { st.Endpoint = &altered })

	if cutsLinks || old.State != EndpointStarted {
		in.openListener()
	}

	if altered.State == EndpointStarted && (old.State != EndpointStarted || cutsLinks) {
		in.dialAll()
	}

	return nil
}

// DropEndpoint runs DROP ENDPOINT.
func (in *Instance) DropEndpoint(now time.Time, id SessionID, name string) error {
	in.advanceTo(now)

	session := in.sessionByID(id)
	endpoint := in.server.Endpoint
	if endpoint == nil || !equalName(endpoint.Name, name) || !in.mayAlterEndpoint(session, endpoint) {
		return cannotFindError("endpoint", name)
	}

	if endpoint.State == EndpointStarted {
		in.emitEffect(Listen{Port: endpoint.Port, IP: endpoint.IP})
		in.closeAllLinks("the endpoint was dropped")
	}

	in.changeServer(func(state *ServerState) {
		state.Endpoint = nil
		kept := state.Permissions[:0]
		for _, permission := range state.Permissions {
			if permission.Class != ClassEndpoint || permission.Object != foldName(name) {
				kept = append(kept, permission)
			}
		}

		state.Permissions = kept
	})

	return nil
}

// openListener opens the endpoint's listener if it is started.
func (in *Instance) openListener() {
	if endpoint := in.server.Endpoint; endpoint != nil && endpoint.State == EndpointStarted {
		in.emitEffect(Listen{Port: endpoint.Port, IP: endpoint.IP, Open: true})
		in.logf(26022, "Server", "Server is listening on [ %s <ipv4> %d].", orText(endpoint.IP, "'any'"), endpoint.Port)
	}
}

// EndpointIdentity returns the certificate and key that the mirroring endpoint offers; ok is false while there is no
// started endpoint with a usable certificate.
func (in *Instance) EndpointIdentity() (KeyPair, bool) {
	endpoint := in.server.Endpoint
	if endpoint == nil || endpoint.State != EndpointStarted {
		return KeyPair{}, false
	}

	cert := in.certificateByID(endpoint.Certificate)
	if cert == nil || len(cert.Key) == 0 {
		return KeyPair{}, false
	}

	return KeyPair{DER: cert.DER, PKCS8: cert.Key}, true
}

// Endpoints returns the rows of sys.endpoints, the TSQL ones included.
func (in *Instance) Endpoints(now time.Time, id SessionID) []EndpointRow {
	in.advanceTo(now)
	session := in.sessionByID(id)

	const adminEndpointID = 1

	row := func(id int, name string, protocol uint8, protocolDesc string) EndpointRow {
		return EndpointRow{
			Name:         name,
			ID:           id,
			PrincipalID:  saLogin,
			Protocol:     protocol,
			ProtocolDesc: protocolDesc,
			Type:         2,
			TypeDesc:     "TSQL",
			StateDesc:    "STARTED",
			IsAdmin:      id == adminEndpointID,
		}
	}

	rows := []EndpointRow{
		row(adminEndpointID, "Dedicated Admin Connection", 2, "TCP"),
		row(2, "TSQL Local Machine", 4, "SHARED_MEMORY"),
		row(3, "TSQL Named Pipes", 3, "NAMED_PIPES"),
		row(4, "TSQL Default TCP", 2, "TCP"),
		row(5, "TSQL Default VIA", 5, "VIA"),
	}
	endpoint := in.server.Endpoint
	if endpoint == nil {
		return rows
	}

	isVisible := in.hasServerPermission(session, "VIEW ANY DEFINITION") ||
		in.mayAlterEndpoint(session, endpoint) ||
		in.hasPermissionOn(session, ClassEndpoint, foldName(endpoint.Name), "CONNECT", "VIEW DEFINITION")
	if !isVisible {
		return rows
	}

	return append(rows, EndpointRow{
		Name:                    endpoint.Name,
		ID:                      endpoint.ID,
		PrincipalID:             endpoint.Owner,
		Protocol:                2,
		ProtocolDesc:            "TCP",
		Type:                    4,
		TypeDesc:                "DATABASE_MIRRORING",
		State:                   uint8(endpoint.State),
		StateDesc:               [...]string{"STARTED", "STOPPED", "DISABLED"}[endpoint.State],
		Port:                    endpoint.Port,
		IPAddress:               endpoint.IP,
		Role:                    endpoint.Role,
		RoleDesc:                [...]string{"NONE", "PARTNER", "WITNESS", "ALL"}[endpoint.Role],
		IsEncryptionEnabled:     endpoint.Encryption,
		ConnectionAuth:          4,
		ConnectionAuthDesc:      "CERTIFICATE",
		CertificateID:           endpoint.Certificate,
		EncryptionAlgorithm:     2,
		EncryptionAlgorithmDesc: "AES",
	})
}

// TCPListeners returns the rows of sys.dm_tcp_listener_states.
func (in *Instance) TCPListeners(now time.Time, id SessionID) ([]ListenerStateRow, error) {
	in.advanceTo(now)

	if err := in.checkViewServerState(in.sessionByID(id)); err != nil {
		return nil, err
	}

	rows := []ListenerStateRow{{
		ListenerID: 1,
		IPAddress:  "::",
		Port:       in.cfg.TCPPort,
		TypeDesc:   "TSQL",
		StateDesc:  "ONLINE",
		StartTime:  in.started,
	}}
	if endpoint := in.server.Endpoint; endpoint != nil && endpoint.State == EndpointStarted {
		rows = append(rows, ListenerStateRow{
			ListenerID: 2,
			IPAddress:  orText(endpoint.IP, "0.0.0.0"),
			IsIPv4:     true,
			Port:       endpoint.Port,
			Type:       2,
			TypeDesc:   "DATABASE_MIRRORING",
			StateDesc:  "ONLINE",
			StartTime:  in.started,
		})
	}

	return rows, nil
}
