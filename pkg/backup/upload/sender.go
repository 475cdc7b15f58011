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

// runSession runs one session with the receiver, and sends each file up to the offset until.
func (s *Sender) runSession(ctx context.Context, exec Exec, owner string, until int64) error {
	request := Request{ID: s.ID, Owner: owner}
	for _, f := range s.Files {
		request.Files = append(request.Files, f.File)
	}

	session := openSession(ctx, exec)
	if err := json.NewEncoder(session).Encode(request); err != nil {
		return session.waitForResult(err)
	}

	var first Reply
	select {
	case first = <-session.firstReply:
	case <-session.ended:
		return cmp.Or(session.err, errEnded)
	}

	resumePoints, err := s.findResumePoints(session, first.Held)
	if err == nil {
		err = s.sendFiles(session, resumePoints, until)
	}

	err = session.waitForResult(err)

	// A mark that the receiver has reported later is verified too, because it has checked each piece's CRC.
	for i, mark := range resumePoints {
		if later, ok := session.held[i]; ok && later != first.Held[i] {
			mark = later
		}

		s.verifiedMarks[i] = mark
	}

	return err
}

// findResumePoints returns where each file continues: at the mark that the receiver holds if the local file begins with
// those bytes, and otherwise at its start. While it reads, it writes empty lines so that the receiver keeps waiting.
func (s *Sender) findResumePoints(receiver io.Writer, held map[int]Mark) ([]Mark, error) {
	s.Comparing.Store(true)
	defer s.Comparing.Store(false)

	keepAlive := func(Mark, int) error {
		_, err := io.WriteString(receiver, "\n")
		return err
	}

	resumePoints := make([]Mark, len(s.Files))
	foundBytes := int64(0)

	for i := range s.Files {
		start := s.verifiedMarks[i]
		if start.Received > held[i].Received {
			start = Mark{}
		}

		local, err := s.readPieces(i, start, min(held[i].Received, s.Files[i].Bytes), keepAlive)
		if err != nil {
			return nil, err
		}

		if local == held[i] {
			resumePoints[i] = local
			foundBytes += local.Received
		} else {
			s.Restarted.Store(true)
		}
	}

	s.Found.Store(foundBytes)
	s.Reached.Store(foundBytes)

	return resumePoints, nil
}

// sendFiles sends the message [Start], then each file from its resume point up to the offset until, and at last the
// empty header that ends the pieces.
func (s *Sender) sendFiles(receiver io.Writer, resumePoints []Mark, until int64) error {
	var start Start
	for _, mark := range resumePoints {
		start.From = append(start.From, mark.Received)
	}

	if err := json.NewEncoder(receiver).Encode(start); err != nil {
		return err
	}

	for i := range s.Files {
		sendPiece := func(after Mark, pieceBytes int) error {
			//nolint:gosec // at most MaxFiles and PieceBytes
			header := PieceHeader{File: uint32(i), Bytes: uint32(pieceBytes), CRC: after.CRC}
			header.Put(s.buffer)

			written, err := receiver.Write(s.buffer[:HeaderBytes+pieceBytes])
			fileBytes := int64(max(written-HeaderBytes, 0))
			s.Sent.Add(fileBytes)
			s.Reached.Add(fileBytes)

			return err
		}

		if _, err := s.readPieces(i, resumePoints[i], min(until, s.Files[i].Bytes), sendPiece); err != nil {
			return err
		}
	}

	_, err := receiver.Write(make([]byte, HeaderBytes))

	return err
}

// readPieces reads the file with an index from a mark up to the offset until, and returns the mark that it has reached.
// It calls handle for each piece, which is then in s.buffer after room for its header.
func (s *Sender) readPieces(
	index int,
	mark Mark,
	until int64,
	handle func(after Mark, pieceBytes int) error,
) (Mark, error) {
	if mark.Received >= until {
		return mark, nil
	}

	file, err := os.Open(s.Files[index].Path)
	if err != nil {
		return mark, &FileError{err}
	}

	defer func() { _ = file.Close() }()

	for mark.Received < until {
		piece := s.buffer[HeaderBytes : HeaderBytes+min(until-mark.Received, PieceBytes)]
		if err := s.Files[index].readUnchanged(file, piece, mark.Received); err != nil {
			return mark, err
		}

		mark = mark.Extend(piece)
		if err := handle(mark, len(piece)); err != nil {
			return mark, err
		}
	}

	return mark, nil
}
