package cloud

import (
	"bytes"
	"context"
	"errors"
	"io"
	"iter"
	"net/http"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// backend is the protocol of one kind of store. Its keys include the prefix, and its errors are those of its client.
type backend interface {
	putObject(ctx context.Context, key string, body *partBody) error
	// beginUpload starts an upload in parts, which are numbered from 0. finishUpload joins them by the tags that
	// putPart has returned.
	beginUpload(ctx context.Context, key string) (id string, err error)
	putPart(ctx context.Context, key, id string, number int, body *partBody) (tag string, err error)
	finishUpload(ctx context.Context, key, id string, tags []string) error
	abortUpload(ctx context.Context, key, id string) error
	// getObject asks for the bytes from an offset up to end, or for all that follow if end is 0.
	getObject(ctx context.Context, key string, offset, end int64) (content, error)
	statObject(ctx context.Context, key string) (store.Object, error)
	// listObjects can yield more than the query selects.
	listObjects(ctx context.Context, q store.Query) iter.Seq2[store.Object, error]
	deleteObject(ctx context.Context, key string) error
	abortUploads(ctx context.Context, prefix string, before time.Time) (int, error)
}

// content is an object or a range of it, with the headers Content-Length, ETag and Content-Range.
type content struct {
	io.ReadCloser
	length             int64
	etag, contentRange string
}

// strongETag returns the ETag, or "" if that is missing or weak and so does not identify one version of the object.
func (c content) strongETag() string {
	if strings.HasPrefix(c.etag, "W/") {
		return ""
	}

	return c.etag
}

// remote implements [store.Store] on a backend.
type remote struct {
	storeInfo
	backend     backend
	prefix      string
	limits      limits
	connections *http.Transport
}

// Close closes idle connections.
func (s *remote) Close() error {
	s.connections.CloseIdleConnections()
	return nil
}

// runRequests calls requests with a context in which a request fails after stallTimeout without progress. It turns a
// failure into a [*store.Error], unless the caller has canceled or the error is a passThroughError.
func (s *remote) runRequests(
	ctx context.Context,
	op operation,
	stallTimeout time.Duration,
	requests func(context.Context) error,
) error {
	call := &callState{stallTimeout: stallTimeout, isListing: op.permission == permissionList}

	err := requests(context.WithValue(ctx, callKey{}, call))
	if err == nil {
		return nil
	}

	var passThrough passThroughError
	switch {
	case errors.As(err, &passThrough):
		return passThrough.error
	case errors.Is(ctx.Err(), context.Canceled):
		return ctx.Err()
	case ctx.Err() != nil:
		return deadlineError{s.explainError(op, call, errors.Join(err, ctx.Err()))}
	}

	return s.explainError(op, call, err)
}

// runSmallRequests checks the key, and calls runRequests with a deadline. It is for requests that move little data.
func (s *remote) runSmallRequests(ctx context.Context, op operation, requests func(context.Context) error) error {
	if err := store.CheckKey(op.key); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, s.limits.callTimeout)
	defer cancel()

	return s.runRequests(ctx, op, s.limits.stallTimeout, requests)
}

// passThroughError is a failure that needs no explanation, such as that of the caller's writer.
type passThroughError struct{ error }

func (e passThroughError) Unwrap() error { return e.error }

// deadlineError is a failure that also matches [context.DeadlineExceeded].
type deadlineError struct{ last *store.Error }

func (e deadlineError) Error() string   { return e.last.Error() }
func (e deadlineError) Unwrap() []error { return []error{e.last, context.DeadlineExceeded} }

// Put writes a small object in one request.
func (s *remote) Put(ctx context.Context, key string, data []byte) error {
	return s.runSmallRequests(ctx, operation{permission: permissionWrite, key: key}, func(ctx context.Context) error {
		return sendPart(bytes.NewReader(data), 0, int64(len(data)), &progressMeter{}, func(p *partBody) error {
			return s.backend.putObject(ctx, s.prefix+key, p)
		})
	})
}

// Get reads a small object into memory. It fails if the object has more than limit bytes.
func (s *remote) Get(ctx context.Context, key string, limit int64) (data []byte, err error) {
	err = s.runSmallRequests(ctx, operation{permission: permissionRead, key: key}, func(ctx context.Context) error {
		body, err := s.backend.getObject(ctx, s.prefix+key, 0, 0)
		if err != nil {
			return err
		}
		defer body.Close()

		if body.length <= limit {
			// The stated length can be missing, so one more byte is read. max guards against an overflow.
			data, err = io.ReadAll(io.LimitReader(body, max(limit, limit+1)))
			if err != nil || int64(len(data)) <= limit {
				return err
			}
		}

		return passThroughError{store.TooLarge(s.hostName(), key, limit)}
	})
	if err != nil {
		return nil, err
	}

	return data, nil
}

// Stat describes an object. It fails for one in an archive tier, which cannot be read at once.
func (s *remote) Stat(ctx context.Context, key string) (object store.Object, err error) {
	err = s.runSmallRequests(ctx, operation{permission: permissionRead, key: key},
		func(ctx context.Context) (err error) {
			object, err = s.backend.statObject(ctx, s.prefix+key)
			return err
		})
	if err != nil {
		return store.Object{}, err
	}

	if object.Cold {
		return store.Object{}, store.Archived(s.hostName(), key)
	}

	object.Key = key

	return object, nil
}

// Delete removes an object. An object that does not exist is no failure.
func (s *remote) Delete(ctx context.Context, key string) error {
	err := s.runSmallRequests(ctx, operation{permission: permissionDelete, key: key}, func(ctx context.Context) error {
		return s.backend.deleteObject(ctx, s.prefix+key)
	})
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}

	return err
}

// List yields the objects or folders that a query selects, with keys relative to the store's prefix. A backend can list
// more than it was asked for, so the results are filtered again here. An error is the last element.
func (s *remote) List(ctx context.Context, query store.Query) iter.Seq2[store.Object, error] {
	withPrefix := store.Query{Prefix: s.prefix + query.Prefix, Folders: query.Folders}
	if query.StartAfter > query.Prefix {
		withPrefix.StartAfter = s.prefix + query.StartAfter
	}

	return func(yield func(store.Object, error) bool) {
		err := s.runRequests(ctx, operation{permission: permissionList, key: query.Prefix}, s.limits.stallTimeout,
			func(ctx context.Context) error {
				for object, err := range s.backend.listObjects(ctx, withPrefix) {
					if err != nil {
						return err
					}

					// An object whose key ends with "/" is how some consoles mark a folder.
					isFolder := strings.HasSuffix(object.Key, "/")
					rest, hasPrefix := strings.CutPrefix(object.Key, withPrefix.Prefix)
					isListedFolderItself := query.Folders && rest == ""

					if !hasPrefix || isFolder != query.Folders || isListedFolderItself {
						continue
					}

					object.Key = object.Key[len(s.prefix):]
					if object.Key > query.StartAfter && !yield(object, nil) {
						return nil
					}
				}

				return ctx.Err() // the S3 client ends a listing silently when the context ends
			})
		if err != nil {
			yield(store.Object{}, err)
		}
	}
}

// AbortUploads discards the unfinished uploads below a prefix that have been idle since a time, and returns their
// number.
func (s *remote) AbortUploads(ctx context.Context, prefix string, idleSince time.Time) (aborted int, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.limits.assemblyTimeout)
	defer cancel()
	err = s.runRequests(ctx, operation{permission: permissionAbort, key: prefix}, s.limits.stallTimeout,
		func(ctx context.Context) (err error) {
			aborted, err = s.backend.abortUploads(ctx, s.prefix+prefix, idleSince)
			return err
		})

	return aborted, err
}
