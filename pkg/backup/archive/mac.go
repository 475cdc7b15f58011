package archive

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// macContext names the form of the text that a MAC covers. That form never changes, because replicas of different
// releases check each other's manifests. Another form needs another member in the manifest.
const macContext = "kubectl-mssql manifest 1"

// The reasons for which a set is not proven to be the server's own.
var (
	ErrNoManifestKey = errors.New("this pod has no key to check its manifest")
	ErrNoMAC         = errors.New("its manifest has no MAC, as after an older instance manager or a failed upload")
	ErrWrongMAC      = errors.New("its manifest has a wrong MAC, so it was changed in the store or the key is new")
)

// UnprovenError names a set that anyone with access to the store can have written.
type UnprovenError struct {
	Set chain.Set
	// Reason is [ErrNoManifestKey], [ErrNoMAC] or [ErrWrongMAC].
	Reason error
}

func (e *UnprovenError) Error() string {
	return fmt.Sprintf("backup %s of %s from %s is not proven to be this group's own: %v",
		e.Set.ID, e.Set.Database, humanize.Exact(e.Set.End), e.Reason)
}

func (e *UnprovenError) Unwrap() error { return e.Reason }

// MAC returns the authentication code for the manifest of a set, which proves that this server took the backup. The
// caller must know that its server wrote the files. The result is empty without a key. It is also empty if a file has
// no hash, because the code would then say nothing about that file's content.
func (a *Archive) MAC(key backup.ManifestKey, set chain.Set) string {
	lacksHash := slices.ContainsFunc(set.Files, func(file chain.File) bool { return file.SHA256 == "" })
	if key == "" || lacksHash {
		return ""
	}

	mac := hmac.New(sha256.New, []byte(key))
	for _, value := range authenticatedValues(a.info.ID, normalizeSet(set)) {
		// The length keeps the end of one value from passing for the start of the next.
		_, _ = fmt.Fprintf(mac, "%d:%s", len(value), value) // A hash takes every write.
	}

	return hex.EncodeToString(mac.Sum(nil))
}

// authenticatedValues returns what a MAC covers: whose backup it is, its place in the history, and its files.
func authenticatedValues(archiveID string, set chain.Set) []string {
	decimal := func(n int64) string { return strconv.FormatInt(n, 10) }

	values := []string{
		macContext, archiveID, set.Database, set.Family, set.Server,
		set.ID, string(set.Kind), set.SetGUID, set.BaseGUID, strconv.Itoa(set.Position),
		set.FirstLSN.String(), set.LastLSN.String(), set.FirstFork, set.LastFork, set.ForkPointLSN.String(),
		formatTime(set.End), formatTime(set.Finish), decimal(set.Epoch),
		decimal(set.RawBytes), decimal(set.DatabaseBytes), decimal(set.LogBytes),
	}
	for _, file := range set.Files {
		values = append(values, file.Key, decimal(file.Bytes), file.SHA256)
	}

	return values
}

// Authenticate returns an [*UnprovenError] unless a holder of the key has written the manifest for this archive. The
// files are proven only when their hashes have been compared with the manifest, as each download does.
func (a *Archive) Authenticate(key backup.ManifestKey, set chain.Set) error {
	switch {
	case key == "":
		return &UnprovenError{Set: set, Reason: ErrNoManifestKey}
	case set.MAC == "":
		return &UnprovenError{Set: set, Reason: ErrNoMAC}
	case !hmac.Equal([]byte(set.MAC), []byte(a.MAC(key, set))):
		return &UnprovenError{Set: set, Reason: ErrWrongMAC}
	}

	return nil
}
