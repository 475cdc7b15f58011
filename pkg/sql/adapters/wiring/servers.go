package wiring

import (
	"context"
	"crypto/tls"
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

// serverConnector opens a new session each time.
type serverConnector struct {
	dial        DialPod
	credentials *credentialCache
	appName     string
}

// Connect implements agops.Servers: to the pod's address, with the server verified
// by the replica's name, so that another server at a reused address is refused.
func (s serverConnector) Connect(ctx context.Context, key ag.Key, replica string, pod ag.Pod) (mssql.Conn, error) {
	c, _, err := s.credentials.logIn(ctx, key, replica, func(m groupCredentials, password string) (mssql.Conn, error) {
		return s.openSession(ctx, key, replica, pod, m, password)
	})

	return c, err
}

func (s serverConnector) openSession(
	ctx context.Context,
	key ag.Key,
	replica string,
	pod ag.Pod,
	m groupCredentials,
	password string,
) (mssql.Conn, error) {
	port := pod.Port
	if port == 0 {
		port = v1alpha1.PortTDS
	}

	dialer := mssql.Dialer{
		Net:     podDialer{dial: s.dial, namespace: key.Namespace, pod: replica, ip: pod.IP, port: port},
		AppName: s.appName,
	}

	return dialer.Dial(ctx, net.JoinHostPort(pod.IP, strconv.Itoa(int(port))), mssql.Login{
		User:     Login,
		Password: func(context.Context) (string, error) { return password, nil },
		TLS: &tls.Config{
			RootCAs:    m.serverRoots,
			ServerName: kubestore.HostName(key.Namespace, key.Name, replica),
			MinVersion: tls.VersionTLS12,
		},
	})
}

// managerConnector asks instance managers.
type managerConnector struct {
	dial        DialPod
	credentials *credentialCache
	// keptConnections is nil if each call opens a connection.
	keptConnections *managerapi.Kept
	// useCachedCredentials uses the credentials of the last pass, however old, so that glances need no API server.
	useCachedCredentials bool
}

func (m managerConnector) newClient(
	ctx context.Context,
	key ag.Key,
	replica string,
	pod ag.Pod,
) (*managerapi.Client, managerapi.Peer, error) {
	get := m.credentials.getCurrent
	if m.useCachedCredentials {
		get = m.credentials.getCached
	}

	mat, err := get(ctx, key)
	if err != nil {
		return nil, managerapi.Peer{}, err
	}

	dial := podDialer{dial: m.dial, namespace: key.Namespace, pod: replica, ip: pod.IP, port: v1alpha1.PortManager}

	client := &managerapi.Client{
		Credentials: managerapi.Material{Certificate: mat.clientCertificate, Roots: mat.roots},
		Dial:        dial.DialContext,
		Kept:        m.keptConnections,
	}
	peer := managerapi.Peer{
		Name:    replica,
		Address: net.JoinHostPort(pod.IP, strconv.Itoa(v1alpha1.PortManager)),
		PodUID:  pod.UID,
	}

	return client, peer, nil
}

// Status implements observe.Managers.
func (m managerConnector) Status(
	ctx context.Context,
	key ag.Key,
	replica string,
	pod ag.Pod,
) (ag.ManagerStatus, error) {
	c, peer, err := m.newClient(ctx, key, replica, pod)
	if err != nil {
		return ag.ManagerStatus{Reach: ag.ReachError, Error: err.Error()}, err
	}

	return c.Status(ctx, peer)
}

// StrayFiles is an [observe.StrayFilesFunc].
func (m managerConnector) StrayFiles(ctx context.Context, key ag.Key, replica string, pod ag.Pod) ([]string, error) {
	c, peer, err := m.newClient(ctx, key, replica, pod)
	if err != nil {
		return nil, err
	}

	files, err := c.StrayFiles(ctx, peer)

	return files.Paths, err
}

// PollChanges asks whether the manager's number still is change; see [managerapi.Client.Glance].
func (m managerConnector) PollChanges(
	ctx context.Context,
	key ag.Key,
	replica string,
	pod ag.Pod,
	change int64,
) (ag.ChangePoll, error) {
	c, peer, err := m.newClient(ctx, key, replica, pod)
	if err != nil {
		return ag.ChangePoll{}, err
	}

	return c.PollChanges(ctx, peer, change)
}

// Seal implements agops.Managers.
func (m managerConnector) Seal(ctx context.Context, key ag.Key, replica string, pod ag.Pod, o agops.SealOrder) error {
	c, peer, err := m.newClient(ctx, key, replica, pod)
	if err != nil {
		return err
	}

	answer, err := c.Seal(ctx, peer, managerapi.SealRequest{AGUID: o.AGUID, Epoch: o.Epoch, Version: o.Version})
	if err != nil {
		return err
	}

	if !answer.Sealed {
		return errors.New("refused: " + answer.Reason)
	}

	return nil
}

// Task implements agops.Tasks.
func (m managerConnector) Task(
	ctx context.Context,
	key ag.Key,
	replica string,
	pod ag.Pod,
	t ag.Task,
) (ag.TaskAnswer, error) {
	c, peer, err := m.newClient(ctx, key, replica, pod)
	if err != nil {
		return ag.TaskAnswer{}, err
	}

	return c.Task(ctx, peer, t)
}

// sessionPool keeps one idle session a pod between passes: an observation every two seconds
// shall not cost a login each.
type sessionPool struct {
	connector serverConnector
	clock     clock.PassiveClock

	mu      sync.Mutex
	idle    map[string]idleConn
	sweptAt time.Time
	closed  bool
}

type idleConn struct {
	conn  mssql.Conn
	since time.Time
}

// maxSessionIdleTime is how long a session is worth keeping.
const maxSessionIdleTime = 5 * time.Minute

func newPool(fresh serverConnector, c clock.PassiveClock) *sessionPool {
	return &sessionPool{connector: fresh, clock: c, idle: map[string]idleConn{}}
}

// Connect implements observe.Servers.
func (p *sessionPool) Connect(ctx context.Context, key ag.Key, replica string, pod ag.Pod) (mssql.Conn, error) {
	name := key.Namespace + "/" + replica + "/" + pod.UID + "/" + pod.IP
	if c := p.takeIdleSession(name); c != nil {
		return &pooledConn{Conn: c, pool: p, podID: name}, nil
	}

	c, err := p.connector.Connect(ctx, key, replica, pod)
	if err != nil {
		return nil, err
	}

	return &pooledConn{Conn: c, pool: p, podID: name}, nil
}

// takeIdleSession returns the idle session of a pod. Now and then it closes sessions that have been idle for too long.
func (p *sessionPool) takeIdleSession(name string) mssql.Conn {
	p.mu.Lock()
	defer p.mu.Unlock()

	if now := p.clock.Now(); now.Sub(p.sweptAt) > maxSessionIdleTime/5 {
		p.sweptAt = now
		for other, i := range p.idle {
			if other != name && now.Sub(i.since) > maxSessionIdleTime {
				delete(p.idle, other)
				_ = i.conn.Close()
			}
		}
	}

	i, ok := p.idle[name]
	if !ok {
		return nil
	}

	delete(p.idle, name)

	return i.conn
}

func (p *sessionPool) returnSession(name string, c mssql.Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if _, taken := p.idle[name]; taken || p.closed {
		_ = c.Close()
		return
	}

	p.idle[name] = idleConn{conn: c, since: p.clock.Now()}
}

func (p *sessionPool) closeAll() {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.closed = true
	for name, i := range p.idle {
		delete(p.idle, name)
		_ = i.conn.Close()
	}
}

// pooledConn goes back to the pool when it is closed, unless it has failed.
type pooledConn struct {
	mssql.Conn
	pool   *sessionPool
	podID  string
	failed bool
}

func (c *pooledConn) Query(ctx context.Context, batch string) ([]mssql.Result, error) {
	r, err := c.Conn.Query(ctx, batch)
	c.failed = c.failed || err != nil

	return r, err
}

func (c *pooledConn) Exec(ctx context.Context, batch string) error {
	_, err := c.Query(ctx, batch)
	return err
}

func (c *pooledConn) Close() error {
	if c.failed {
		return c.Conn.Close()
	}

	c.pool.returnSession(c.podID, c.Conn)

	return nil
}
