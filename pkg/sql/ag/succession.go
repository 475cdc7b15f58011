package ag

import (
	"crypto/sha256"
	"encoding/base64"
	"slices"
	"strings"
	"time"
)

// Succession records which primary continued which, and from where in the log. Backups need it to
// continue through a failover.
// No decision about roles reads it.
type Succession struct {
	// Epoch and Holder, a [Run.Identity], name the grant for which it holds. Older releases leave it
	// unchanged when they grant.
	Epoch  int64  `json:"epoch"`
	Holder string `json:"holder,omitempty"`
	// Previous is the newest earlier epoch that is not proven to have had no primary.
	Previous int64 `json:"previous,omitempty"`
	// Starts are those of the last few epochs that may have had a primary, the oldest first.
	Starts []TermStart `json:"starts,omitempty"`
}

// TermStart is what a replica had before it became the primary of an epoch.
type TermStart struct {
	Epoch int64 `json:"epoch" keep:"id"`
	// Previous is the epoch whose log it had up to Positions, or zero if that is unproven.
	Previous int64  `json:"previous,omitempty"`
	Replica  string `json:"replica"`
	// Sequence is its sequence number before the promotion, or zero if it was PRIMARY already.
	Sequence int64     `json:"sequence,omitempty"`
	At       time.Time `json:"at"`
	// Again is true if the replica was the previous primary itself, on the same volume.
	Again     bool      `json:"again,omitempty"`
	Forced    bool      `json:"forced,omitempty"`
	Positions Positions `json:"positions,omitempty"`
}

// Succession returns a copy of the note for the present grant, and whether there is one. Without one it knows only that
// no primary can lie between two consecutive epochs.
func (a Authority) Succession() (Succession, bool) {
	if a.Notes != nil {
		if s := a.Notes.Succession; s.Epoch == a.Epoch && s.Holder == a.Holder.Identity() {
			s.Starts = slices.Clone(s.Starts)
			return s, true
		}
	}

	return Succession{Epoch: a.Epoch, Holder: a.Holder.Identity(), Previous: max(a.Epoch-1, 0)}, false
}

// Start returns the start of an epoch, if it is recorded.
func (s Succession) Start(epoch int64) (TermStart, bool) {
	if i := slices.IndexFunc(s.Starts, func(t TermStart) bool { return t.Epoch == epoch }); i >= 0 {
		return s.Starts[i], true
	}

	return TermStart{}, false
}

// Positions has an LSN for each database: a [Position] after the other. It is one text with hashes for names, because
// each renewal of the Lease carries it.
type Positions string

// Position is the entry of one database, of at most 35 bytes.
func Position(database, lsn string) Positions { return Positions(positionKey(database) + lsn + ",") }

func positionKey(database string) string {
	sum := sha256.Sum256([]byte(database))
	return base64.RawURLEncoding.EncodeToString(sum[:6]) + "="
}

// Of returns the LSN of a database, or "".
func (p Positions) Of(database string) string {
	_, rest, _ := strings.Cut(string(p), positionKey(database))
	lsn, _, _ := strings.Cut(rest, ",")

	return lsn
}
