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

// journal is a [store.Journal] in a file that only grows. A line that is lost costs one part. It also hashes the data
// just behind the transfer, while the pages are in the cache, and then drops them.
type journal struct {
	path       string
	data       *os.File
	isDownload bool

	mu    sync.Mutex
	last  journalRecord
	parts map[int64]store.Part

	hashing sync.Mutex
	sum     hash.Hash
}

// readJournal returns an empty journal unless the one of a file is about the subject, and data has its parts.
func readJournal(file, subject string, data *os.File, download bool) *journal {
	j := &journal{
		path:       file + JournalSuffix,
		data:       data,
		isDownload: download,
		sum:        sha256.New(),
		parts:      map[int64]store.Part{},
	}

	j.last.Subject = fmt.Sprintf("%.12x", sha256.Sum256([]byte(subject)))
	f, err := os.Open(j.path)
	if err != nil {
		return j
	}

	defer func() { _ = f.Close() }()

	var end int64
	for lines := bufio.NewScanner(f); lines.Scan(); {
		var r journalRecord
		if json.Unmarshal(lines.Bytes(), &r) != nil ||
			r.Subject != j.last.Subject ||
			(j.last.Session != "" && r.Session != j.last.Session) {
			continue
		}

		j.last = r
		end = max(end, r.Hashed, r.Part.Offset+r.Part.Bytes)
		if r.Part.Bytes > 0 {
			j.parts[r.Part.Offset] = r.Part
		}
	}

	if info, err := data.Stat(); err != nil ||
		info.Size() < end ||
		(j.last.Hashed != 0 && j.sum.(encoding.BinaryUnmarshaler).UnmarshalBinary(j.last.Sum) != nil) {
		j.resetToSession("")
	}

	return j
}

func (j *journal) resetToSession(session string) {
	j.last = journalRecord{Subject: j.last.Subject, Session: session}
	j.sum.Reset()
	clear(j.parts)
}

// writeLastRecord appends the last record. Only a download fails without it: an upload must work on a full volume,
// which it frees.
func (j *journal) writeLastRecord(flags int) error {
	f, err := os.OpenFile(j.path, os.O_WRONLY|os.O_APPEND|flags, 0o600)
	if err == nil {
		err = errors.Join(json.NewEncoder(f).Encode(j.last), f.Close())
	}

	if j.isDownload {
		return err
	}

	return nil
}

func (j *journal) Recorded() (string, map[int64]store.Part) {
	return j.last.Session, maps.Clone(j.parts)
}

// Begin is durable before any data changes, so that no old line describes new bytes.
func (j *journal) Begin(session string) error {
	j.resetToSession(session)

	if err := j.writeLastRecord(os.O_CREATE | os.O_TRUNC | os.O_SYNC); err != nil || !j.isDownload {
		return err
	}

	return j.data.Truncate(0)
}

func (j *journal) Refused() int {
	j.last.Refusals++
	_ = j.writeLastRecord(0) // only uploads count refusals

	return j.last.Refusals
}

func (j *journal) Add(ctx context.Context, p store.Part) error {
	if j.isDownload {
		if err := j.data.Sync(); err != nil {
			return err
		}
	}

	j.mu.Lock()
	j.parts[p.Offset] = p
	j.last.Part = p
	j.last.Refusals = 0

	err := j.writeLastRecord(0)
	end := j.last.Hashed
	for j.parts[end].Bytes > 0 {
		end += j.parts[end].Bytes
	}

	j.mu.Unlock()

	if err == nil {
		_, err = j.hashUpTo(ctx, end)
	}

	return err
}

// hashUpTo continues the SHA-256 up to an offset, part by part.
func (j *journal) hashUpTo(ctx context.Context, end int64) (string, error) {
	j.hashing.Lock()
	defer j.hashing.Unlock()

	for at := j.last.Hashed; at < end && ctx.Err() == nil; {
		j.mu.Lock()
		n := min(max(j.parts[at].Bytes, store.PartBytes), end-at)
		j.mu.Unlock()

		sum, err := j.sum.(hash.Cloner).Clone() // a read that fails must leave no trace
		if err == nil {
			_, err = io.CopyN(sum, io.NewSectionReader(j.data, at, n), n)
		}

		if err != nil {
			return "", fmt.Errorf("cannot read the file for its checksum: %w", err)
		}

		at += n
		dropCache(j.data, at)
		j.mu.Lock()
		j.sum = sum
		j.last.Hashed = at
		j.last.Sum, _ = sum.(encoding.BinaryMarshaler).MarshalBinary() // cannot fail
		j.mu.Unlock()
	}

	return hex.EncodeToString(j.sum.Sum(nil)), ctx.Err()
}
