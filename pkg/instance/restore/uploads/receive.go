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

// Serve receives one upload request from the plugin on in, and writes the replies to out. A failure is sent as a reply,
// so an error means that the sender cannot be reached. A read of in can then still be blocked, and the caller must
// close in or exit.
func (r Receiver) Serve(ctx context.Context, in io.Reader, out io.Writer) error {
	replies := json.NewEncoder(out)
	ctx, stop := context.WithCancel(ctx)
	defer stop()

	err := r.serveRequest(newTimeoutReader(ctx, in), replies)
	refusal, refused := errors.AsType[*upload.Refusal](err)
	switch {
	case errors.Is(err, errSenderGone):
		return err
	case err != nil && !refused:
		refusal = &upload.Refusal{Reason: upload.ReasonFailed, Message: err.Error()}
	}

	return replies.Encode(upload.Reply{Done: err == nil, Refusal: refusal})
}

// serveRequest reads the sender's request, and then removes the upload or receives its files.
func (r Receiver) serveRequest(in *bufio.Reader, replies *json.Encoder) error {
	var request upload.Request
	if err := readLine(in, &request); err != nil {
		return err
	}

	if !upload.ValidID(request.ID) || (!request.Remove && !areFilesValid(request.Files)) {
		return errors.New("expected the ID of an upload, and files that are not empty")
	}

	if request.Remove {
		return r.removeOnRequest(request)
	}

	if err := r.Disk.Prepare(folderName(request.ID)); err != nil {
		return err
	}

	unlock, err := lockUpload(r.Disk, request.ID)
	if err != nil {
		return err
	}

	defer unlock()

	admitted, err := r.admitUpload(request)
	if err == nil {
		err = admitted.run(in, replies)
	} else if earlier, _ := ByID(r.Disk, request.ID); earlier != nil && earlier.Owner != "" {
		return err // An upload that an import waits for stays, so that it can continue on a larger volume.
	}

	// Delete an upload that does not fit, to give its space back.
	if refusal, refused := errors.AsType[*upload.Refusal](err); refused && refusal.Reason == upload.ReasonNoRoom {
		return errors.Join(err, removeUpload(r.Disk, request.ID))
	}

	return err
}

// removeOnRequest deletes the upload that a request names, unless it belongs to another import.
func (r Receiver) removeOnRequest(request upload.Request) error {
	existing, err := ByID(r.Disk, request.ID)
	if err != nil {
		return err
	}

	if existing != nil && existing.Owner != "" && existing.Owner != request.Owner {
		return nil
	}

	return removeUnlessLocked(r.Disk, request.ID)
}

// areFilesValid reports whether a request has an acceptable number of files, each with a plausible size.
func areFilesValid(files []upload.File) bool {
	const maxBytes = 1 << 48

	if len(files) == 0 || len(files) > upload.MaxFiles {
		return false
	}

	return !slices.ContainsFunc(files, func(f upload.File) bool { return f.Bytes <= 0 || f.Bytes > maxBytes })
}

// admitUpload prepares the transfer for an upload request, and saves its index. It resumes the files that an earlier
// session has partly received. It refuses the request if the remaining bytes do not fit on the volume.
func (r Receiver) admitUpload(request upload.Request) (*transfer, error) {
	admitted := &Upload{ID: request.ID, Used: r.Now()}

	earlier, err := ByID(r.Disk, request.ID)
	if err != nil {
		return nil, err
	}

	for i, file := range request.Files {
		admitted.Files = append(admitted.Files, File{File: file})
		if earlier == nil || len(earlier.Files) != len(request.Files) || earlier.Files[i].Bytes != file.Bytes {
			continue
		}

		admitted.Owner = earlier.Owner
		// A Mark tells how much of a file has arrived. Keep it only if the file really has those bytes.
		if info, err := os.Stat(r.Disk.Path(admitted.Name(i))); err == nil && info.Size() >= earlier.Files[i].Received {
			admitted.Files[i].Mark = earlier.Files[i].Mark
		}
	}

	bytesOfOthers, err := r.settleOtherUploads(request)
	if err != nil {
		return nil, err
	}

	received, total := admitted.Bytes()
	if err := r.checkRoom(total-received, total-received, bytesOfOthers); err != nil {
		return nil, err
	}

	return &transfer{Receiver: r, upload: admitted, owner: request.Owner}, saveIndex(r.Disk, admitted)
}

// settleOtherUploads deals with the other uploads before a new one begins. It returns how many bytes the running ones
// have yet to write. An import can have only one upload, so an unfinished earlier one is deleted, and a complete one
// refuses the request.
func (r Receiver) settleOtherUploads(request upload.Request) (pendingBytes int64, _ error) {
	others, err := findUploads(r.Disk, func(u *Upload) bool { return u.ID != request.ID })
	if err != nil {
		return 0, err
	}

	for _, other := range others {
		received, total := other.Bytes()
		isForSameImport := request.Owner != "" && other.Owner == request.Owner
		isRunning := isLocked(r.Disk, other.ID)

		switch {
		case isForSameImport && other.Complete():
			return 0, &upload.Refusal{Reason: upload.ReasonTaken, Message: "the import has other files already"}
		case isForSameImport:
			if err := removeUnlessLocked(r.Disk, other.ID); err != nil {
				return 0, err
			}
		case isRunning:
			pendingBytes += total - received
		}
	}

	return pendingBytes, nil
}

// checkRoom returns a refusal if writing newBytes would leave less than a tenth of the volume free. bytesOfOthers is
// what other uploads have yet to write. remainingBytes is what this upload has yet to write, and is only reported.
func (r Receiver) checkRoom(newBytes, remainingBytes, bytesOfOthers int64) error {
	space, err := r.Disk.Space()
	if spare := space.Spare() - bytesOfOthers; err == nil && newBytes > 0 && newBytes > spare {
		return &upload.Refusal{
			Reason:  upload.ReasonNoRoom,
			Message: "the files do not fit on the volume",
			Room:    &upload.Room{Volume: string(r.Volume), Total: space.Total, Spare: spare, Needed: remainingBytes},
		}
	}

	return err
}

// readLine decodes the next line that is not empty as JSON.
func readLine[T upload.Request | upload.Start](in *bufio.Reader, into *T) error {
	var line []byte
	// Read until a line has ended and has some content. A long line arrives in parts.
	for lineContinues := true; lineContinues || len(line) == 0; {
		part, isPartial, err := in.ReadLine()
		if err != nil {
			return errSenderGone
		}

		line = append(line, part...)
		lineContinues = isPartial

		if len(line) > maxLine {
			return errors.New("the request is too long")
		}
	}

	if err := json.Unmarshal(line, into); err != nil {
		return fmt.Errorf("read the request: %w", err)
	}

	return nil
}

// removeUnlessLocked deletes an upload unless a session writes it.
func removeUnlessLocked(disk spool.Disk, id string) error {
	unlock, err := lockUpload(disk, id)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}

	defer unlock()

	return removeUpload(disk, id)
}
