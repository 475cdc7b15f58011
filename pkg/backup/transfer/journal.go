package transfer

import (
	"bufio"
	"context"
	"crypto/sha256"
	"encoding"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"maps"
	"os"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// journalRecord is one line of a journal. Subject identifies the transfer, and Sum is the state of
// SHA-256 after Hashed bytes.
type journalRecord struct {
	Subject  string     `json:"subject"`
	Session  string     `json:"session"`
	Part     store.Part `json:"part,omitzero"`
	Hashed   int64      `json:"hashed,omitempty"`
	Sum      []byte     `json:"sum,omitempty"`
	Refusals int        `json:"refusals,omitempty"`
}

// journal is a [store.Journal] in an append-only file. If a line is lost, one part is transferred again. It also
// computes the SHA-256 of the data just behind the transfer, while the pages are in the cache, and then drops them.
type journal struct {
	path       string
	data       *os.File
	isDownload bool

	mu    sync.Mutex
	state journalRecord
	parts map[int64]store.Part

	hashing sync.Mutex
	sum     hash.Hash
}

// readJournal loads the record of a file's earlier transfer, so that the transfer can resume. subject identifies the
// transfer, and data is the open file. The journal starts empty if the record is about another transfer, or does not
// fit the file.
func readJournal(file, subject string, data *os.File, isDownload bool) *journal {
	j := &journal{
		path:       file + JournalSuffix,
		data:       data,
		isDownload: isDownload,
		sum:        sha256.New(),
		parts:      map[int64]store.Part{},
	}
	j.state.Subject = fmt.Sprintf("%.12x", sha256.Sum256([]byte(subject)))

	journalFile, err := os.Open(j.path)
	if err != nil {
		return j
	}

	defer func() { _ = journalFile.Close() }()

	recordedEnd := j.loadRecords(journalFile)

	info, err := data.Stat()
	if err != nil || info.Size() < recordedEnd || !j.restoreHashState() {
		j.resetToSession("")
	}

	return j
}

// loadRecords restores the journal's state and its finished parts from the lines of its file. It returns the highest
// offset in the data that they mention. It skips lines that are damaged, or belong to another transfer or session.
func (j *journal) loadRecords(from io.Reader) (end int64) {
	for lines := bufio.NewScanner(from); lines.Scan(); {
		var record journalRecord
		if json.Unmarshal(lines.Bytes(), &record) != nil {
			continue
		}

		isOtherSession := j.state.Session != "" && record.Session != j.state.Session
		if record.Subject != j.state.Subject || isOtherSession {
			continue
		}

		j.state = record
		end = max(end, record.Hashed, record.Part.Offset+record.Part.Bytes)

		if record.Part.Bytes > 0 {
			j.parts[record.Part.Offset] = record.Part
		}
	}

	return end
}

// restoreHashState continues the SHA-256 from the last record. It returns false if that state is damaged.
func (j *journal) restoreHashState() bool {
	return j.state.Hashed == 0 || j.sum.(encoding.BinaryUnmarshaler).UnmarshalBinary(j.state.Sum) == nil
}

func (j *journal) resetToSession(session string) {
	j.state = journalRecord{Subject: j.state.Subject, Session: session}
	j.sum.Reset()
	clear(j.parts)
}

// appendState appends the journal's current state to its file, which it opens with extraFlags. It reports a failure
// only for a download. An upload must work on a full volume, because it is what frees the space.
func (j *journal) appendState(extraFlags int) error {
	f, err := os.OpenFile(j.path, os.O_WRONLY|os.O_APPEND|extraFlags, 0o600)
	if err == nil {
		err = errors.Join(json.NewEncoder(f).Encode(j.state), f.Close())
	}

	if j.isDownload {
		return err
	}

	return nil
}

func (j *journal) Recorded() (string, map[int64]store.Part) {
	return j.state.Session, maps.Clone(j.parts)
}

// Begin starts the journal over for a new session, which is the ID of an upload or the version of a downloaded object.
// For a download it also empties the data file. It does that last, so that no old line of the journal can describe new
// bytes.
func (j *journal) Begin(session string) error {
	j.resetToSession(session)

	if err := j.appendState(os.O_CREATE | os.O_TRUNC | os.O_SYNC); err != nil || !j.isDownload {
		return err
	}

	return j.data.Truncate(0)
}

// Refused records that the store has refused the upload, and returns how often it has since the last part arrived.
func (j *journal) Refused() int {
	j.state.Refusals++
	_ = j.appendState(0) // This cannot fail for an upload, and only uploads count refusals.

	return j.state.Refusals
}

// Add records a part that has been transferred. Parts finish in any order, so it then extends the file's SHA-256 as far
// as they are contiguous.
func (j *journal) Add(ctx context.Context, part store.Part) error {
	// A downloaded part must be on disk before the journal says that it is.
	if j.isDownload {
		if err := j.data.Sync(); err != nil {
			return err
		}
	}

	j.mu.Lock()
	j.parts[part.Offset] = part
	j.state.Part = part
	j.state.Refusals = 0
	err := j.appendState(0) // The file is opened without extra flags.

	contiguousEnd := j.state.Hashed
	for j.parts[contiguousEnd].Bytes > 0 {
		contiguousEnd += j.parts[contiguousEnd].Bytes
	}

	j.mu.Unlock()

	if err == nil {
		_, err = j.hashUpTo(ctx, contiguousEnd)
	}

	return err
}

// hashUpTo continues the SHA-256 of the data up to the offset end, part by part, and returns it in hexadecimal digits.
func (j *journal) hashUpTo(ctx context.Context, end int64) (string, error) {
	j.hashing.Lock()
	defer j.hashing.Unlock()

	for offset := j.state.Hashed; offset < end && ctx.Err() == nil; {
		j.mu.Lock()
		length := min(max(j.parts[offset].Bytes, store.PartBytes), end-offset)
		j.mu.Unlock()

		sum, err := j.sum.(hash.Cloner).Clone() // a read that fails must leave no trace
		if err == nil {
			_, err = io.CopyN(sum, io.NewSectionReader(j.data, offset, length), length)
		}

		if err != nil {
			return "", fmt.Errorf("cannot read the file for its checksum: %w", err)
		}

		offset += length
		dropCache(j.data, offset)
		j.mu.Lock()
		j.sum = sum
		j.state.Hashed = offset
		j.state.Sum, _ = sum.(encoding.BinaryMarshaler).MarshalBinary() // cannot fail
		j.mu.Unlock()
	}

	return hex.EncodeToString(j.sum.Sum(nil)), ctx.Err()
}
