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
	"sync/atomic"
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

// readInterval is the least time between two of those checks that read the set. A store bills each byte of them.
const readInterval = 40 * time.Minute

// Deps holds what a Saver needs from the rest of the instance manager.
type Deps struct {
	// Epoch returns the epoch of this server's grant to be the primary, or zero.
	Epoch func() int64
	// LoginResourceOf returns the name of the SQLServerLogin that declares the login with a SID, or "" if
	// that is not known.
	LoginResourceOf func(sid string) string
	// GeneratedPasswordOf returns the password that the operator has generated for such a login, or "" if it has
	// another one. isKnown is false until the operator has asked this server about the login. The function can be nil.
	GeneratedPasswordOf func(sid string) (password ag.Password, isKnown bool)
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
	// cache is nil until the archive was opened.
	cache *archiveCache
	// newestKey is the store's key of the last set that was written.
	newestKey atomic.Pointer[string]
}

// archiveCache is what the Saver knows about the archive and its last set. It is valid only while no other server can
// have written a set.
type archiveCache struct {
	archive               *archive.Archive
	credentialsGeneration int
	epoch                 int64
	// confirmedAt is when Save last found the cache valid.
	confirmedAt time.Duration
	// loginResources is the field Objects of the newest set. A login keeps its entry until the operator
	// has asked this server about it.
	loginResources map[string]string
	// earlierPasswords is the field SealedPasswords of the set that was the newest when the cache was filled.
	earlierPasswords map[string]string
	// lastSetDigest is the hash of the last set that was written with this cache. Only the recovery key could
	// tell whether an earlier set is the same.
	lastSetDigest [sha256.Size]byte
	// exportErr names the certificates that the last set lacks.
	exportErr error
	// lastSetKey is the key of the last set in the store, and lastSetSum is the SHA-256 of that object.
	lastSetKey string
	lastSetSum [sha256.Size]byte
	// lastSetSeenAt is when the store last had it, and lastSetReadAt is when it was last known to be whole.
	lastSetSeenAt, lastSetReadAt time.Duration
	// thumbprints identify the certificates of the last set, which are encrypted for recipient.
	thumbprints []string
	recipient   string
}

// NewSaver returns a Saver. It does nothing by itself: the caller calls [Saver.Save] at each log interval.
func NewSaver(server *local.Server, deps Deps) *Saver {
	return &Saver{Server: server, deps: deps, saving: make(chan struct{}, 1)}
}

// lockSaving waits until no other goroutine is saving, and takes the lock. The caller must call unlock.
func (s *Saver) lockSaving() (unlock func()) {
	s.saving <- struct{}{}
	s.Stagger(0) // In the simulation, let the previous holder of the lock continue first.

	return func() { <-s.saving }
}

// SaveCertificate makes sure that the archive has a copy of a certificate. If the last saved copy of the server's
// objects lacks it, it saves them again. It does nothing if the policy has no recovery key.
func (s *Saver) SaveCertificate(ctx context.Context, ownStore spool.OwnStore, thumbprint string) error {
	if ownStore.Policy.Recipient == "" || s.hasSaved(ownStore, thumbprint) {
		return nil
	}

	// Save can fail because of another certificate, and still have saved this one.
	err := s.Save(ctx, ownStore)
	if s.hasSaved(ownStore, thumbprint) {
		return nil
	}

	return cmp.Or(err, errors.New("master has no such certificate whose private key its master key protects, "+
		"or its name begins with kubectl_mssql"))
}

// hasSaved reports whether this server is known to have saved a certificate in the current archive, encrypted for the
// current recovery key.
func (s *Saver) hasSaved(ownStore spool.OwnStore, thumbprint string) bool {
	unlock := s.lockSaving()
	defer unlock()

	return s.cache.isCurrent(ownStore, s.deps.Epoch()) &&
		s.cache.recipient == ownStore.Policy.Recipient &&
		slices.Contains(s.cache.thumbprints, strings.ToLower(thumbprint))
}

// Save writes the server's logins, jobs, messages and certificates to the archive, as one set. It skips the write if
// they are unchanged and the store still has the last set. If some certificates cannot be exported, it writes the set
// without them and returns an error that names them.
func (s *Saver) Save(ctx context.Context, ownStore spool.OwnStore) error {
	// The operator gives out no policy without a recovery key. The simulation does, to stay free of randomness.
	if ownStore.Policy.Recipient == "" {
		return nil
	}

	unlock := s.lockSaving()
	defer unlock()

	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()

	cache, err := s.currentCache(ctx, ownStore)
	if err != nil {
		return err
	}

	cache.forgetSetIfLost(ctx, ownStore.Store)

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

		if contained, err = s.addContainedObjects(ctx, insideSession, &set, &secrets); err != nil {
			return err
		}
	}

	s.addOperatorFacts(&set, ownStore.Policy, cache.loginResources)
	s.addPasswords(&set, &secrets, cache.earlierPasswords)

	digest, err := computeDigest(set, secrets, contained)
	if err != nil {
		return err
	}

	isUnchanged := digest == cache.lastSetDigest
	if isUnchanged && cache.exportErr == nil {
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

	stored, err := cache.archive.PutServer(ctx, readAt, data)
	if err != nil {
		return err
	}

	cache.rememberSet(set, secrets, cache.archive.Key(stored.Key))
	s.newestKey.Store(new(cache.lastSetKey))
	cache.lastSetSum = sha256.Sum256(data)
	cache.lastSetDigest = digest
	cache.exportErr = exportErr

	return exportErr
}

// NewestSetIn returns the key, relative to an archive, of the last set that was written to it, or "". It does not wait.
func (s *Saver) NewestSetIn(archiveID string) string {
	if key := s.newestKey.Load(); key != nil {
		if relative, isInArchive := strings.CutPrefix(*key, archiveID+"/"); isInArchive {
			return relative
		}
	}

	return ""
}

// rememberSet records what a set that was just stored under key contains, so that later calls can tell which
// certificates the archive has, and can check that the set is still there.
func (c *archiveCache) rememberSet(set serverset.Set, secrets serverset.Secrets, key string) {
	c.loginResources = set.Objects
	c.recipient = set.Recipient
	c.lastSetKey = key
	c.lastSetSeenAt = c.confirmedAt
	c.lastSetReadAt = c.confirmedAt

	c.thumbprints = nil
	for _, certificate := range secrets.Certificates {
		c.thumbprints = append(c.thumbprints, strings.ToLower(certificate.Thumbprint))
	}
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

// forgetSetIfLost checks, at intervals, that the store still has the last saved copy of the server's objects. If the
// copy is lost or damaged, the cache forgets it, so that the next Save writes a new one.
func (c *archiveCache) forgetSetIfLost(ctx context.Context, objectStore store.Store) {
	if c.lastSetKey == "" || c.confirmedAt-c.lastSetSeenAt < checkInterval {
		return
	}

	if err := c.checkLastSet(ctx, objectStore); err == nil {
		c.lastSetSeenAt = c.confirmedAt
	} else if isLostObject(err) {
		c.lastSetKey = ""
		c.lastSetDigest = [sha256.Size]byte{}
		c.thumbprints = nil
	}
}

// checkLastSet returns an error if the store lacks the last set. Now and then it also compares the content.
func (c *archiveCache) checkLastSet(ctx context.Context, objectStore store.Store) error {
	if c.confirmedAt-c.lastSetReadAt < readInterval {
		_, err := objectStore.Stat(ctx, c.lastSetKey)
		return err
	}

	sum := sha256.New()
	if _, err := objectStore.Download(ctx, c.lastSetKey, sum, nil); err != nil {
		return err
	}

	if [sha256.Size]byte(sum.Sum(nil)) != c.lastSetSum {
		return serverset.ErrDamaged
	}

	c.lastSetReadAt = c.confirmedAt

	return nil
}

// isLostObject reports whether an error means that an object is deleted, damaged or in cold storage.
func isLostObject(err error) bool {
	_, isUnusable := errors.AsType[*archive.Problem](err)

	return isUnusable || errors.Is(err, store.ErrNotFound) || errors.Is(err, serverset.ErrDamaged) ||
		store.ReasonOf(err) == store.ReasonArchived
}

// isCurrent reports whether the cache still applies: the archive, the credentials and the primary's epoch are
// unchanged. It is false for a nil cache.
func (c *archiveCache) isCurrent(ownStore spool.OwnStore, epoch int64) bool {
	if c == nil {
		return false
	}

	return c.archive.Info().ID == ownStore.Policy.Archive &&
		c.credentialsGeneration == ownStore.CredentialsGeneration &&
		c.epoch == epoch
}

// currentCache returns what is known about the archive and the server's objects that were last saved there. It reads
// the archive again if the cache may be out of date: after a change of the archive, the credentials or the primary, and
// after a long time without a call.
func (s *Saver) currentCache(ctx context.Context, ownStore spool.OwnStore) (*archiveCache, error) {
	now := s.Clock.Now().Mono
	epoch := s.deps.Epoch()

	if s.cache.isCurrent(ownStore, epoch) && now-s.cache.confirmedAt < ownStore.Policy.Tolerance() {
		s.cache.confirmedAt = now
		return s.cache, nil
	}

	arch, err := archive.Open(ctx, ownStore.Store, ownStore.Policy.Archive)
	if err != nil {
		return nil, err
	}

	var data []byte

	newest, err := arch.ServerAt(ctx, time.Time{}) // The zero time asks for the newest set.
	if err == nil {
		data, err = arch.GetServer(ctx, newest)
	}

	if err != nil && !isLostObject(err) {
		return nil, err
	}

	previous, _ := serverset.Decode(data) // A missing or damaged set passes nothing on.
	s.cache = &archiveCache{
		archive:               arch,
		credentialsGeneration: ownStore.CredentialsGeneration,
		epoch:                 epoch,
		confirmedAt:           now,
		loginResources:        previous.Objects,
		earlierPasswords:      previous.SealedPasswords,
	}

	return s.cache, nil
}

// addOperatorFacts adds to a saved copy of the server's objects what only the operator knows: the names of the group
// and the replica, the backup policy, the SQLServerLogin that declares each login, and which databases get no backups.
// previousResources maps SIDs to SQLServerLogins as last saved, for logins whose resource is not known now.
func (s *Saver) addOperatorFacts(set *serverset.Set, policy backup.Policy, previousResources map[string]string) {
	set.Group = s.Config.Group
	set.Replica = s.Identity.Pod

	set.Recipient = policy.Recipient
	set.LogIntervalSeconds = policy.LogIntervalSeconds
	if s.deps.Closing != nil {
		// Closing lists the last backups of a server that is closed for a cutover.
		set.Closing = s.deps.Closing()
	}

	set.Objects = map[string]string{}
	for _, login := range slices.Concat(set.Logins, cmp.Or(set.Inside, &serverset.Inside{}).Logins) {
		if name := cmp.Or(s.deps.LoginResourceOf(login.SID), previousResources[login.SID]); name != "" {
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

// addPasswords adds the generated passwords of the declared logins. A login about which the operator has not asked yet
// keeps its entry of earlier, so that no set after a restart or a failover lacks it.
func (s *Saver) addPasswords(set *serverset.Set, secrets *serverset.Secrets, earlier map[string]string) {
	if s.deps.GeneratedPasswordOf == nil {
		return
	}

	set.SealedPasswords = map[string]string{}
	secrets.Passwords = map[string]ag.Password{}

	for sid := range set.Objects {
		if password, isKnown := s.deps.GeneratedPasswordOf(sid); password != "" {
			secrets.Passwords[sid] = password
		} else if !isKnown && earlier[sid] != "" {
			set.SealedPasswords[sid] = earlier[sid]
		}
	}
}
