//go:build linux

package serverbackup

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/serverobjects"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// saveTimeout bounds one call of [Saver.Save].
const saveTimeout = 2 * time.Minute

// checkInterval is the least time between two checks that the last set is still in the store.
const checkInterval = 9 * time.Minute

// Deps holds what a Saver needs from the rest of the instance manager.
type Deps struct {
	// Epoch returns the epoch of this server's grant to be the primary, or zero.
	Epoch func() int64
	// ObjectOf returns the name of the SQLServerLogin that declares the login with a SID, or "" if that is not known.
	ObjectOf func(sid string) string
	// Restores returns the databases that get no backups, because they belong to a restore.
	Restores func() ag.Restores
	// Closing returns the last backups of a server that is closed, or nil. It can be nil.
	Closing func() *serverset.Closing
}

// Saver writes the sets of one server. It is safe for concurrent use.
type Saver struct {
	*local.Server
	deps Deps

	// saving is a lock that serializes Save. It is a channel because it is held during requests, and waiting for a
	// mutex would stop the virtual time of tests.
	saving chan struct{}
	// tenure is nil until the archive was opened.
	tenure *tenure
}

// tenure is what the Saver knows during a time in which no other server can have written a set.
type tenure struct {
	archive    *archive.Archive
	generation int
	epoch      int64
	// checkedAt is when Save last found that the tenure continues.
	checkedAt time.Duration
	// objects is the field Objects of the newest set. A login keeps its entry until the operator has asked this server
	// about it.
	objects map[string]string
	// digest is the hash of the last set of this tenure. Only the recovery key could tell whether a set from before the
	// tenure is the same.
	digest [sha256.Size]byte
	// exportErr names the certificates that the last set lacks.
	exportErr error
	// key is the key of the last set in the store, and seenAt is when the store last had it.
	key    string
	seenAt time.Duration
	// thumbprints identify the certificates of the last set, which are encrypted for recipient.
	thumbprints []string
	recipient   string
}

// NewSaver returns a saver for the caller to call at each log interval.
func NewSaver(server *local.Server, deps Deps) *Saver {
	return &Saver{Server: server, deps: deps, saving: make(chan struct{}, 1)}
}

func (s *Saver) lockSaving() (unlock func()) {
	s.saving <- struct{}{}
	s.Stagger(0) // The previous holder of the lock continues first.

	return func() { <-s.saving }
}

// SaveCertificate makes sure that the newest set has the certificate with a thumbprint, and writes a new set if needed.
func (s *Saver) SaveCertificate(ctx context.Context, own spool.Own, thumbprint string) error {
	if own.Policy.Recipient == "" || s.hasSaved(own, thumbprint) {
		return nil
	}

	// Save can fail because of another certificate, and still have saved this one.
	err := s.Save(ctx, own)
	if s.hasSaved(own, thumbprint) {
		return nil
	}

	return cmp.Or(err, errors.New("master has no such certificate whose private key its master key protects, "+
		"or its name begins with kubectl_mssql"))
}

// hasSaved reports whether the last set of the current tenure has a certificate, encrypted for the
// current recovery key.
func (s *Saver) hasSaved(own spool.Own, thumbprint string) bool {
	unlock := s.lockSaving()
	defer unlock()

	return s.tenure.isCurrent(own, s.deps.Epoch()) &&
		s.tenure.recipient == own.Policy.Recipient &&
		slices.Contains(s.tenure.thumbprints, strings.ToLower(thumbprint))
}

// Save writes a set if the server's objects differ from the last set, or if the store has lost that set. If some
// certificates cannot be exported, it writes the set without them and returns an error that names them.
func (s *Saver) Save(ctx context.Context, own spool.Own) error {
	// The operator gives out no policy without a recovery key. The simulation does, to stay free of randomness.
	if own.Policy.Recipient == "" {
		return nil
	}

	unlock := s.lockSaving()
	defer unlock()

	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()

	tenure, err := s.currentTenure(ctx, own)
	if err != nil {
		return err
	}

	tenure.forgetSetIfLost(ctx, own.Store)

	session := s.NewSysadminSession()
	defer session.Close()

	conn, err := session.Open(ctx)
	if err != nil {
		return err
	}

	readAt := s.Clock.Now().Wall

	set, secrets, err := serverobjects.ReadSet(ctx, conn)
	if err != nil {
		return err
	}

	var contained containedPart
	if s.Config.Contained {
		insideSession := s.NewInsideSession()
		defer insideSession.Close()

		if contained, err = s.readInside(ctx, insideSession, &set, &secrets); err != nil {
			return err
		}
	}

	s.addOperatorFacts(&set, own.Policy, tenure.objects)

	digest, err := computeDigest(set, secrets, contained)
	if err != nil {
		return err
	}

	isUnchanged := digest == tenure.digest
	if isUnchanged && tenure.exportErr == nil {
		return nil
	}

	// An unchanged set is written again only once all of its certificates can be exported.
	var exportErr error
	secrets.Certificates, exportErr = contained.exportCertificates(ctx, conn, secrets.Certificates)
	if isUnchanged && exportErr != nil {
		return exportErr
	}

	data, err := serverset.Encode(set, secrets)
	if err != nil {
		return err
	}

	stored, err := tenure.archive.PutServer(ctx, readAt, data)
	if err != nil {
		return err
	}

	tenure.digest = digest
	tenure.objects = set.Objects
	tenure.exportErr = exportErr
	tenure.recipient = set.Recipient
	tenure.key = tenure.archive.Key(stored.Key)
	tenure.seenAt = tenure.checkedAt

	tenure.thumbprints = nil
	for _, certificate := range secrets.Certificates {
		tenure.thumbprints = append(tenure.thumbprints, strings.ToLower(certificate.Thumbprint))
	}

	return exportErr
}

// computeDigest hashes all that a set would hold, so that Save can tell whether anything has changed.
func computeDigest(set serverset.Set, secrets serverset.Secrets, contained containedPart) ([sha256.Size]byte, error) {
	text, err := json.Marshal(struct {
		Set     serverset.Set
		Secrets serverset.Secrets
		Inside  []serverset.Certificate
	}{Set: set, Secrets: secrets, Inside: contained.certificates})
	if err != nil {
		return [sha256.Size]byte{}, err
	}

	return sha256.Sum256(text), nil
}

// forgetSetIfLost forgets the last set if the store no longer has it.
func (t *tenure) forgetSetIfLost(ctx context.Context, objectStore store.Store) {
	if t.key == "" || t.checkedAt-t.seenAt < checkInterval {
		return
	}

	if _, err := objectStore.Stat(ctx, t.key); err == nil {
		t.seenAt = t.checkedAt
	} else if isLostObject(err) {
		t.key = ""
		t.digest = [sha256.Size]byte{}
		t.thumbprints = nil
	}
}

func isLostObject(err error) bool {
	return errors.Is(err, store.ErrNotFound) || store.ReasonOf(err) == store.ReasonArchived
}

// isCurrent reports whether the archive, the credentials and the epoch are still those of the tenure, which can be nil.
func (t *tenure) isCurrent(own spool.Own, epoch int64) bool {
	if t == nil {
		return false
	}

	return t.archive.Info().ID == own.Policy.Archive && t.generation == own.Generation && t.epoch == epoch
}

// currentTenure returns the tenure. It begins a new one if the archive, the store or the primary may have changed,
// which includes a long time without a call.
func (s *Saver) currentTenure(ctx context.Context, own spool.Own) (*tenure, error) {
	now := s.Clock.Now().Mono
	epoch := s.deps.Epoch()

	if s.tenure.isCurrent(own, epoch) && now-s.tenure.checkedAt < own.Policy.Tolerance() {
		s.tenure.checkedAt = now
		return s.tenure, nil
	}

	arch, err := archive.Open(ctx, own.Store, own.Policy.Archive)
	if err != nil {
		return nil, err
	}

	var data []byte

	newest, err := arch.ServerAt(ctx, time.Time{})
	if err == nil {
		data, err = arch.GetServer(ctx, newest)
	}

	if err != nil && !isLostObject(err) {
		return nil, err
	}

	previous, _ := serverset.Decode(data) // A missing or damaged set passes nothing on.
	s.tenure = &tenure{
		archive:    arch,
		generation: own.Generation,
		epoch:      epoch,
		checkedAt:  now,
		objects:    previous.Objects,
	}

	return s.tenure, nil
}

// addOperatorFacts adds to a set what SQL Server does not know: the server's names, its policy, which object declares
// each login, and which databases get no backups. previousObjects is the field Objects of the previous set.
func (s *Saver) addOperatorFacts(set *serverset.Set, policy backup.Policy, previousObjects map[string]string) {
	set.Group = s.Config.Group
	set.Replica = s.Identity.Pod

	set.Recipient = policy.Recipient
	set.LogIntervalSeconds = policy.LogIntervalSeconds
	if s.deps.Closing != nil {
		set.Closing = s.deps.Closing()
	}

	set.Objects = map[string]string{}
	for _, login := range slices.Concat(set.Logins, cmp.Or(set.Inside, &serverset.Inside{}).Logins) {
		if name := cmp.Or(s.deps.ObjectOf(login.SID), previousObjects[login.SID]); name != "" {
			set.Objects[login.SID] = name
		}
	}

	restores := s.deps.Restores()
	for i := range set.Databases {
		db := &set.Databases[i]
		db.Excluded = restores.Has(db.Name) ||
			slices.ContainsFunc(policy.Excluded, func(name string) bool { return strings.EqualFold(name, db.Name) })
	}
}
