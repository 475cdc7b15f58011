package archive

import (
	"context"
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

// PutServer stores the server's objects as of a time. It can be repeated with the same data.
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

func serverKeyEnding(data []byte) string { return "_" + shortHash(string(data), 8) + ".json" }

// ServerObjects lists the server sets, the oldest first.
func (a *Archive) ServerObjects(ctx context.Context) (all []ServerObject, err error) {
	for o, err := range a.listSorted(ctx, store.Query{Prefix: serverFolder}) {
		if err != nil {
			return nil, err
		}

		stamp, _, _ := strings.Cut(o.Key[len(serverFolder):], "_")
		if at, err := time.Parse(timeLayout, stamp); err == nil && strings.HasSuffix(o.Key, ".json") {
			all = append(all, ServerObject{Key: o.Key, Time: at, Bytes: o.Size})
		}
	}

	return all, nil
}

// ServerAt returns the newest copy that is not after a time. The zero time means the newest of all. The error matches
// [store.ErrNotFound] if there is none.
func (a *Archive) ServerAt(ctx context.Context, at time.Time) (ServerObject, error) {
	all, err := a.ServerObjects(ctx)
	if err != nil {
		return ServerObject{}, err
	}

	for _, o := range slices.Backward(all) {
		if at.IsZero() || !o.Time.After(at) {
			return o, nil
		}
	}

	return ServerObject{}, &store.Error{
		Reason:  store.ReasonNotFound,
		Message: fmt.Sprintf("archive %s has no logins, jobs or certificates of that time", a.info.ID),
	}
}

// GetServer reads a server set. If it is missing or damaged, the error is a [*Problem].
func (a *Archive) GetServer(ctx context.Context, o ServerObject) ([]byte, error) {
	data, err := a.store.Get(ctx, a.Key(o.Key), maxServerBytes)
	return data, a.asProblemOfObject(o.Key, err)
}
