package upload

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"math"
	"os"
	"sync/atomic"
)

// Sender sends one upload. Its sessions must not overlap; its counters can be read at any time.
type Sender struct {
	ID    string
	Files []Local
	// Sent counts the bytes of files in all sessions. Reached is how much of the files the pod has or is about to get,
	// and Found how much it had when the session began. Comparing is true while that is compared with the files.
	Sent, Reached, Found atomic.Int64
	Comparing            atomic.Bool
	// Restarted is set once a file is sent again because the pod had other content.
	Restarted atomic.Bool

	// verifiedMarks are marks that are true of the files, so that a new session need not read them from the start.
	verifiedMarks map[int]Mark
	buffer        []byte
}

// NewSender returns the sender of an upload.
func NewSender(id string, files []Local) *Sender {
	return &Sender{ID: id, Files: files, verifiedMarks: map[int]Mark{}, buffer: make([]byte, HeaderBytes+PieceBytes)}
}

// Bytes is the size of all files.
func (s *Sender) Bytes() (n int64) {
	for _, f := range s.Files {
		n += f.Bytes
	}

	return n
}

// SendHeads sends the first [HeadBytes] of each file, in one session.
func (s *Sender) SendHeads(ctx context.Context, exec Exec) error {
	return s.runSession(ctx, exec, "", HeadBytes)
}

// Send sends what the pod lacks, in one session. When it returns nil, the files are durable there. owner can be empty.
func (s *Sender) Send(ctx context.Context, exec Exec, owner string) error {
	return s.runSession(ctx, exec, owner, math.MaxInt64)
}

func (s *Sender) runSession(ctx context.Context, exec Exec, owner string, until int64) error {
	q := Request{ID: s.ID, Owner: owner}
	for _, f := range s.Files {
		q.Files = append(q.Files, f.File)
	}

	c := openSession(ctx, exec)
	if err := json.NewEncoder(c).Encode(q); err != nil {
		return c.waitForResult(err)
	}

	var first Reply
	select {
	case first = <-c.firstReply:
	case <-c.ended:
		return cmp.Or(c.err, errEnded)
	}

	from, err := s.findResumePoints(c, first.Held)
	if err == nil {
		err = s.sendFiles(c, from, until)
	}

	err = c.waitForResult(err)
	// The receiver has checked its later marks against the pieces.
	for i, m := range from {
		if later, ok := c.held[i]; ok && later != first.Held[i] {
			m = later
		}

		s.verifiedMarks[i] = m
	}

	return err
}

// findResumePoints returns where each file continues: at the receiver's mark if the file begins with those bytes,
// and otherwise at its start.
func (s *Sender) findResumePoints(w io.Writer, held map[int]Mark) ([]Mark, error) {
	s.Comparing.Store(true)
	defer s.Comparing.Store(false)

	from := make([]Mark, len(s.Files))
	found := int64(0)
	for i := range s.Files {
		m := s.verifiedMarks[i]
		if m.Received > held[i].Received {
			m = Mark{}
		}

		m, err := s.readPieces(i, m, min(held[i].Received, s.Files[i].Bytes), func(Mark, int) error {
			_, err := io.WriteString(w, "\n")
			return err
		})
		if err != nil {
			return nil, err
		}

		if m == held[i] {
			from[i], found = m, found+m.Received
		} else {
			s.Restarted.Store(true)
		}
	}

	s.Found.Store(found)
	s.Reached.Store(found)

	return from, nil
}

func (s *Sender) sendFiles(w io.Writer, from []Mark, until int64) error {
	var start Start
	for _, m := range from {
		start.From = append(start.From, m.Received)
	}

	if err := json.NewEncoder(w).Encode(start); err != nil {
		return err
	}

	for i := range s.Files {
		_, err := s.readPieces(i, from[i], min(until, s.Files[i].Bytes), func(after Mark, n int) error {
			PieceHeader{
				File:  uint32(i),
				Bytes: uint32(n),
				CRC:   after.CRC,
			}.Put(
				s.buffer,
			) //nolint:gosec // at most MaxFiles and PieceBytes
			written, err := w.Write(s.buffer[:HeaderBytes+n])
			s.Sent.Add(int64(max(written-HeaderBytes, 0)))
			s.Reached.Add(int64(max(written-HeaderBytes, 0)))

			return err
		})
		if err != nil {
			return err
		}
	}

	_, err := w.Write(make([]byte, HeaderBytes))

	return err
}

// readPieces reads a file from a mark up to an offset. When each is called, the buffer has a piece of n bytes
// after room for its header.
func (s *Sender) readPieces(i int, m Mark, until int64, each func(after Mark, n int) error) (Mark, error) {
	if m.Received >= until {
		return m, nil
	}

	f, err := os.Open(s.Files[i].Path)
	if err != nil {
		return m, &FileError{err}
	}

	defer func() { _ = f.Close() }()

	for m.Received < until && err == nil {
		piece := s.buffer[HeaderBytes : HeaderBytes+min(until-m.Received, PieceBytes)]
		if err = s.Files[i].readUnchanged(f, piece, m.Received); err == nil {
			m = m.Extend(piece)
			err = each(m, len(piece))
		}
	}

	return m, err
}
