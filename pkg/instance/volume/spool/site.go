//go:build linux

package spool

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/transfer"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// Mover copies files between the spool and one store. A path comes from [Disk.Path], and a key is that of the store, so
// it begins with the archive.
type Mover interface {
	// Upload returns the key, size and checksum of the object, once the store has it.
	Upload(ctx context.Context, path, key string, progress store.Progress) (chain.File, error)
	// Download fails unless the object has the size, and the checksum if that is given.
	Download(ctx context.Context, object chain.File, path string, progress store.Progress) error
	// Seal encrypts a file of the spool for a public recovery key, into a second file of the spool.
	Seal(ctx context.Context, path, sealedPath, recipient string) (chain.Sealed, error)
}

// Remote is an opened store. Small documents go through Store, and backup files through Mover.
type Remote struct {
	Store store.Store
	Mover Mover
}

// Ports are what backups and restores need from outside: the disk, the policy and the store. The simulation replaces
// them.
type Ports struct {
	Disk Disk
	// Measure returns the space of all volumes. If it is nil, everything is on the volume of Disk.
	Measure func() (Volumes, error)
	// Policy returns the current policy, or nil for the mode External.
	Policy func() *backup.Policy
	// Credentials returns the current content of the Secret for the policy's store.
	Credentials func() (backup.Credentials, error)
	// Connect opens any store. It sends no request.
	Connect func(backup.Location, backup.Credentials) (Remote, error)
}

// CredentialsIn returns a function that reads the store's credentials from the directory in which their Secret is
// mounted.
func CredentialsIn(dir string) func() (backup.Credentials, error) {
	return func() (backup.Credentials, error) {
		var credentials backup.Credentials
		text, err := os.ReadFile(filepath.Join(dir, backup.CredentialsFile)) //nolint:gosec // a path of the pod
		if err == nil && json.Unmarshal(text, &credentials) != nil {
			err = fmt.Errorf("%s is not valid JSON", backup.CredentialsFile) // the decoder's error can quote a key
		}

		return credentials, err
	}
}

// Site is the spool and the store of one instance manager. Create it with [NewSite]. It is safe for concurrent use.
type Site struct {
	Ports
	// Commands builds the commands in remedies.
	Commands advice.Server
	// MaxSize returns the limit in bytes of a volume's automatic growth, or zero. It can be nil.
	MaxSize func(v1alpha1.VolumeKind) int64

	mu          sync.Mutex
	ownStore    OwnStore
	credentials backup.Credentials

	// awaited is shared with the sites that WithConnect returns.
	awaited *awaitedGrowth
}

// NewSite returns a site that opens its store on first use.
func NewSite(ports Ports, commands advice.Server, maxSize func(v1alpha1.VolumeKind) int64) *Site {
	return &Site{Ports: ports, Commands: commands, MaxSize: maxSize, awaited: &awaitedGrowth{}}
}

// WithConnect returns a site for the same volumes that opens stores with connect. Work that waits for a larger volume
// at either site shows in [Site.AwaitedSize] of both.
func (s *Site) WithConnect(connect func(backup.Location, backup.Credentials) (Remote, error)) *Site {
	ports := s.Ports
	ports.Connect = connect

	return &Site{Ports: ports, Commands: s.Commands, MaxSize: s.MaxSize, awaited: s.awaited}
}

// OwnStore is the server's own backup store, which the current policy names, opened with the current credentials.
type OwnStore struct {
	Remote
	Policy backup.Policy
	// CredentialsGeneration rises when the store or its credentials change.
	CredentialsGeneration int
	// CredentialsOrigin says where the credentials come from.
	CredentialsOrigin string
	// ManifestKey authenticates the manifests of the server's archive. It can be empty.
	ManifestKey backup.ManifestKey
}

// ErrNoStore means that the mode is not Managed.
var ErrNoStore = errors.New("spec.backup names no store")

// ReasonNoCredentials is the failure of [Site.OpenOwnStore] until the kubelet has delivered the credentials for
// the policy's store.
const ReasonNoCredentials store.Reason = "NoCredentials"

// OpenOwnStore returns the server's own backup store, as opposed to one that a restore reads from. It returns
// [ErrNoStore] if the current policy names none.
func (s *Site) OpenOwnStore() (OwnStore, error) { return s.StoreFor(s.Policy()) }

// StoreFor returns the backup store that a policy names, opened with the mounted credentials, or [ErrNoStore] if it
// names none. It reuses the last connection until the credentials change. They include the store's location, so that
// also covers a change of the store.
func (s *Site) StoreFor(policy *backup.Policy) (OwnStore, error) {
	if policy == nil || policy.Mode != backup.ModeManaged {
		return OwnStore{}, ErrNoStore
	}

	credentials, err := s.credentialsFor(policy.Store)
	if err != nil {
		return OwnStore{}, err
	}

	// The code that talks to the store must never get the key that authenticates the manifests.
	manifestKey := credentials.ManifestKey
	credentials.ManifestKey = ""

	s.mu.Lock()
	defer s.mu.Unlock()

	if s.ownStore.Store == nil || !reflect.DeepEqual(credentials, s.credentials) {
		remote, err := s.Connect(policy.Store, credentials)
		if err != nil {
			return OwnStore{}, err
		}

		s.ownStore = OwnStore{
			Remote:                remote,
			CredentialsGeneration: s.ownStore.CredentialsGeneration + 1,
			CredentialsOrigin:     credentials.Origin,
		}
		s.credentials = credentials
	}

	s.ownStore.Policy = *policy
	s.ownStore.ManifestKey = manifestKey

	return s.ownStore, nil
}

// credentialsFor returns the mounted credentials if they are for the store at location, and otherwise an error with
// [ReasonNoCredentials]. It never returns the credentials of another store, which the pod can still have after a
// change.
func (s *Site) credentialsFor(location backup.Location) (backup.Credentials, error) {
	credentials, err := s.Credentials()
	if err == nil && reflect.DeepEqual(credentials.For, location) {
		return credentials, nil
	}

	failure := &store.Error{
		Reason:  ReasonNoCredentials,
		Message: "the credentials for " + location.Host() + " have not reached the pod",
		Remedy: "wait two minutes for the kubelet; if the pod is older than the operator, restart it: " +
			s.Commands.Restart(),
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		failure.Message = "cannot read the credentials for " + location.Host() + ": " + err.Error()
	}

	return backup.Credentials{}, failure
}

// NewMover wraps a mover of package transfer, so that it can be used as a [Mover].
func NewMover(m transfer.Mover) Mover { return transferMover{m} }

// transferMover adapts a transfer.Mover to [Mover].
type transferMover struct{ transfer transfer.Mover }

func (m transferMover) Upload(ctx context.Context, path, key string, progress store.Progress) (chain.File, error) {
	content, err := m.transfer.Upload(ctx, path, key, progress)
	return chain.File{Key: key, Bytes: content.Bytes, SHA256: content.SHA256}, err
}

func (m transferMover) Download(ctx context.Context, object chain.File, path string, progress store.Progress) error {
	return m.transfer.Download(ctx, object.Key, path, transfer.Content{
		Bytes:  object.Bytes,
		SHA256: object.SHA256,
	}, progress)
}

func (m transferMover) Seal(ctx context.Context, path, sealedPath, recipient string) (chain.Sealed, error) {
	plain, err := m.transfer.Seal(ctx, path, sealedPath, recipient)
	return chain.Sealed{Recipient: recipient, Bytes: plain.Bytes, SHA256: plain.SHA256}, err
}

// InProcess returns a Remote that uploads and downloads backup files in the calling process. It is for tests.
func InProcess(objectStore store.Store) Remote {
	return Remote{Store: objectStore, Mover: NewMover(transfer.Direct{Store: objectStore})}
}
