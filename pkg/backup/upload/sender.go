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

// SendHeads sends the first [HeadBytes] of each file, so that SQL Server can read the backup headers before the rest is
// sent.
func (s *Sender) SendHeads(ctx context.Context, exec Exec) error {
	const noOwner = ""
	return s.runSession(ctx, exec, noOwner, HeadBytes)
}

// Send sends the parts of the files that the pod lacks. When it returns nil, the files are durable there. ownerUID
// identifies the object that the files are for, and is empty while that does not exist.
func (s *Sender) Send(ctx context.Context, exec Exec, ownerUID string) error {
	return s.runSession(ctx, exec, ownerUID, math.MaxInt64)
}

// runSession starts the receiver in the pod, asks how much of each file it already has, and sends the rest up to
// endOffset.
func (s *Sender) runSession(ctx context.Context, exec Exec, owner string, endOffset int64) error {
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
		err = s.sendFiles(session, resumePoints, endOffset)
	}

	err = session.waitForResult(err)

	// Remember how much of each file is known to match, so that the next session need not compare it again. That
	// includes what the receiver has confirmed in this session, because it has checked each piece's CRC.
	for i, mark := range resumePoints {
		if later, ok := session.held[i]; ok && later != first.Held[i] {
			mark = later
		}

		s.verifiedMarks[i] = mark
	}

	return err
}

// findResumePoints returns the point from which to send each file. receivedMarks has the length and checksum of what
// the receiver already has. If the local file begins with the same bytes, it continues there. Otherwise it is sent from
// its start.
func (s *Sender) findResumePoints(receiver io.Writer, receivedMarks map[int]Mark) ([]Mark, error) {
	s.Comparing.Store(true)
	defer s.Comparing.Store(false)

	// Comparing can take long, so empty lines keep the receiver from timing out.
	keepAlive := func(Mark, int) error {
		_, err := io.WriteString(receiver, "\n")
		return err
	}

	resumePoints := make([]Mark, len(s.Files))
	foundBytes := int64(0)

	for i := range s.Files {
		// An earlier session has compared the file up to this mark. Start again if the receiver now has less.
		start := s.verifiedMarks[i]
		if start.Received > receivedMarks[i].Received {
			start = Mark{}
		}

		local, err := s.readPieces(i, start, min(receivedMarks[i].Received, s.Files[i].Bytes), keepAlive)
		if err != nil {
			return nil, err
		}

		if local == receivedMarks[i] {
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

// sendFiles tells the receiver where each file continues, and then sends each file in pieces from there up to
// endOffset. An empty header marks the end.
func (s *Sender) sendFiles(receiver io.Writer, resumePoints []Mark, endOffset int64) error {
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

		if _, err := s.readPieces(i, resumePoints[i], min(endOffset, s.Files[i].Bytes), sendPiece); err != nil {
			return err
		}
	}

	_, err := receiver.Write(make([]byte, HeaderBytes))

	return err
}

// readPieces reads one file in pieces, from the position mark up to endOffset, and returns the position and checksum
// that it has reached. It calls handle for each piece. The piece is then in s.buffer, after room for its header.
func (s *Sender) readPieces(
	fileIndex int,
	mark Mark,
	endOffset int64,
	handle func(after Mark, pieceBytes int) error,
) (Mark, error) {
	if mark.Received >= endOffset {
		return mark, nil
	}

	file, err := os.Open(s.Files[fileIndex].Path)
	if err != nil {
		return mark, &FileError{err}
	}

	defer func() { _ = file.Close() }()

	for mark.Received < endOffset {
		piece := s.buffer[HeaderBytes : HeaderBytes+min(endOffset-mark.Received, PieceBytes)]
		if err := s.Files[fileIndex].readUnchanged(file, piece, mark.Received); err != nil {
			return mark, err
		}

		mark = mark.Extend(piece)
		if err := handle(mark, len(piece)); err != nil {
			return mark, err
		}
	}

	return mark, nil
}
