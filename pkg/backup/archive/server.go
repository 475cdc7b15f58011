package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

const maxServerBytes = 64 << 20

// ServerObject describes a server set: a stored copy of what a server has outside its databases, such as logins, jobs
// and certificates. Package serverset has its format.
type ServerObject struct {
	// Key is relative to the archive.
	Key   string
	Time  time.Time
	Bytes int64
}

// PutServer stores a copy of the server's logins, jobs and certificates as of a time. The call can be repeated with the
// same data.
func (a *Archive) PutServer(ctx context.Context, at time.Time, data []byte) (ServerObject, error) {
	if len(data) > maxServerBytes {
		return ServerObject{}, fmt.Errorf("cannot store the server's objects: they have %d bytes, and the limit is %d",
			len(data), maxServerBytes)
	}

	key := serverFolder + formatTime(at) + serverKeyEnding(data)

	return ServerObject{
		Key:   key,
		Time:  at.UTC().Truncate(time.Millisecond),
		Bytes: int64(len(data)),
	}, a.putOnce(ctx, key, data)
}

// serverKeyEnding returns the end of the key for a copy of the server's objects. It has a hash of the content, by which
// a reader detects damage.
func serverKeyEnding(data []byte) string { return "_" + shortHash(string(data), 8) + ".json" }

// ServerObjects lists the saved copies of the server's logins, jobs and certificates, the oldest first.
func (a *Archive) ServerObjects(ctx context.Context) (all []ServerObject, err error) {
	for object, err := range a.listSorted(ctx, store.Query{Prefix: serverFolder}) {
		if err != nil {
			return nil, err
		}

		if set, ok := ParseServerKey(object.Key); ok {
			set.Bytes = object.Size
			all = append(all, set)
		}
	}

	return all, nil
}

// ParseServerKey returns the server set with a key that is relative to its archive, and whether the key is that of one.
func ParseServerKey(key string) (ServerObject, bool) {
	name, isInFolder := strings.CutPrefix(key, serverFolder)
	stamp, _, _ := strings.Cut(name, "_")
	at, err := time.Parse(timeLayout, stamp)

	return ServerObject{Key: key, Time: at}, isInFolder && err == nil && strings.HasSuffix(key, ".json")
}

// ServerAt returns the newest saved copy of the server's logins, jobs and certificates that is not after a time. The
// zero time means the newest of all. The error matches [store.ErrNotFound] if there is none.
func (a *Archive) ServerAt(ctx context.Context, at time.Time) (ServerObject, error) {
	all, err := a.ServerObjects(ctx)
	if err != nil {
		return ServerObject{}, err
	}

	for _, object := range slices.Backward(all) {
		if at.IsZero() || !object.Time.After(at) {
			return object, nil
		}
	}

	return ServerObject{}, &store.Error{
		Reason:  store.ReasonNotFound,
		Message: fmt.Sprintf("archive %s has no logins, jobs or certificates of that time", a.info.ID),
	}
}

// GetServer reads a saved copy of the server's logins, jobs and certificates. If it is missing or damaged, the error is
// a [*Problem].
func (a *Archive) GetServer(ctx context.Context, object ServerObject) ([]byte, error) {
	data, err := a.store.Get(ctx, a.Key(object.Key), maxServerBytes)
	if err == nil && !strings.HasSuffix(object.Key, serverKeyEnding(data)) {
		return nil, a.newProblem(object.Key, errors.New("it is damaged: its content does not match its name"))
	}

	return data, a.asProblemOfObject(object.Key, err)
}
