package engine

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"time"
)

// These are the socket errors that SQL Server reports for a link.
const (
	socketReset    = 10054
	socketTimedOut = 10060
)

// link is one endpoint connection.
type link struct {
	id               LinkID
	dialed           bool
	url              string // dialled
	server           string // the peer, once it has said Hello
	up               bool
	since            time.Time
	sent             time.Time
	received         time.Time
	peerRestartCount int
	// peerProcessStarts counts the starts of the peer's process, as peerRestartCount does those of its endpoint.
	peerProcessStarts int
	lingers           bool // the end of the connection is not the end of the session
	isPeerDead        bool // the connection has ended with its process, and the session goes on
	groups            []GroupStatus
	pingTimer         *timer // keepalive
	silenceTimer      *timer // silence
	dialTimer         *timer
}

// isReady reports whether both sides have introduced themselves.
func (l *link) isReady() bool { return l != nil && l.up && l.server != "" }

func (l *link) statusOfGroup(group GUID) (GroupStatus, bool) {
	for _, status := range l.groups {
		if status.Group == group {
			return status, true
		}
	}

	return GroupStatus{}, false
}

func (in *Instance) linkByID(id LinkID) *link {
	for _, link := range in.links {
		if link.id == id {
			return link
		}
	}

	return nil
}

// linkTo returns the live link to a server, nil if there is none.
func (in *Instance) linkTo(server string) *link {
	for _, link := range in.links {
		if link.isReady() && equalName(link.server, server) {
			return link
		}
	}

	return nil
}

// sendMessage gives a message to a peer. Configuration messages take a lane of their own when the reading
// says that they may overtake the log.
func (in *Instance) sendMessage(link *link, m Message) {
	lane := 0
	if in.cfg.Readings.UnorderedConfiguration {
		switch m.(type) {
		case Configure, Committed:
			lane = 1
		}
	}

	link.sent = in.now
	in.emitEffect(Send{Link: link.id, Message: m, Lane: lane})
}

const dialTimeout = 10 * time.Second

// dialEndpoint opens a link to an endpoint unless one is there or on its way.
func (in *Instance) dialEndpoint(server, url string) {
	if _, ok := in.EndpointIdentity(); !ok || in.linkTo(server) != nil {
		return
	}

	for _, l := range in.links {
		if l.dialed && strings.EqualFold(l.url, url) {
			return
		}
	}

	l := &link{id: in.nextLink, dialed: true, url: url, since: in.now}
	in.nextLink += 2
	in.links = append(in.links, l)
	in.emitEffect(Dial{Link: l.id, URL: url})
	l.dialTimer = in.runAfter(dialTimeout, func() {
		in.emitEffect(CloseLink{Link: l.id})
		in.handleLinkFailed(
			l,
			socketTimedOut,
			"A connection timeout has occurred while attempting to establish a connection",
		)
	})
}

// LinkFailed answers a Dial that did not succeed. number is the operating system's error number.
func (in *Instance) LinkFailed(now time.Time, id LinkID, number int, text string) {
	in.advanceTo(now)

	if l := in.linkByID(id); l != nil {
		in.handleLinkFailed(l, number, text)
	}
}

func (in *Instance) handleLinkFailed(link *link, number int, text string) {
	in.forgetLink(link)

	for _, g := range in.groups {
		for _, peer := range g.peers {
			if strings.EqualFold(peer.replicaConfig().EndpointURL, link.url) {
				peer.recordConnectError(number, text)
			}
		}
	}
}

func (in *Instance) forgetLink(l *link) {
	in.stopTimer(l.pingTimer)
	in.stopTimer(l.silenceTimer)
	in.stopTimer(l.dialTimer)
	l.up = false
	in.links = slices.DeleteFunc(in.links, func(x *link) bool { return x == l })
}

// LinkUp tells that a link exists: dialled by this instance (its Dial effect) or accepted by its
// listener. peer is the certificate that the other end proved to own, in DER.
func (in *Instance) LinkUp(now time.Time, id LinkID, peer []byte) {
	in.advanceTo(now)

	l := in.linkByID(id)
	if l == nil {
		if id%2 == 1 { // a dial that was given up
			in.emitEffect(CloseLink{Link: id})
			return
		}

		l = &link{id: id}
		in.links = append(in.links, l)
	}

	in.stopTimer(l.dialTimer)

	if why := in.checkPeerCertificate(peer); why != nil {
		in.emitEffect(CloseLink{Link: id})
		in.logf(28047, "Logon", "Database Mirroring login attempt failed with error: '%s'.", why.Message)
		in.handleLinkFailed(l, int(why.Number), why.Message)

		return
	}

	l.up = true
	l.since = in.now
	l.received = in.now
	in.sendMessage(l, in.newHello(l))
	in.watchLink(l)
}

// checkPeerCertificate authenticates the other end of a link. Its certificate must be known and valid, and its login
// must have CONNECT on the endpoint (FG 2.3).
func (in *Instance) checkPeerCertificate(der []byte) *Error {
	fail := func(state uint8, why string) *Error {
		return msg(28047, 16, state, "Connection handshake failed. %s State %d.", why, state)
	}
	endpoint := in.server.Endpoint
	if endpoint == nil || endpoint.State != EndpointStarted {
		return fail(1, "The endpoint is not started.")
	}

	own := in.certificateByID(endpoint.Certificate)
	now := in.wallNow()

	if own == nil || len(own.Key) == 0 {
		return fail(88, "The local endpoint has no certificate.")
	}

	if in.hasOtherMachineKey(in.server) {
		return fail(88, "The private key of the local endpoint cannot be opened: 15581.")
	}

	if now.Before(own.Start) || now.After(own.End) {
		return fail(87, "The certificate used by this endpoint was not found or is not valid now: "+own.Name+".")
	}

	var peerCertificate *Certificate
	for _, known := range in.server.Certificates {
		if bytes.Equal(known.DER, der) {
			peerCertificate = known
		}
	}

	switch {
	case peerCertificate == nil:
		return fail(89,
			"The certificate used by the peer does not match the certificate in MASTER database with same issuer "+
				"name and serial number.")
	case now.Before(peerCertificate.Start) || now.After(peerCertificate.End):
		return fail(85,
			"The certificate used by the peer is invalid due to the following reason: "+
				"it is not in its period of validity.")
	}

	for _, login := range in.server.Principals {
		if login.Type == principalRole || (login.IsDisabled && login.Type != "C") {
			continue
		}

		isPeersLogin := login.Certificate == peerCertificate.ID
		if !in.cfg.Readings.PeerIsItsLogin {
			isPeersLogin = in.ownsCertificate(login, peerCertificate)
		}

		if !isPeersLogin {
			continue
		}

		isSysadmin := login.ID == saLogin || in.isMemberOf(login.ID, sysadminRole)
		if isSysadmin || (login.ID == endpoint.Owner && peerCertificate.Owner != dboUser) {
			return nil
		}

		// Each grantor has a row of its own, and one DENY outweighs all grants.
		granted := false
		denied := false
		for _, permission := range in.server.Permissions {
			isOnEndpoint := permission.Class == ClassEndpoint && permission.Object == foldName(endpoint.Name)
			coversConnect := permission.Name == "CONNECT" || permission.Name == "CONTROL"

			if isOnEndpoint && coversConnect && in.server.appliesTo(permission, login.ID) {
				granted = granted || permission.Verb == Grant
				denied = denied || permission.Verb == Deny
			}
		}

		if granted && !denied {
			return nil
		}
	}

	return fail(84, "The login of the certificate's owner does not have CONNECT permission on the endpoint.")
}

// ownsCertificate reports whether the login's user in master owns the certificate.
func (in *Instance) ownsCertificate(principal *Principal, cert *Certificate) bool {
	if cert.Owner == dboUser {
		return principal.ID == saLogin
	}

	for _, u := range in.databaseByID(MasterID).content.principals {
		if u.ID == cert.Owner {
			return bytes.Equal(u.SID, principal.SID)
		}
	}

	return false
}

func (in *Instance) newHello(link *link) Hello {
	hello := Hello{Server: in.server.ServerName, Restarts: in.server.Endpoint.Restarts, Starts: in.server.Starts}
	for _, g := range in.groups {
		hello.Groups = append(hello.Groups, g.statusFor(link))
	}

	return hello
}

// LinkDown tells that a link ended (reset by the other side or the network).
func (in *Instance) LinkDown(now time.Time, id LinkID, text string) {
	in.advanceTo(now)

	if l := in.linkByID(id); l != nil && !l.lingers {
		in.dropLink(l, socketReset, orText(text, "An existing connection was forcibly closed by the remote host."))
	}
}

// PeerDied is LinkDown for a link that the other side has not closed on purpose, as when its process was killed.
func (in *Instance) PeerDied(now time.Time, id LinkID, text string) {
	in.advanceTo(now)

	if l := in.linkByID(id); l.isReady() && in.cfg.Readings.DeathIsSilent {
		l.isPeerDead = true
		return
	}

	in.LinkDown(now, id, text)
}

// dropLink ends a link and everything that used it.
func (in *Instance) dropLink(link *link, number int, text string) {
	ready := link.isReady()
	in.forgetLink(link)

	if !ready {
		in.handleLinkFailed(link, number, text)
		return
	}

	for _, g := range in.groups {
		g.handleLinkLost(link, number, text)
	}
}

func (in *Instance) closeLink(link *link, number int, text string) {
	in.emitEffect(CloseLink{Link: link.id})
	in.dropLink(link, number, text)
}

func (in *Instance) closeAllLinks(why string) {
	for len(in.links) > 0 {
		in.closeLink(in.links[0], socketReset, why)
	}
}

// sessionTimeout returns SESSION_TIMEOUT of the replica at the other end of a link. If several groups have that
// replica, the last one counts.
func (in *Instance) sessionTimeout(link *link) time.Duration {
	t := 10 * time.Second
	for _, group := range in.groups {
		for i := range group.stored.Config.Replicas {
			if r := &group.stored.Config.Replicas[i]; equalName(r.Server, link.server) {
				t = time.Duration(r.SessionTimeout) * time.Second
			}
		}
	}

	return t
}

// watchLink keeps a link alive and notices when the peer is silent. Its timers are moved only when they
// fire, so that traffic costs nothing.
func (in *Instance) watchLink(link *link) {
	var pingIfQuiet, closeIfSilent func()
	pingIfQuiet = func() {
		quiet := in.sessionTimeout(link) / 3
		if due := link.sent.Add(quiet); due.After(in.now) {
			link.pingTimer = in.runAt(due, pingIfQuiet)
			return
		}

		in.sendMessage(link, Ping{})
		link.pingTimer = in.runAfter(quiet, pingIfQuiet)
	}
	timeout := in.sessionTimeout(link)
	expected := in.now.Add(timeout)
	closeIfSilent = func() {
		limit := in.sessionTimeout(link)
		if in.now.Sub(expected) > time.Second {
			// This process stood still: what the peer sent meanwhile is looked at first.
			expected = in.now.Add(time.Second)
			link.silenceTimer = in.runAt(expected, closeIfSilent)

			return
		}

		if due := link.received.Add(limit); due.After(in.now) {
			expected = due
			link.silenceTimer = in.runAt(due, closeIfSilent)

			return
		}

		in.logf(35206, "Server",
			"A connection timeout has occurred on a previously established connection to availability replica '%s'.  "+
				"Either a networking or a firewall issue exists or the availability replica has transitioned to the "+
				"resolving role.", orText(link.server, link.url))
		in.closeLink(link, socketTimedOut, "the session time-out has expired")
	}
	link.pingTimer = in.runAfter(timeout/3, pingIfQuiet)
	link.silenceTimer = in.runAfter(timeout, closeIfSilent)
}

// Receive delivers a message from the other end of a link.
func (in *Instance) Receive(now time.Time, id LinkID, m Message) {
	in.advanceTo(now)

	link := in.linkByID(id)
	if link == nil || !link.up {
		return
	}

	link.received = in.now
	switch m := m.(type) {
	case Hello:
		in.handleHello(link, m)
		return
	case Ping:
		return
	case Lingers:
		link.lingers = true
		return
	}

	if link.isReady() && in.isTransportStale(link) {
		return
	}

	switch m := m.(type) {
	case JoinRequest:
		in.handleJoinRequest(link, m)
		return
	case JoinReply:
		in.handleJoinReply(link, m)
		return
	case GroupStatus:
		if !link.isReady() {
			return
		}

		i := slices.IndexFunc(link.groups, func(s GroupStatus) bool { return s.Group == m.Group })
		switch {
		case i < 0 && !m.Gone:
			link.groups = append(link.groups, m)
		case i >= 0 && m.Gone:
			link.groups = slices.Delete(link.groups, i, i+1)
		case i >= 0:
			link.groups[i] = m
		}

		if g := in.groupByID(m.Group); g != nil {
			g.handlePeerStatus(link, m)
		}

		in.tryJoins(link)

		return
	}

	if !link.isReady() {
		return
	}

	if g := in.groupByID(groupOf(m)); g != nil {
		g.handleMessage(link, m)
	}
}

func groupOf(m Message) GUID {
	switch m := m.(type) {
	case Attach:
		return m.Group
	case Attached:
		return m.Group
	case AttachRefused:
		return m.Group
	case CopyReady:
		return m.Group
	case CopyPlan:
		return m.Group
	case CopySuspended:
		return m.Group
	case SuspendCopy:
		return m.Group
	case Configure:
		return m.Config.GroupID
	case Configured:
		return m.Group
	case Committed:
		return m.Group
	case LogData:
		return m.Group
	case LogAck:
		return m.Group
	case BackupNote:
		return m.Group
	case Detach:
		return m.Group
	case Handover:
		return m.Group
	case HandoverReady:
		return m.Group
	case SeedRequest:
		return m.Group
	case SeedProgress:
		return m.Group
	case SeedImage:
		return m.Group
	case SeedFailed:
		return m.Group
	}

	return GUID{}
}

// handleHello takes a peer's Hello. When both sides dialled at once, both keep the link that the
// server with the smaller name dialled; otherwise a new link replaces an old one, which the peer
// must have given up.
func (in *Instance) handleHello(link *link, hello Hello) {
	if old := in.linkTo(hello.Server); old != nil && old != link {
		crossed := old.dialed != link.dialed && in.now.Sub(old.since) < 2*time.Second
		smaller := foldName(in.server.ServerName) < foldName(hello.Server)

		// The session of a peer that has died lasts until its time-out, even if the peer is back.
		if old.isPeerDead || (crossed && old.dialed == smaller) {
			in.closeLink(link, socketReset, "replaced")
			return
		}

		in.closeLink(old, socketReset, "replaced by a new connection")
	}

	link.server = hello.Server

	link.groups = slices.Clone(hello.Groups)
	link.peerRestartCount = hello.Restarts
	link.peerProcessStarts = hello.Starts

	if in.isTransportStale(link) {
		link.groups = nil
	}

	for _, g := range in.groups {
		g.handleNewLink(link)
	}

	in.tryJoins(link)
}

// dialAll lets every group connect to its replicas again.
func (in *Instance) dialAll() {
	for _, g := range in.groups {
		g.dialPeers()
	}
}

// broadcastStatus tells the group's peers the present status.
func (g *group) broadcastStatus() {
	for _, link := range g.in.links {
		if link.isReady() {
			g.in.sendMessage(link, g.statusFor(link))
		}
	}
}

// parseEndpointURL splits TCP://host:port.
func parseEndpointURL(url string) (host string, port int, ok bool) {
	rest, found := cutPrefixFold(url, "tcp://")
	if !found {
		return "", 0, false
	}

	i := strings.LastIndexByte(rest, ':')
	if i <= 0 {
		return "", 0, false
	}

	port, err := strconv.Atoi(rest[i+1:])

	isValidPort := err == nil && port >= 1 && port <= 65535
	if !isValidPort || strings.ContainsAny(rest[:i], " /'\"") {
		return "", 0, false
	}

	return rest[:i], port, true
}

func cutPrefixFold(s, prefix string) (string, bool) {
	if len(s) < len(prefix) || !strings.EqualFold(s[:len(prefix)], prefix) {
		return s, false
	}

	return s[len(prefix):], true
}
