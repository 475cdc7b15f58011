//go:build linux

package uploads

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
)

// transfer writes the pieces of a session. Meanwhile its checkpoints record what is durable, so the sender never waits
// for the disk until the end.
type transfer struct {
	Receiver
	owner string

	// indexMu guards upload, which is the index as it was saved last.
	indexMu sync.Mutex
	upload  *Upload

	// mu guards unsavedMarks, which has the marks of the files that are ahead of the index, and checkpointErr, the
	// failure of a checkpoint.
	mu            sync.Mutex
	unsavedMarks  map[int]upload.Mark
	checkpointErr error
}

// run tells the sender what the pod already has of each file, and receives the rest. Meanwhile a goroutine saves a
// checkpoint at each checkpointInterval, and reports it to the sender.
func (t *transfer) run(in *bufio.Reader, replies *json.Encoder) error {
	held := map[int]upload.Mark{}
	for i, f := range t.upload.Files {
		held[i] = f.Mark
	}

	if err := replies.Encode(upload.Reply{Held: held}); err != nil {
		return errSenderGone
	}

	t.unsavedMarks = map[int]upload.Mark{}
	var checkpoints sync.WaitGroup
	stop := make(chan struct{})
	checkpoints.Go(func() {
		tick := time.NewTicker(checkpointInterval)
		defer tick.Stop()

		for {
			select {
			case <-stop:
				return
			case <-tick.C:
				_ = replies.Encode(upload.Reply{Held: t.saveCheckpoint()}) // a broken connection also ends the input
			}
		}
	})

	files, err := t.readStart(in)
	if err == nil {
		err = t.receivePieces(in, files)
	}

	close(stop)
	checkpoints.Wait()
	t.saveCheckpoint()

	return cmp.Or(err, t.checkpointErr)
}

// readStart reads the sender's message with the offset at which it resumes each file, and returns the files. A file
// whose offset differs from what has arrived starts again from its beginning.
func (t *transfer) readStart(in *bufio.Reader) ([]File, error) {
	var start upload.Start
	if err := readLine(in, &start); err != nil {
		return nil, err
	}

	t.indexMu.Lock()
	defer t.indexMu.Unlock()

	index := t.upload
	if len(start.From) != len(index.Files) {
		return nil, fmt.Errorf("expected %d offsets, got %d", len(index.Files), len(start.From))
	}

	for i, from := range start.From {
		if from != index.Files[i].Received {
			index.Files[i].Mark = upload.Mark{}
		}
	}

	// Set the owner only now that the offsets are agreed, because the owning import can begin to read at once.
	index.Owner = cmp.Or(t.owner, index.Owner)

	return slices.Clone(index.Files), saveIndex(t.Disk, index)
}

// receivePieces reads, verifies and writes pieces of files, until a header without bytes ends the stream.
func (t *transfer) receivePieces(in io.Reader, files []File) error {
	received, total := (&Upload{Files: files}).Bytes()
	buffer := make([]byte, upload.PieceBytes)
	for {
		if _, err := io.ReadFull(in, buffer[:upload.HeaderBytes]); err != nil {
			return errSenderGone
		}

		header := upload.ParsePieceHeader(buffer)
		if header.Bytes == 0 {
			return nil
		}

		i := int(header.File)
		if i >= len(files) ||
			header.Bytes > upload.PieceBytes ||
			int64(header.Bytes) > files[i].Bytes-files[i].Received {
			return &upload.Refusal{Reason: upload.ReasonDamaged, Message: "a piece belongs to no file"}
		}

		piece := buffer[:header.Bytes]
		if _, err := io.ReadFull(in, piece); err != nil {
			return errSenderGone
		}

		// A mark has the length and the checksum of a file so far. The sender's checksum must match it.
		markAfterPiece := files[i].Extend(piece)
		if markAfterPiece.CRC != header.CRC {
			return &upload.Refusal{
				Reason:  upload.ReasonDamaged,
				Message: "a piece of " + files[i].Name + " has a wrong checksum",
			}
		}

		// The space that other uploads need was checked at the start, and counts as 0 here.
		if err := t.checkRoom(int64(header.Bytes), total-received, 0); err != nil {
			return err
		}

		if err := t.writePiece(i, piece, markAfterPiece); err != nil {
			return err
		}

		files[i].Mark = markAfterPiece
		received += int64(header.Bytes)
	}
}

// writePiece appends a piece to the upload's file i. newMark has the file's length and checksum including the piece,
// and is saved by the next checkpoint. The file is opened for each piece, so that the write fails as soon as the upload
// is deleted.
func (t *transfer) writePiece(i int, piece []byte, newMark upload.Mark) error {
	offset := newMark.Received - int64(len(piece))
	flags := os.O_WRONLY
	if offset == 0 {
		flags |= os.O_CREATE | os.O_TRUNC
	}

	path := t.Disk.Path(t.upload.Name(i))

	f, err := os.OpenFile(path, flags, 0o660) //nolint:gosec // as the other files of the volume
	if err != nil {
		return err
	}

	_, err = f.WriteAt(piece, offset)
	//nolint:gosec // only starts the writing early
	_ = unix.SyncFileRange(int(f.Fd()), offset, int64(len(piece)), unix.SYNC_FILE_RANGE_WRITE)
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	t.unsavedMarks[i] = newMark

	return t.checkpointErr
}

// saveCheckpoint flushes the received bytes to the disk and saves the index, so that a broken upload can resume from
// there. It returns the new length and checksum of each changed file, or nil. After one failure it saves nothing more,
// because the kernel reports a lost write only once.
func (t *transfer) saveCheckpoint() map[int]upload.Mark {
	t.mu.Lock()
	marks := t.unsavedMarks
	err := t.checkpointErr
	t.unsavedMarks = map[int]upload.Mark{}
	t.mu.Unlock()

	if len(marks) == 0 || err != nil {
		return nil
	}

	t.indexMu.Lock()
	defer t.indexMu.Unlock()

	for i, m := range marks {
		err = errors.Join(err, flushFile(t.Disk.Path(t.upload.Name(i))))
		t.upload.Files[i].Mark = m
	}

	t.upload.Used = t.Now()
	if err == nil {
		err = saveIndex(t.Disk, t.upload)
	}

	if err == nil {
		return marks
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	t.checkpointErr = err

	return nil
}

// flushFile makes a file durable. It also drops the file from the page cache, which counts against the memory of SQL
// Server's container.
func flushFile(path string) error {
	f, err := os.Open(path) //nolint:gosec // a path of the spool
	if err != nil {
		return err
	}

	err = f.Sync()
	_ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) //nolint:gosec // only advice

	return errors.Join(err, f.Close())
}
