//go:build linux

package uploads

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
)

const (
	// checkpointInterval is how often the received bytes are made durable, and the sender hears of it.
	checkpointInterval = time.Second
	// maxLine bounds a message of the sender.
	maxLine = 8 << 20
)

// Receiver is the pod's end of one session.
type Receiver struct {
	Disk spool.Disk
	// Volume is the kind of the volume on which Disk creates folders.
	Volume v1alpha1.VolumeKind
	// Now dates the last use of an upload.
	Now func() time.Time
}

// Serve runs a session. It tells the sender of every failure, and returns an error only if it cannot. If the sender
// falls silent, a read of in stays blocked, so the caller must then close in or exit.
func (r Receiver) Serve(ctx context.Context, in io.Reader, out io.Writer) error {
	replies := json.NewEncoder(out)
	ctx, stop := context.WithCancel(ctx)
	defer stop()

	err := r.serveRequest(newTimeoutReader(ctx, in), replies)
	refusal, is := errors.AsType[*upload.Refusal](err)
	switch {
	case errors.Is(err, errSenderGone):
		return err
	case err != nil && !is:
		refusal = &upload.Refusal{Reason: upload.ReasonFailed, Message: err.Error()}
	}

	return replies.Encode(upload.Reply{Done: err == nil, Refusal: refusal})
}

func (r Receiver) serveRequest(in *bufio.Reader, replies *json.Encoder) error {
	var q upload.Request
	if err := readLine(in, &q); err != nil {
		return err
	}

	if !upload.ValidID(q.ID) || (!q.Remove && !areFilesValid(q.Files)) {
		return errors.New("expected the ID of an upload, and files that are not empty")
	}

	if q.Remove {
		if u, err := ByID(r.Disk, q.ID); err != nil || (u != nil && u.Owner != "" && u.Owner != q.Owner) {
			return err
		}

		return removeIdle(r.Disk, q.ID)
	}

	if err := r.Disk.Prepare(folderName(q.ID)); err != nil {
		return err
	}

	unlock, err := lockUpload(r.Disk, q.ID)
	if err != nil {
		return err
	}

	defer unlock()

	t, err := r.admitUpload(q)
	if err == nil {
		err = t.run(in, replies)
	} else if u, _ := ByID(r.Disk, q.ID); u != nil && u.Owner != "" {
		return err // it can continue on a larger volume
	}

	if refusal, is := errors.AsType[*upload.Refusal](err); is && refusal.Reason == upload.ReasonNoRoom {
		return errors.Join(err, removeUpload(r.Disk, q.ID))
	}

	return err
}

func areFilesValid(files []upload.File) bool {
	const largest = 1 << 48

	return len(files) > 0 &&
		len(files) <= upload.MaxFiles &&
		!slices.ContainsFunc(files, func(f upload.File) bool { return f.Bytes <= 0 || f.Bytes > largest })
}

// admitUpload finds what an earlier session has left, and checks that the rest fits beside the other uploads
// that are running.
func (r Receiver) admitUpload(q upload.Request) (*transfer, error) {
	u := &Upload{ID: q.ID, Used: r.Now()}

	before, err := ByID(r.Disk, q.ID)
	if err != nil {
		return nil, err
	}

	for i, f := range q.Files {
		u.Files = append(u.Files, File{File: f})
		if before == nil || len(before.Files) != len(q.Files) || before.Files[i].Bytes != f.Bytes {
			continue
		}

		u.Owner = before.Owner
		if info, err := os.Stat(r.Disk.Path(u.Name(i))); err == nil && info.Size() >= before.Files[i].Received {
			u.Files[i].Mark = before.Files[i].Mark
		}
	}

	promised, err := r.settleOtherUploads(q)
	if err != nil {
		return nil, err
	}

	received, total := u.Bytes()
	if err := r.checkRoom(total-received, total-received, promised); err != nil {
		return nil, err
	}

	return &transfer{Receiver: r, upload: u, owner: q.Owner}, saveIndex(r.Disk, u)
}

// settleOtherUploads returns what the other running uploads are still to write. It deletes an unfinished upload of
// other files for the same import.
func (r Receiver) settleOtherUploads(q upload.Request) (promised int64, _ error) {
	all, err := findUploads(r.Disk, func(u *Upload) bool { return u.ID != q.ID })
	if err != nil {
		return 0, err
	}

	for _, u := range all {
		received, total := u.Bytes()
		switch rival, running := q.Owner != "" && u.Owner == q.Owner, isLocked(r.Disk, u.ID); {
		case rival && u.Complete():
			return 0, &upload.Refusal{Reason: upload.ReasonTaken, Message: "the import has other files already"}
		case rival:
			if err := removeIdle(r.Disk, u.ID); err != nil {
				return 0, err
			}
		case running:
			promised += total - received
		}
	}

	return promised, nil
}

// checkRoom refuses to write bytes if less than a tenth of the volume stays free then. rest is all that
// is still to come.
func (r Receiver) checkRoom(bytes, rest, promised int64) error {
	space, err := r.Disk.Space()
	if spare := space.Spare() - promised; err == nil && bytes > 0 && bytes > spare {
		return &upload.Refusal{
			Reason:  upload.ReasonNoRoom,
			Message: "the files do not fit on the volume",
			Room:    &upload.Room{Volume: string(r.Volume), Total: space.Total, Spare: spare, Needed: rest},
		}
	}

	return err
}

// readLine skips empty lines.
func readLine[T upload.Request | upload.Start](in *bufio.Reader, into *T) error {
	var line []byte
	for more := true; more || len(line) == 0; {
		part, prefix, err := in.ReadLine()
		if err != nil {
			return errSenderGone
		}

		line = append(line, part...)
		more = prefix

		if len(line) > maxLine {
			return errors.New("the request is too long")
		}
	}

	if err := json.Unmarshal(line, into); err != nil {
		return fmt.Errorf("read the request: %w", err)
	}

	return nil
}

// removeIdle deletes an upload unless a session writes it.
func removeIdle(disk spool.Disk, id string) error {
	unlock, err := lockUpload(disk, id)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}

	defer unlock()

	return removeUpload(disk, id)
}
