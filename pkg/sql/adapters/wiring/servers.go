package wiring

import (
	"context"
	"errors"
	"net"
	"strconv"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// SimulatedPods stands in for the connections to pods, so that a test can run the whole operator in virtual time. The
// credentials are read all the same.
type SimulatedPods interface {
	managerClient
	LogIn(ctx context.Context, replica string) (mssql.Conn, error)
}

// managerClient is the part of [managerapi.Client] that the operator uses.
type managerClient interface {
	Status(context.Context, managerapi.Peer) (ag.ManagerStatus, error)
	StrayFiles(context.Context, managerapi.Peer) (managerapi.StrayFiles, error)
	PollChanges(context.Context, managerapi.Peer, int64) (ag.ChangePoll, error)
	Seal(context.Context, managerapi.Peer, managerapi.SealRequest) (managerapi.SealAnswer, error)
	Task(context.Context, managerapi.Peer, ag.Task) (ag.TaskAnswer, error)
}

// serverConnector opens a new SQL Server session for each call.
type serverConnector struct {
	dial        DialPod
	simulated   SimulatedPods
	credentials *credentialCache
	appName     string
	refusals    *mssql.RefusalLog
	rejections  *certificateRejections
}

// Connect implements agops.Servers. It logs in to the replica's server with the operator's login.
func (s serverConnector) Connect(ctx context.Context, key ag.Key, replica string, pod ag.Pod) (mssql.Conn, error) {
	conn, _, err := s.connectWithPassword(ctx, key, replica, pod)
	if err != nil {
		return nil, err
	}

	return s.refusals.Watch(pod.UID, conn), nil
}

// connectWithPassword opens a session, and also returns the password that the server has accepted.
func (s serverConnector) connectWithPassword(
	ctx context.Context,
	key ag.Key,
	replica string,
	pod ag.Pod,
) (mssql.Conn, string, error) {
	open := func(creds groupCredentials, password string) (mssql.Conn, error) {
		return s.openSession(ctx, key, replica, pod, creds, password)
	}

	conn, password, err := s.credentials.logIn(ctx, key, replica, open)

	// A new pod can have a certificate from an issuer that the cached credentials lack.
	if isCertificateRejected(err) && s.rejections.faultOf(key, replica, pod.UID) == "" {
		s.credentials.invalidate(key)
		conn, password, err = s.credentials.logIn(ctx, key, replica, open)
	}

	s.rejections.noteLogin(key, replica, pod.UID, err)

	return conn, password, err
}

// openSession makes one attempt to log in. It dials the pod's address but verifies the certificate against the
// replica's name, so that another server at a reused address is refused.
func (s serverConnector) openSession(
	ctx context.Context,
	key ag.Key,
	replica string,
	pod ag.Pod,
	creds groupCredentials,
	password string,
) (mssql.Conn, error) {
	if s.simulated != nil {
		return s.simulated.LogIn(ctx, replica)
	}

	port := pod.Port
	if port == 0 {
		port = v1alpha1.PortTDS
	}

	dialer := mssql.Dialer{
		Net:     podDialer{dial: s.dial, namespace: key.Namespace, pod: replica, ip: pod.IP, port: port},
		AppName: s.appName,
	}

	check := certificateCheck{roots: creds.serverRoots, hostName: kubestore.HostName(key.Namespace, key.Name, replica)}

	conn, err := dialer.Dial(ctx, net.JoinHostPort(pod.IP, strconv.Itoa(int(port))), mssql.Login{
		User:     Login,
		Password: func(context.Context) (string, error) { return password, nil },
		TLS:      check.tlsConfig(),
	})
	if rejection := check.rejection.Load(); err != nil && rejection != nil {
		return nil, rejection
	}

	return conn, err
}

// managerConnector calls the instance managers of replicas.
type managerConnector struct {
	dial        DialPod
	simulated   SimulatedPods
	credentials *credentialCache
	// keptConnections is nil if each call opens a new connection.
	keptConnections *managerapi.ConnPool
	// useCachedCredentials uses the credentials of the last pass, however old, so that change polls need no API server.
	useCachedCredentials bool
}

// newClient returns a client for one replica's instance manager, and the peer to name in its calls.
func (m managerConnector) newClient(
	ctx context.Context,
	key ag.Key,
	replica string,
	pod ag.Pod,
) (managerClient, managerapi.Peer, error) {
	getCredentials := m.credentials.getCurrent
	if m.useCachedCredentials {
		getCredentials = m.credentials.getCached
	}

	creds, err := getCredentials(ctx, key)
	if err != nil {
		return nil, managerapi.Peer{}, err
	}

	if m.simulated != nil {
		return m.simulated, managerapi.Peer{Name: replica}, nil
	}

	dialer := podDialer{dial: m.dial, namespace: key.Namespace, pod: replica, ip: pod.IP, port: v1alpha1.PortManager}

	client := &managerapi.Client{
		Credentials: managerapi.Material{Certificate: creds.clientCertificate, Roots: creds.managerRoots},
		Dial:        dialer.DialContext,
		Pool:        m.keptConnections,
	}
	peer := managerapi.Peer{
		Name:    replica,
		Address: net.JoinHostPort(pod.IP, strconv.Itoa(v1alpha1.PortManager)),
		PodUID:  pod.UID,
	}

	return client, peer, nil
}

// Status asks a replica's instance manager for its status. It implements observe.Managers.
func (m managerConnector) Status(
	ctx context.Context,
	key ag.Key,
	replica string,
	pod ag.Pod,
) (ag.ManagerStatus, error) {
	client, peer, err := m.newClient(ctx, key, replica, pod)
	if err != nil {
		return ag.ManagerStatus{Reach: ag.ReachError, Error: err.Error()}, err
	}

	return client.Status(ctx, peer)
}

// StrayFiles asks a replica's instance manager for the database files that are on no persistent volume.
func (m managerConnector) StrayFiles(ctx context.Context, key ag.Key, replica string, pod ag.Pod) ([]string, error) {
	client, peer, err := m.newClient(ctx, key, replica, pod)
	if err != nil {
		return nil, err
	}

	files, err := client.StrayFiles(ctx, peer)

	return files.Paths, err
}

// PollChanges sends a change poll to a replica's instance manager. The manager responds as soon as its count of changes
// differs from lastChangeCount, or after a fixed time. It implements idle.Managers.
func (m managerConnector) PollChanges(
	ctx context.Context,
	key ag.Key,
	replica string,
	pod ag.Pod,
	lastChangeCount int64,
) (ag.ChangePoll, error) {
	client, peer, err := m.newClient(ctx, key, replica, pod)
	if err != nil {
		return ag.ChangePoll{}, err
	}

	return client.PollChanges(ctx, peer, lastChangeCount)
}

// Seal asks a replica's instance manager to refuse failsafe confirmations to holders from before request.Epoch. A
// refusal of the request is returned as an error. It implements agops.Managers.
func (m managerConnector) Seal(
	ctx context.Context,
	key ag.Key,
	replica string,
	pod ag.Pod,
	request agops.SealRequest,
) error {
	client, peer, err := m.newClient(ctx, key, replica, pod)
	if err != nil {
		return err
	}

	response, err := client.Seal(ctx, peer, managerapi.SealRequest{
		AGUID:   request.AGUID,
		Epoch:   request.Epoch,
		Version: request.Version,
		Nominee: request.Nominee,
	})
	if err != nil {
		return err
	}

	if !response.Sealed {
		return errors.New("refused: " + response.Reason)
	}

	return nil
}

// Task has a replica's instance manager carry out a task, and returns its answer. It implements agops.Tasks.
func (m managerConnector) Task(
	ctx context.Context,
	key ag.Key,
	replica string,
	pod ag.Pod,
	task ag.Task,
) (ag.TaskAnswer, error) {
	client, peer, err := m.newClient(ctx, key, replica, pod)
	if err != nil {
		return ag.TaskAnswer{}, err
	}

	return client.Task(ctx, peer, task)
}

// sessionPool keeps one idle session for each pod between passes, so that an observation every two seconds does not
// cost a login each time.
type sessionPool struct {
	connector serverConnector
	clock     clock.PassiveClock

	mu sync.Mutex
	// idle has the unused session of each pod, by an ID that includes the pod's UID and address.
	idle    map[string]idleConn
	sweptAt time.Time
	closed  bool
}

// sessionSweepInterval is how often the pool looks for sessions that have been unused for too long.
const sessionSweepInterval = maxSessionIdleTime / 5

type idleConn struct {
	conn  mssql.Conn
	since time.Time
}

// maxSessionIdleTime is how long an unused session is kept open.
const maxSessionIdleTime = 5 * time.Minute

func newPool(connector serverConnector, clk clock.PassiveClock) *sessionPool {
	return &sessionPool{connector: connector, clock: clk, idle: map[string]idleConn{}}
}

// Connect implements observe.Servers. It returns the pod's idle session, or else a new one.
func (p *sessionPool) Connect(ctx context.Context, key ag.Key, replica string, pod ag.Pod) (mssql.Conn, error) {
	podID := key.Namespace + "/" + replica + "/" + pod.UID + "/" + pod.IP

	// Only a new login shows whether a rejected certificate is trusted again.
	wasRejected := p.connector.rejections.faultOf(key, replica, pod.UID) != ""
	if !wasRejected {
		if conn := p.takeIdleSession(podID); conn != nil {
			return &pooledConn{Conn: conn, pool: p, podID: podID}, nil
		}
	}

	conn, err := p.connector.Connect(ctx, key, replica, pod)
	if err != nil {
		if conn = p.takeIdleSession(podID); conn == nil {
			return nil, err
		}
	}

	return &pooledConn{Conn: conn, pool: p, podID: podID}, nil
}

// takeIdleSession removes the pod's idle session from the pool and returns it, or nil. From time to time it also closes
// the sessions of other pods that have been idle for too long.
func (p *sessionPool) takeIdleSession(podID string) mssql.Conn {
	p.mu.Lock()
	defer p.mu.Unlock()

	if now := p.clock.Now(); now.Sub(p.sweptAt) > sessionSweepInterval {
		p.sweptAt = now
		for otherID, session := range p.idle {
			if otherID != podID && now.Sub(session.since) > maxSessionIdleTime {
				delete(p.idle, otherID)
				_ = session.conn.Close()
			}
		}
	}

	session, ok := p.idle[podID]
	if !ok {
		return nil
	}

	delete(p.idle, podID)

	return session.conn
}

// returnSession keeps a session for the pod's next use. It closes the session if the pool already has one for the
// pod, or is closed.
func (p *sessionPool) returnSession(podID string, conn mssql.Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if _, hasSession := p.idle[podID]; hasSession || p.closed {
		_ = conn.Close()
		return
	}

	p.idle[podID] = idleConn{conn: conn, since: p.clock.Now()}
}

// closeAll closes the idle sessions. A session that is in use is closed when it is returned.
func (p *sessionPool) closeAll() {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.closed = true
	for podID, session := range p.idle {
		delete(p.idle, podID)
		_ = session.conn.Close()
	}
}

// pooledConn is a session that goes back to the pool when it is closed, unless one of its queries has failed.
type pooledConn struct {
	mssql.Conn
	pool   *sessionPool
	podID  string
	failed bool
}

// Query runs a batch, and remembers a failure, so that the session is not reused.
func (c *pooledConn) Query(ctx context.Context, batch string) ([]mssql.Result, error) {
	results, err := c.Conn.Query(ctx, batch)
	c.failed = c.failed || err != nil

	return results, err
}

// Exec runs a batch through Query, so that a failure keeps the session from being reused.
func (c *pooledConn) Exec(ctx context.Context, batch string) error {
	_, err := c.Query(ctx, batch)
	return err
}

// Close returns the session to the pool. It really closes a session in which a query has failed.
func (c *pooledConn) Close() error {
	if c.failed {
		return c.Conn.Close()
	}

	c.pool.returnSession(c.podID, c.Conn)

	return nil
}
