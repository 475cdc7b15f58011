//go:build linux

package simulation

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
)

// endpointLink is one connection between two mirroring endpoints. Messages arrive in order, and a cut holds them back
// until it ends. Each array has one element for each side.
type endpointLink struct {
	world *world
	ends  [2]*server
	ids   [2]engine.LinkID
	open  bool
	// heldBack has each side's messages that a cut holds back.
	heldBack [2][]engine.Message
	// lastArrival is when each side's newest message arrives.
	lastArrival [2]time.Duration
}

// sideOf returns the server's index in ends.
func (l *endpointLink) sideOf(s *server) int {
	if l.ends[0] == s {
		return 0
	}

	return 1
}

// hasEndOn reports whether one end of the link is on this node.
func (l *endpointLink) hasEndOn(n *node) bool { return l.ends[0].node == n || l.ends[1].node == n }

// sendMessage schedules the arrival of a message from s after all earlier ones, or holds it back during a cut; mu is
// held.
func (l *endpointLink) sendMessage(s *server, m engine.Message) {
	if !l.open {
		return
	}

	from := l.sideOf(s)
	if len(l.heldBack[from]) > 0 || !l.world.canReach(s.host, l.ends[1-from].host, kindEndpoint) {
		l.heldBack[from] = append(l.heldBack[from], m)
		return
	}

	at := max(l.world.now()+l.world.drawLatency(s.station, l.ends[1-from].station, kindEndpoint), l.lastArrival[from]+1)
	l.lastArrival[from] = at
	l.world.runAt(at, func() { l.deliverMessage(from, m) })
}

// deliverMessage gives a message to the other side, or holds it back if a cut has begun while it traveled; mu is held.
func (l *endpointLink) deliverMessage(from int, m engine.Message) {
	to := l.ends[1-from]
	switch {
	case !l.open:
	case len(l.heldBack[from]) > 0 || !l.world.canReach(l.ends[from].host, to.host, kindEndpoint):
		l.heldBack[from] = append(l.heldBack[from], m)
	default:
		to.runInEngine(func(in *engine.Instance) { in.Receive(to.localTime(), l.ids[1-from], m) })
	}
}

// resendHeldMessages sends the messages that a cut has held back, in each direction that is free again; mu is held.
func (l *endpointLink) resendHeldMessages() {
	for from := range 2 {
		to := l.ends[1-from]
		if !l.open || len(l.heldBack[from]) == 0 || !l.world.canReach(l.ends[from].host, to.host, kindEndpoint) {
			continue
		}

		held := l.heldBack[from]
		l.heldBack[from] = nil
		for _, m := range held {
			at := max(l.world.now()+time.Millisecond, l.lastArrival[from]+1)
			l.lastArrival[from] = at
			l.world.runAt(at, func() { l.deliverMessage(from, m) })
		}
	}
}

// closeFrom closes the link from one side. The other side learns of it only with notifiesPeer, and if the path is not
// cut; mu is held.
func (l *endpointLink) closeFrom(by *server, notifiesPeer bool) {
	if !l.open {
		return
	}

	l.open = false
	other := l.ends[1-l.sideOf(by)]
	delete(by.links, l.ids[l.sideOf(by)])

	tell := (*engine.Instance).LinkDown
	if by.dead {
		tell = (*engine.Instance).PeerDied
	}

	if notifiesPeer && l.world.canReach(by.host, other.host, kindEndpoint) {
		l.world.runAfter(l.world.drawLatency(by.station, other.station, kindEndpoint), func() {
			delete(other.links, l.ids[1-l.sideOf(by)])
			other.runInEngine(func(in *engine.Instance) { tell(in, other.localTime(), l.ids[1-l.sideOf(by)], "") })
		})
	}
}

// resetBothEnds ends the link for both sides at once, as a middlebox does; mu is held.
func (l *endpointLink) resetBothEnds() {
	if !l.open {
		return
	}

	l.open = false
	for i, s := range l.ends {
		delete(s.links, l.ids[i])
		s.runInEngine(func(in *engine.Instance) { in.LinkDown(s.localTime(), l.ids[i], "reset") })
	}
}

// dialEndpoint connects to another server's mirroring endpoint, as the engine has asked, and gives each side the
// other's certificate. Across a cut or to a frozen server, the attempt gets no answer; mu is held.
func (s *server) dialEndpoint(dial engine.Dial) {
	w := s.world
	name, _, _ := strings.Cut(strings.TrimPrefix(strings.ToLower(dial.URL), "tcp://"), ".")
	name, _, _ = strings.Cut(name, ":")

	n := s.node.cluster.nodeNamed(name)
	if n == nil {
		w.runAfter(time.Millisecond, func() {
			s.runInEngine(func(in *engine.Instance) { in.LinkFailed(s.localTime(), dial.Link, 11001, "no such host") })
		})

		return
	}

	if !w.canReachBothWays(s.host, n.host, kindEndpoint) {
		return // the engine's own time-out ends it
	}

	w.runAfter(w.drawLatency(s.station, n.sqlStation(), kindEndpoint), func() {
		if !w.canReachBothWays(s.host, n.host, kindEndpoint) || s.dead {
			return
		}

		peer := n.server
		refuse := func(why string) {
			s.runInEngine(func(in *engine.Instance) { in.LinkFailed(s.localTime(), dial.Link, 10061, why) })
		}
		if peer == nil || peer.dead || !peer.isEndpointListening {
			refuse("connection refused")
			return
		}

		if peer.frozen {
			return
		}

		ownIdentity, hasOwn := s.instance.EndpointIdentity()
		peerIdentity, hasPeers := peer.instance.EndpointIdentity()
		if !hasOwn || !hasPeers {
			refuse("no certificate")
			return
		}

		s.node.linksOpened++
		n.linksOpened++

		n.cluster.nextLink += 2
		l := &endpointLink{
			world: w,
			ends:  [2]*server{s, peer},
			ids:   [2]engine.LinkID{dial.Link, n.cluster.nextLink},
			open:  true,
		}
		s.links[l.ids[0]] = l
		peer.links[l.ids[1]] = l
		peer.runInEngine(func(in *engine.Instance) { in.LinkUp(peer.localTime(), l.ids[1], ownIdentity.DER) })
		s.runInEngine(func(in *engine.Instance) { in.LinkUp(s.localTime(), l.ids[0], peerIdentity.DER) })
	})
}

// allLinks lists the open links once each, in a fixed order; mu is held.
func (c *cluster) allLinks() []*endpointLink {
	var all []*endpointLink
	for _, n := range c.nodes {
		if n.server == nil {
			continue
		}

		for _, id := range sortedKeys(n.server.links) {
			if l := n.server.links[id]; l.ends[0] == n.server {
				all = append(all, l)
			}
		}
	}

	return all
}

func sortedKeys[K cmp.Ordered, V any](m map[K]V) []K {
	keys := make([]K, 0, len(m))
	for k := range m {
		keys = append(keys, k)
	}

	slices.Sort(keys)

	return keys
}
