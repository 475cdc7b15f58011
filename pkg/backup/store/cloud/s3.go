package cloud

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"iter"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

type s3 struct {
	client *minio.Core
	bucket string
	// listV1 is set when the store turns out not to know ListObjectsV2.
	listV1 atomic.Bool
}

var addressingStyles = map[string]minio.BucketLookupType{
	"":            minio.BucketLookupAuto,
	"Auto":        minio.BucketLookupAuto,
	"Path":        minio.BucketLookupPath,
	"VirtualHost": minio.BucketLookupDNS,
}

// newS3 checks an S3 location, and returns a backend for it. Without an access key, it signs requests with the pod's
// cloud identity.
func newS3(location backup.S3, keys backup.Credentials, transport http.RoundTripper, id *identity) (*s3, error) {
	const field, example = "store.s3.endpoint", "https://s3.example.com:9000"

	endpoint, err := parseAddress(cmp.Or(location.Endpoint, "https://s3.amazonaws.com"), field, example)
	if err != nil {
		return nil, err
	}

	style, known := addressingStyles[location.AddressingStyle]
	switch {
	case endpoint.Path != "":
		return nil, newInvalidError(field+" has a path",
			"write "+field+" like "+example+", and the rest in bucket and prefix")
	case !known:
		return nil, newInvalidError(fmt.Sprintf("the addressing style %q is unknown", location.AddressingStyle),
			"set store.s3.addressingStyle to Auto, Path or VirtualHost")
	case s3utils.CheckValidBucketName(location.Bucket) != nil:
		return nil, newInvalidError(
			fmt.Sprintf("%q is not a valid name for a bucket", location.Bucket), "correct store.s3.bucket",
		)
	}

	signer := credentials.NewStaticV4(keys.AccessKeyID, keys.SecretAccessKey, keys.SessionToken)
	if keys.AccessKeyID == "" {
		if signer, err = id.awsCredentials(location.Region); err != nil {
			return nil, err
		}
	}

	client, err := minio.NewCore(endpoint.Host, &minio.Options{
		Creds:        signer,
		Secure:       endpoint.Scheme == "https",
		Transport:    transport,
		Region:       location.Region,
		BucketLookup: style,
		MaxRetries:   5,
	})
	if err != nil {
		return nil, newInvalidError(field+" does not have a valid host name", "write "+field+" like "+example)
	}

	// The client would replace each of Amazon's hosts with its dual-stack name, which the private DNS of a VPC endpoint
	// and a firewall's list of hosts do not cover.
	client.SetS3EnableDualstack(strings.Contains(endpoint.Host, "dualstack"))

	return &s3{client: client, bucket: location.Bucket}, nil
}

// putObject writes an object in one request. The store verifies the body by its MD5, so a second hash with SHA-256 is
// turned off. Every store accepts that.
func (s *s3) putObject(ctx context.Context, key string, body *partBody) error {
	_, err := s.client.PutObject(ctx, s.bucket, key, body, body.section.Size(),
		base64.StdEncoding.EncodeToString(body.md5), "",
		minio.PutObjectOptions{DisableContentSha256: true})

	return err
}

// getObject requests the bytes of an object from offset up to end, which is exclusive. An end of 0 means the end of the
// object.
func (s *s3) getObject(ctx context.Context, key string, offset, end int64) (content, error) {
	var options minio.GetObjectOptions
	if end > 0 {
		options.Set("Range", fmt.Sprintf("bytes=%d-%d", offset, end-1))
	} else if offset > 0 {
		options.Set("Range", fmt.Sprintf("bytes=%d-", offset))
	}

	body, info, header, err := s.client.GetObject(ctx, s.bucket, key, options)

	return content{ReadCloser: body, length: info.Size, etag: info.ETag, contentRange: header.Get("Content-Range")}, err
}

// statObject describes an object with a HEAD request. If that is refused, or the object is archived, it asks again with
// GET.
func (s *s3) statObject(ctx context.Context, key string) (store.Object, error) {
	info, err := s.client.StatObject(ctx, s.bucket, key, minio.StatObjectOptions{})
	status := minio.ToErrorResponse(err).StatusCode

	isRefused := status >= http.StatusMultipleChoices && status < http.StatusInternalServerError
	if isRefused || isArchiveClass(info.Metadata.Get("X-Amz-Storage-Class")) {
		// The response to HEAD has no body, so a missing bucket looks like a missing object, and a wrong
		// key like a missing right.
		// HEAD also succeeds for an archived object that cannot be read. A GET shows the real cause.
		body, found, _, err := s.client.GetObject(ctx, s.bucket, key, minio.GetObjectOptions{})
		if err != nil {
			return store.Object{}, err
		}

		_ = body.Close()

		return objectOf(found), nil
	}

	return objectOf(info), err
}

func objectOf(info minio.ObjectInfo) store.Object {
	return store.Object{
		Size:      info.Size,
		Modified:  info.LastModified,
		Versioned: info.VersionID != "" && info.VersionID != "null",
	}
}

func isArchiveClass(class string) bool { return class == "GLACIER" || class == "DEEP_ARCHIVE" }

func (s *s3) deleteObject(ctx context.Context, key string) error {
	return s.client.RemoveObject(ctx, s.bucket, key, minio.RemoveObjectOptions{})
}

// listObjects lists with ListObjectsV2, and starts again with version 1 if the store turns out to lack that.
func (s *s3) listObjects(ctx context.Context, query store.Query) iter.Seq2[store.Object, error] {
	return func(yield func(store.Object, error) bool) {
		options := minio.ListObjectsOptions{
			Prefix:     query.Prefix,
			StartAfter: keyJustBefore(query.StartAfter),
			Recursive:  !query.Folders,
			FetchOwner: new(false),
			UseV1:      s.listV1.Load(),
		}

		if needsV1 := s.yieldObjects(ctx, options, yield); needsV1 {
			options.UseV1 = true
			s.yieldObjects(ctx, options, yield)
		}
	}
}

// yieldObjects lists objects with the given options, and passes each to yield. It returns true if the store lacks
// ListObjectsV2, so that the caller must list again with version 1.
func (s *s3) yieldObjects(
	ctx context.Context,
	options minio.ListObjectsOptions,
	yield func(store.Object, error) bool,
) (needsV1 bool) {
	for info := range s.client.ListObjectsIter(ctx, s.bucket, options) {
		if !options.UseV1 && lacksListV2(info.Err) {
			s.listV1.Store(true)
			return true
		}

		object := store.Object{
			Key:      info.Key,
			Size:     info.Size,
			Modified: info.LastModified,
			Cold:     isArchiveClass(info.StorageClass),
		}
		if !yield(object, info.Err) {
			break
		}
	}

	return false
}

// keyJustBefore shortens a key so that it sorts a little earlier: "c/db1/" becomes "c/db". A listing starts after that
// shorter key, because SeaweedFS skips a whole folder when a listing starts after its name. If the shorter key names a
// folder too, that folder holds only keys that are not wanted.
func keyJustBefore(key string) string {
	return key[:max(0, strings.LastIndexFunc(key, func(r rune) bool { return r > '/' }))]
}

// lacksListV2 reports whether an error means that the store does not know ListObjectsV2. That includes a store that
// ignores the version: the client reports its first truncated page as NotImplemented, before it yields any object.
func lacksListV2(err error) bool {
	e := minio.ToErrorResponse(err)
	return e.Code == minio.NotImplemented || e.StatusCode == http.StatusNotImplemented
}

// abortUploads aborts the multipart uploads below a prefix that have been idle since a time, and returns their number.
// A store that cannot list its uploads is no failure.
func (s *s3) abortUploads(ctx context.Context, prefix string, idleSince time.Time) (int, error) {
	var aborted int
	var keyMarker, idMarker string

	for {
		page, err := s.client.ListMultipartUploads(ctx, s.bucket, prefix, keyMarker, idMarker, "", 1000)
		if code := minio.ToErrorResponse(err).Code; code == minio.NotImplemented || code == minio.NoSuchUpload {
			return aborted, nil
		} else if err != nil {
			return aborted, err
		}

		for _, upload := range page.Uploads {
			if !s.isUploadIdle(ctx, upload, idleSince) {
				continue
			}

			if err := s.abortUpload(ctx, upload.Key, upload.UploadID); err == nil {
				aborted++
			} else if minio.ToErrorResponse(err).Code != minio.NoSuchUpload {
				return aborted, err
			}
		}

		if !page.IsTruncated || (page.NextKeyMarker == keyMarker && page.NextUploadIDMarker == idMarker) {
			return aborted, nil
		}

		keyMarker = page.NextKeyMarker
		idMarker = page.NextUploadIDMarker
	}
}

// isUploadIdle reports whether a multipart upload has got no part since a time, so that it can be aborted.
func (s *s3) isUploadIdle(ctx context.Context, upload minio.ObjectMultipartInfo, since time.Time) bool {
	const extraDaysIfUnlisted, partsPerPage = 6, 1000

	if !upload.Initiated.Before(since) {
		return false
	}

	hasStartTime := !upload.Initiated.IsZero()
	isRecent := func(part minio.ObjectPart) bool { return !part.LastModified.Before(since) }

	marker := 0
	for {
		page, err := s.client.ListObjectParts(ctx, s.bucket, upload.Key, upload.UploadID, marker, partsPerPage)
		if err != nil {
			// The store or missing rights keep the parts from being listed, so only a much older upload counts as idle.
			return hasStartTime && upload.Initiated.Before(since.AddDate(0, 0, -extraDaysIfUnlisted))
		}

		if slices.ContainsFunc(page.ObjectParts, isRecent) {
			return false
		}

		if isLastPage := !page.IsTruncated || page.NextPartNumberMarker <= marker; isLastPage {
			// SeaweedFS reports no start time, so an upload without any part may have only just begun.
			hasParts := marker+len(page.ObjectParts) > 0

			return hasStartTime || hasParts
		}

		marker = page.NextPartNumberMarker
	}
}

func (s *s3) beginUpload(ctx context.Context, key string) (string, error) {
	return s.client.NewMultipartUpload(ctx, s.bucket, key, minio.PutObjectOptions{})
}

// putPart uploads one part of a multipart upload, and returns its ETag. The caller numbers parts from 0, and S3 from 1.
func (s *s3) putPart(ctx context.Context, key, id string, number int, body *partBody) (string, error) {
	p, err := s.client.PutObjectPart(ctx, s.bucket, key, id, number+1, body, body.section.Size(),
		minio.PutObjectPartOptions{Md5Base64: base64.StdEncoding.EncodeToString(body.md5), DisableContentSha256: true})

	return p.ETag, err
}

func (s *s3) finishUpload(ctx context.Context, key, id string, tags []string) error {
	parts := make([]minio.CompletePart, len(tags))
	for i, tag := range tags {
		parts[i] = minio.CompletePart{PartNumber: i + 1, ETag: tag}
	}

	_, err := s.client.CompleteMultipartUpload(ctx, s.bucket, key, id, parts, minio.PutObjectOptions{})

	return err
}

func (s *s3) abortUpload(ctx context.Context, key, id string) error {
	return s.client.AbortMultipartUpload(ctx, s.bucket, key, id)
}

// s3Refusal returns the error that S3 can send in the body of a response with status 200.
func s3Refusal(err error) *errorResponse {
	if e := minio.ToErrorResponse(err); e.Code != "" && e.StatusCode == http.StatusOK {
		return &errorResponse{status: e.StatusCode, Code: e.Code, Message: e.Message}
	}

	return nil
}
