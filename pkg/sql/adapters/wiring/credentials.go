package wiring

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"maps"
	"math/big"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// credentials are what the API server's Secrets hold for one group: the authority
// that signs its certificates, and the password of the operator's login.
type credentials struct {
	reader client.Reader
	clock  clock.PassiveClock

	mu     sync.Mutex
	cached map[ag.Key]cachedMaterial
	swept  time.Time
	// rotated maps a server to the password that it accepted last, while a rotation is in progress.
	rotated sync.Map
}

// cachedMaterial is the state of one group. Its material is zero until a read has succeeded.
type cachedMaterial struct {
	material
	// at is when the Secrets were read, or when the first read began.
	at time.Time
	// refusals counts the calls of forget, and readAfter is that count at the start of the last read.
	refusals, readAfter int
	// turn holds a token while the Secrets are being read. A pass asks all replicas at once, and one read
	// serves them all.
	turn chan struct{}
}

type material struct {
	roots *x509.CertPool
	// servers are the roots for SQL Server, which may show a certificate of the user's own.
	servers  *x509.CertPool
	manager  tls.Certificate
	password string
	// previous is the password before a rotation that has not reached every server, or "".
	previous string
	// authority is the UID and version of the Secret that roots, servers and manager come from, and
	// signed is when manager was signed.
	authority string
	signed    time.Time
}

// keep is how long Secrets are not read again; a refused login reads them at once.
const keep = 30 * time.Second

const (
	certValidity = 24 * time.Hour
	backdate     = time.Hour
	// unusedFor is how long the material of a group stays in memory without being read again.
	unusedFor = time.Hour
)

// get returns material that is younger than keep.
func (c *credentials) get(ctx context.Context, key ag.Key) (material, error) {
	m, current := c.lookUp(key)
	if current {
		return m.material, nil
	}

	select {
	case m.turn <- struct{}{}:
		defer func(turn chan struct{}) { <-turn }(m.turn)
	case <-ctx.Done():
		return material{}, fmt.Errorf("read the Secrets of %s/%s: %w", key.Namespace, key.Name, ctx.Err())
	}

	m, current = c.lookUp(key)
	if current {
		return m.material, nil
	}

	fresh, err := c.read(ctx, key, m.material)
	if err != nil {
		return material{}, err
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.cached[key] = cachedMaterial{
		material:  fresh,
		at:        c.clock.Now(),
		refusals:  c.cached[key].refusals,
		readAfter: m.refusals,
		turn:      m.turn,
	}

	return fresh, nil
}

// known returns the material of the last read, however old, so that watching a resting group needs no API server.
func (c *credentials) known(ctx context.Context, key ag.Key) (material, error) {
	if m, _ := c.lookUp(key); m.roots != nil {
		return m.material, nil
	}

	return c.get(ctx, key)
}

// lookUp returns the state of a group, and whether its material can be used without a read. Now and then it drops the
// material of groups that are gone.
func (c *credentials) lookUp(key ag.Key) (_ cachedMaterial, current bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	now := c.clock.Now()
	if now.Sub(c.swept) > unusedFor {
		c.swept = now
		maps.DeleteFunc(c.cached, func(_ ag.Key, m cachedMaterial) bool { return now.Sub(m.at) > unusedFor })
	}

	m, ok := c.cached[key]
	if !ok {
		m = cachedMaterial{at: now, turn: make(chan struct{}, 1)}
		c.cached[key] = m
	}

	return m, m.roots != nil && m.readAfter == m.refusals && now.Sub(m.at) < keep
}

// forget makes the next get read the Secrets, even if a read is in progress.
func (c *credentials) forget(key ag.Key) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if m, ok := c.cached[key]; ok {
		m.refusals++
		c.cached[key] = m
	}
}

// read reads the Secrets. It keeps the certificates of m while the authority is the same, because a
// signature costs as much as a pass.
func (c *credentials) read(ctx context.Context, key ag.Key, m material) (material, error) {
	ca, err := c.secret(ctx, key, v1alpha1.CASecretName(key.Name))
	if err != nil {
		return material{}, err
	}

	operator, err := c.secret(ctx, key, v1alpha1.OperatorSecretName(key.Name))
	if err != nil {
		return material{}, err
	}

	m.password = textfile.SharedPassword(operator.Data["password"])
	m.previous = textfile.SharedPassword(operator.Data[v1alpha1.PreviousPasswordKey])
	if m.password == "" {
		return material{}, fmt.Errorf("secret %s/%s has no key password", key.Namespace, operator.Name)
	}

	authority, now := string(ca.UID)+"/"+ca.ResourceVersion, c.clock.Now()
	// Certificates expire by the wall clock, which can jump.
	if age := now.Round(0).Sub(m.signed); authority == m.authority && age >= 0 && age < certValidity/2 {
		return m, nil
	}

	m.roots = x509.NewCertPool()

	m.authority = authority
	m.signed = now
	if !m.roots.AppendCertsFromPEM(ca.Data[corev1.TLSCertKey]) {
		return material{}, fmt.Errorf("secret %s/%s holds no certificate", key.Namespace, ca.Name)
	}

	m.servers = m.roots.Clone()
	m.servers.AppendCertsFromPEM(ca.Data[v1alpha1.TrustedKey])

	m.manager, err = controllerCertificate(ca.Data[corev1.TLSCertKey], ca.Data[corev1.TLSPrivateKeyKey], now)
	if err != nil {
		return material{}, fmt.Errorf("secret %s/%s: %w", key.Namespace, ca.Name, err)
	}

	return m, nil
}

func (c *credentials) secret(ctx context.Context, key ag.Key, name string) (*corev1.Secret, error) {
	var s corev1.Secret
	if err := c.reader.Get(ctx, types.NamespacedName{Namespace: key.Namespace, Name: name}, &s); err != nil {
		return nil, fmt.Errorf("read secret %s/%s: %w", key.Namespace, name, err)
	}

	return &s, nil
}

// controllerCertificate signs, in memory, the client certificate with which the
// controller shows itself to instance managers. Its key is never written anywhere.
func controllerCertificate(certPEM, keyPEM []byte, now time.Time) (tls.Certificate, error) {
	authority, err := tls.X509KeyPair(certPEM, keyPEM)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("read the authority: %w", err)
	}

	parent, err := x509.ParseCertificate(authority.Certificate[0])
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("read the authority: %w", err)
	}

	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("make a key: %w", err)
	}

	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 120))
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("make a serial number: %w", err)
	}

	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		SerialNumber: serial,
		Subject:      pkix.Name{CommonName: managerapi.ControllerName},
		NotBefore:    now.Add(-backdate),
		NotAfter:     now.Add(certValidity),
		KeyUsage:     x509.KeyUsageDigitalSignature,
		ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}, parent, key.Public(), authority.PrivateKey)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("sign the controller's certificate: %w", err)
	}

	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, nil
}
