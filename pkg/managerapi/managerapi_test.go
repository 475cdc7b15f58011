package managerapi_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"log/slog"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// authority signs certificates for tests.
type authority struct {
	t    *testing.T
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
}

func newAuthority(t *testing.T) *authority {
	t.Helper()
	key := newKey(t)
	template := &x509.Certificate{
		SerialNumber:          big.NewInt(1),
		Subject:               pkix.Name{CommonName: "ca"},
		NotBefore:             time.Now().Add(-time.Hour),
		NotAfter:              time.Now().Add(time.Hour),
		IsCA:                  true,
		BasicConstraintsValid: true,
		KeyUsage:              x509.KeyUsageCertSign,
	}

	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}

	cert, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}

	return &authority{t: t, cert: cert, key: key}
}

func newKey(t *testing.T) *ecdsa.PrivateKey {
	t.Helper()

	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}

	return key
}

func (a *authority) material(name string) managerapi.Material {
	a.t.Helper()
	key := newKey(a.t)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(2),
		Subject:      pkix.Name{CommonName: name},
		NotBefore:    time.Now().Add(-time.Hour),
		NotAfter:     time.Now().Add(time.Hour),
		KeyUsage:     x509.KeyUsageDigitalSignature,
		ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}

	der, err := x509.CreateCertificate(rand.Reader, template, a.cert, &key.PublicKey, a.key)
	if err != nil {
		a.t.Fatal(err)
	}

	roots := x509.NewCertPool()
	roots.AddCert(a.cert)

	return managerapi.Material{
		Certificate: tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key},
		Roots:       roots,
	}
}

type fakeManager struct{ sealed, told chan struct{} }

func (fakeManager) Status(context.Context) ag.ManagerStatus {
	return ag.ManagerStatus{Nonce: "n1", PodUID: "u1", HighestEpoch: 7, ServerState: "running", LastFailsafeAgo: -1}
}

func (fakeManager) PollChanges(context.Context, int64) ag.ChangePoll {
	return ag.ChangePoll{Nonce: "n1"}
}

func (fakeManager) Seal(_ context.Context, r managerapi.SealRequest) (managerapi.SealAnswer, error) {
	return managerapi.SealAnswer{Sealed: r.Epoch > 7, Manager: ag.ManagerStatus{SealedEpoch: r.Epoch}}, nil
}

func (fakeManager) Failsafe(_ context.Context, r managerapi.FailsafeRequest) (managerapi.FailsafeAnswer, error) {
	if r.Epoch < 7 {
		return managerapi.FailsafeAnswer{Reason: "epoch below the seal"}, nil
	}

	return managerapi.FailsafeAnswer{Granted: true, Nonce: "n1"}, nil
}

func (fakeManager) Seen(context.Context, managerapi.Seen) error { return errors.New("disk full") }

func (fakeManager) Task(_ context.Context, t ag.Task) (ag.TaskAnswer, error) {
	return ag.TaskAnswer{State: ag.TaskRunning, Step: t.ID}, nil
}

func (fakeManager) Databases(context.Context) ag.DatabaseRecord {
	r := ag.DatabaseRecord{AGUID: "uid-1", Complete: true}
	for i := range 500 {
		r.Databases = append(r.Databases, ag.RecordedDatabase{Name: strings.Repeat("数", 128), Family: strconv.Itoa(i)})
	}

	return r
}

func (fakeManager) StrayFiles(context.Context) (managerapi.StrayFiles, error) {
	return managerapi.StrayFiles{Paths: []string{"/tmp/loc.mdf"}}, nil
}

func (fakeManager) BackupFacts(context.Context) (managerapi.BackupFacts, error) {
	return managerapi.BackupFacts{
		Foreign: []managerapi.ForeignBackups{{
			DatabaseIdentity: ag.DatabaseIdentity{Name: "orders"},
			Log:              true,
			Count:            3,
		}},
	}, nil
}

func (fakeManager) Database(_ context.Context, r managerapi.DatabaseRequest) (ag.PeerDatabase, error) {
	return ag.PeerDatabase{Name: strings.ToLower(r.Name)}, nil
}

// serve starts a manager called ag-0 and returns how to reach it.
func serve(t *testing.T, a *authority) managerapi.Peer {
	t.Helper()

	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	s := &managerapi.Server{
		Handler:     fakeManager{},
		Credentials: a.material("ag-0"),
		Replicas:    []string{"ag-0", "ag-1"},
		Log:         slog.New(slog.DiscardHandler),
	}
	go func() { done <- s.Serve(ctx, l) }()
	t.Cleanup(func() {
		cancel()

		if err := <-done; err != nil {
			t.Errorf("Serve: %v", err)
		}
	})

	return managerapi.Peer{Name: "ag-0", Address: l.Addr().String()}
}

func TestServer_AnswersOnlyThoseWhoMayAsk(t *testing.T) {
	t.Parallel()
	a := newAuthority(t)
	stranger := newAuthority(t)
	peer := serve(t, a)
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	t.Cleanup(cancel) // after the parallel subtests
	run1 := ag.Run{Replica: "ag-1", PodUID: "u", Nonce: "n"}
	status := func(c *managerapi.Client) error { _, err := c.Status(ctx, peer); return err }
	seal := func(c *managerapi.Client) error {
		_, err := c.Seal(ctx, peer, managerapi.SealRequest{AGUID: "g", Epoch: 8, Version: "1"})
		return err
	}

	failsafe := func(c *managerapi.Client) error {
		_, err := c.Failsafe(ctx, peer, managerapi.FailsafeRequest{AGUID: "g", Epoch: 8, Holder: run1})
		return err
	}

	tests := []struct {
		name string
		who  managerapi.Material
		call func(*managerapi.Client) error
		want string // part of the error; empty for success
	}{
		{
			name: "the controller asks for the status",
			who:  a.material(managerapi.ControllerName),
			call: status,
			want: "",
		},
		{name: "a replica asks for the status", who: a.material("ag-1"), call: status, want: ""},
		{
			name: "a replica that was added after the manager's start asks for the status",
			who:  a.material("ag-2"),
			call: status,
			want: "",
		},
		{
			name: "a name that is no replica is refused",
			who:  a.material("ag-x"),
			call: status,
			want: "neither the controller nor a replica",
		},
		{
			name: "a replica of another group is refused",
			who:  a.material("ag-1-0"),
			call: status,
			want: "neither the controller nor a replica",
		},
		{
			name: "a certificate of another authority is refused",
			who:  stranger.material("ag-1"),
			call: status,
			want: "certificate",
		},
		{name: "the controller seals", who: a.material(managerapi.ControllerName), call: seal, want: ""},
		{
			name: "a replica may not seal",
			who:  a.material("ag-1"),
			call: seal,
			want: "only kubectl-mssql-controller can stop the support",
		},
		{name: "a holder asks for itself", who: a.material("ag-1"), call: failsafe, want: ""},
		{
			name: "a replica may not ask for another",
			who:  a.material("ag-0"),
			call: failsafe,
			want: "ag-0 is not allowed to ask for ag-1",
		},
		{
			name: "the handler's error is told",
			who:  a.material("ag-1"),
			call: func(c *managerapi.Client) error {
				return c.SendSeen(ctx, peer, managerapi.Seen{AGUID: "g", Epoch: 1})
			},
			want: "disk full",
		},
		{
			name: "a request without an epoch is refused",
			who:  a.material(managerapi.ControllerName),
			call: func(c *managerapi.Client) error {
				_, err := c.Seal(ctx, peer, managerapi.SealRequest{AGUID: "g", Version: "1"})
				return err
			},
			want: "epoch is 0; it must be above zero",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()

			err := tt.call(&managerapi.Client{Credentials: tt.who})
			switch {
			case tt.want == "" && err != nil:
				t.Fatalf("got error %v, want none", err)
			case tt.want != "" && (err == nil || !strings.Contains(err.Error(), tt.want)):
				t.Fatalf("got error %v, want one with %q", err, tt.want)
			}
		})
	}
}

func TestTask_IsForTheControllerAlone(t *testing.T) {
	t.Parallel()
	a := newAuthority(t)
	peer := serve(t, a)
	task := ag.Task{
		ID:     "1",
		Kind:   ag.TaskMember,
		AGUID:  "g",
		Member: &ag.MemberTask{Group: "ag", Replica: ag.ConfiguredReplica{Server: "ag-0"}},
	}
	as := func(name string) *managerapi.Client { return &managerapi.Client{Credentials: a.material(name)} }

	answer, err := as(managerapi.ControllerName).Task(t.Context(), peer, task)
	if err != nil || answer.State != ag.TaskRunning || answer.Step != "1" {
		t.Errorf("the controller: %+v, %v", answer, err)
	}

	if _, err := as("ag-1").Task(t.Context(), peer, task); err == nil ||
		!strings.Contains(err.Error(), "only kubectl-mssql-controller") {
		t.Errorf("a replica: %v", err)
	}

	export := ag.Task{ID: "2", Kind: ag.TaskExportCertificate, AGUID: "g", Export: &ag.ExportTask{Thumbprint: "AA"}}
	if _, err := as("ag-1").Task(t.Context(), peer, export); err == nil ||
		!strings.Contains(err.Error(), "only kubectl-mssql-controller") {
		t.Errorf("a replica asks for a key: %v", err)
	}

	task.Member = nil
	if _, err := as(managerapi.ControllerName).Task(t.Context(), peer, task); err == nil ||
		!strings.Contains(err.Error(), "member.group") {
		t.Errorf("without its document: %v", err)
	}
}

func TestTask_ARestoreCanCarryTheCertificatesOfAStore(t *testing.T) {
	t.Parallel()
	a := newAuthority(t)
	peer := serve(t, a)
	c := &managerapi.Client{Credentials: a.material(managerapi.ControllerName)}
	restore := &ag.RestoreTask{
		Identity: "uid",
		Name:     "orders",
		Outcome:  ag.RestoreOrdinary,
		Source: backup.Source{
			Store:       &backup.Location{},
			Credentials: &backup.Credentials{CA: strings.Repeat("x", 1<<20)},
			Archive:     "prod-k3v9x2",
			Database:    "orders",
		},
	}

	task := ag.Task{ID: "1", Kind: ag.TaskRestore, AGUID: "g", Restore: restore}
	if _, err := c.Task(t.Context(), peer, task); err != nil {
		t.Error(err)
	}

	restore.Outcome = "Replace"

	if _, err := c.Task(t.Context(), peer, task); err == nil || !strings.Contains(err.Error(), "restore.outcome") {
		t.Errorf("with an outcome of a later release: %v", err)
	}
}

func TestClient_RefusesAManagerOfAnotherName(t *testing.T) {
	t.Parallel()
	a := newAuthority(t)
	peer := serve(t, a)
	peer.Name = "ag-1" // its address now belongs to ag-0, as after a reused pod IP
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()

	m, err := (&managerapi.Client{Credentials: a.material("ag-0")}).Status(ctx, peer)
	if err == nil || !strings.Contains(err.Error(), `belongs to "ag-0", not to "ag-1"`) {
		t.Fatalf("got %v", err)
	}

	if m.Reach != ag.ReachError || m.Error == "" {
		t.Errorf("the snapshot's value does not tell the failure: %+v", m)
	}
}

func TestClient_TellsHowTheAttemptEnded(t *testing.T) {
	t.Parallel()
	a := newAuthority(t)
	client := &managerapi.Client{Credentials: a.material(managerapi.ControllerName)}

	silent, err := net.Listen("tcp", "127.0.0.1:0") // accepts in the kernel, never answers
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = silent.Close() })

	closed, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	_ = closed.Close()

	tests := []struct {
		name    string
		address string
		within  time.Duration
		want    ag.Reach
	}{
		{
			name:    "a closed port is refused",
			address: closed.Addr().String(),
			within:  10 * time.Second,
			want:    ag.ReachRefused,
		},
		{
			name:    "a frozen manager is a time-out",
			address: silent.Addr().String(),
			within:  50 * time.Millisecond,
			want:    ag.ReachTimeout,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(context.Background(), tt.within)
			defer cancel()

			m, err := client.Status(ctx, managerapi.Peer{Name: "ag-0", Address: tt.address})
			if err == nil || m.Reach != tt.want {
				t.Errorf("got reach %q (%v), want %q", m.Reach, err, tt.want)
			}
		})
	}
}

func TestStatus_IsWhatTheManagerSays(t *testing.T) {
	t.Parallel()
	a := newAuthority(t)
	peer := serve(t, a)
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()

	got, err := (&managerapi.Client{Credentials: a.material(managerapi.ControllerName)}).Status(ctx, peer)
	if err != nil {
		t.Fatal(err)
	}

	want := fakeManager{}.Status(ctx)
	want.Reach = ag.ReachOK
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestFiles_TakeEffectWhenTheyChange(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()

	files := managerapi.Files{
		Cert: filepath.Join(dir, "manager.crt"),
		Key:  filepath.Join(dir, "manager.key"),
		CA:   filepath.Join(dir, "ca.crt"),
	}
	a := newAuthority(t)
	for _, name := range []string{"ag-0", "ag-1"} {
		writeFiles(t, files, a, a.material(name))

		m, err := files.Load()
		if err != nil {
			t.Fatal(err)
		}

		leaf, err := x509.ParseCertificate(m.Certificate.Certificate[0])
		if err != nil {
			t.Fatal(err)
		}

		if leaf.Subject.CommonName != name {
			t.Errorf("loaded %q, want %q", leaf.Subject.CommonName, name)
		}
	}

	if err := os.WriteFile(files.CA, []byte("not PEM"), 0o600); err != nil {
		t.Fatal(err)
	}

	if _, err := files.Load(); err == nil || !strings.Contains(err.Error(), "holds no certificate") {
		t.Errorf("a broken authority: got %v", err)
	}
}

func writeFiles(t *testing.T, f managerapi.Files, a *authority, m managerapi.Material) {
	t.Helper()

	key, err := x509.MarshalPKCS8PrivateKey(m.Certificate.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}

	for path, block := range map[string]*pem.Block{
		f.Cert: {Type: "CERTIFICATE", Bytes: m.Certificate.Certificate[0]},
		f.Key:  {Type: "PRIVATE KEY", Bytes: key},
		f.CA:   {Type: "CERTIFICATE", Bytes: a.cert.Raw},
	} {
		if err := os.WriteFile(path, pem.EncodeToMemory(block), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func (fakeManager) Objects(_ context.Context, replica string, r managerapi.ObjectsRequest) ([]byte, error) {
	if r.Revision == "new" {
		return nil, nil
	}

	if r.Final {
		return []byte("final"), nil
	}

	return []byte(replica + " has " + r.Revision), nil
}

// The list holds password hashes.
func TestObjects_AreForReplicasOnly(t *testing.T) {
	t.Parallel()
	a := newAuthority(t)

	peer := serve(t, a)
	as := func(name string) *managerapi.ObjectsClient {
		f := &managerapi.ObjectsClient{Client: &managerapi.Client{Credentials: a.material(name)}}
		t.Cleanup(f.Close)

		return f
	}
	if list, err := as(managerapi.ControllerName).Objects(t.Context(), peer, managerapi.ObjectsRequest{}); err == nil ||
		list != nil {
		t.Errorf("the controller got %q", list)
	}

	if list, err := as("stranger").Objects(t.Context(), peer, managerapi.ObjectsRequest{}); err == nil || list != nil {
		t.Errorf("a stranger got %q", list)
	}

	final := managerapi.ObjectsRequest{Final: true}
	for name, want := range map[string]string{"ag-1": "final", managerapi.ControllerName: "", "stranger": ""} {
		if list, err := as(name).Objects(t.Context(), peer, final); string(list) != want {
			t.Errorf("%s asked for the final list, and got %q, %v", name, list, err)
		}
	}

	for _, name := range []string{"ag-1", "ag-2"} { // the second was added after the manager's start
		replica := as(name)
		for revision, want := range map[string]string{"old": name + " has old", "new": ""} {
			if list, err := replica.Objects(t.Context(), peer, managerapi.ObjectsRequest{
				Epoch:    3,
				Revision: revision,
			}); err != nil || string(list) != want {
				t.Errorf("with the %s one %s got %q, %v", revision, name, list, err)
			}
		}
	}
}

func TestBackupFacts_AreForTheGroupOnly(t *testing.T) {
	t.Parallel()
	a := newAuthority(t)

	peer := serve(t, a)
	facts, err := (&managerapi.Client{Credentials: a.material("ag-1")}).BackupFacts(t.Context(), peer)
	if err != nil {
		t.Fatalf("a replica is refused: %v", err)
	}

	if len(facts.Foreign) != 1 {
		t.Fatalf("want the foreign backups of one database: %+v", facts)
	}

	if facts.Foreign[0].Name != "orders" {
		t.Errorf("the backups are of %q, want orders", facts.Foreign[0].Name)
	}

	if facts.Foreign[0].Count != 3 {
		t.Errorf("%d backups, want 3", facts.Foreign[0].Count)
	}

	files, err := (&managerapi.Client{Credentials: a.material("ag-1")}).StrayFiles(t.Context(), peer)
	if err != nil || len(files.Paths) != 1 {
		t.Errorf("the stray files are %q: %v", files.Paths, err)
	}

	if _, err := (&managerapi.Client{Credentials: a.material("stranger")}).BackupFacts(t.Context(), peer); err == nil {
		t.Error("a stranger got an answer")
	}
}
