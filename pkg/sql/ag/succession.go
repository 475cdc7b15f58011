package ag

import (
	"crypto/sha256"
	"encoding/base64"
	"slices"
	"strings"
	"time"
)

// Succession records which primary followed which, and from which position in the transaction log. Backups need it to
// continue through a failover. No decision about roles reads it.
type Succession struct {
	// Epoch and Holder, a [Run.Identity], name the grant that the note describes. Older releases leave the note
	// unchanged when they grant the Lease.
	Epoch  int64  `json:"epoch"`
	Holder string `json:"holder,omitempty"`
	// Previous is the newest earlier epoch that may have had a primary.
	Previous int64 `json:"previous,omitempty"`
	// Starts describe the last few epochs that may have had a primary, the oldest first.
	Starts []EpochStart `json:"starts,omitempty"`
}

// EpochStart is the state of a replica just before it became the primary of an epoch.
type EpochStart struct {
	Epoch int64 `json:"epoch" keep:"id"`
	// Previous is the epoch whose transaction log the replica had up to Positions, or zero if that is not proven.
	Previous int64  `json:"previous,omitempty"`
	Replica  string `json:"replica"`
	// Sequence is its sequence number before the promotion, or zero if it was PRIMARY already.
	Sequence int64     `json:"sequence,omitempty"`
	At       time.Time `json:"at"`
	// Again is true if the replica was the previous primary itself, on the same volume.
	Again     bool      `json:"again,omitempty"`
	Forced    bool      `json:"forced,omitempty"`
	Positions Positions `json:"positions,omitempty"`
	// Inherited takes the place of Previous at the first promotion after the Lease was lost. It is the term on the
	// replica's volume, if no volume knows a later one. Backups rely on it only once their archive confirms it.
	Inherited Term `json:"inherited,omitzero"`
}

// Succession returns a copy of the Lease's succession, and true, if it was noted for the current grant. Otherwise it
// returns false, with a default that has no log positions and names the preceding epoch as the previous one.
func (a Authority) Succession() (Succession, bool) {
	if a.Notes != nil {
		noted := a.Notes.Succession
		if noted.Epoch == a.Epoch && noted.Holder == a.Holder.Identity() {
			noted.Starts = slices.Clone(noted.Starts)
			return noted, true
		}
	}

	return Succession{Epoch: a.Epoch, Holder: a.Holder.Identity(), Previous: max(a.Epoch-1, 0)}, false
}

// Start returns the start of an epoch, if it is recorded.
func (s Succession) Start(epoch int64) (EpochStart, bool) {
	if i := slices.IndexFunc(s.Starts, func(t EpochStart) bool { return t.Epoch == epoch }); i >= 0 {
		return s.Starts[i], true
	}

	return EpochStart{}, false
}

// Positions has an LSN for each database, as a concatenation of [Position] entries. It is one text with hashes in place
// of names, to keep it small, because each renewal of the Lease carries it.
type Positions string

// Position encodes the LSN of one database as an entry of [Positions], in the form "HASH=LSN,". The entry has at most
// 35 bytes.
func Position(database, lsn string) Positions { return Positions(positionKey(database) + lsn + ",") }

// positionKey returns the text that precedes a database's LSN in [Positions]: a short hash of its name, and "=".
func positionKey(database string) string {
	sum := sha256.Sum256([]byte(database))
	return base64.RawURLEncoding.EncodeToString(sum[:6]) + "="
}

// Of returns the LSN that is stored for a database, or "". p is a list of entries of the form "HASH=LSN,".
func (p Positions) Of(database string) string {
	_, rest, _ := strings.Cut(string(p), positionKey(database))
	lsn, _, _ := strings.Cut(rest, ",")

	return lsn
}
