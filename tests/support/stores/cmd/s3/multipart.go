package main

import (
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/johannesboyne/gofakes3"
)

var _ gofakes3.MultipartBackend = (*disk)(nil)

func (d *disk) CreateMultipartUpload(_, key string, _ map[string]string) (gofakes3.UploadID, error) {
	id := gofakes3.UploadID(rand.Text())
	d.uploads.Store(id, gofakes3.ListMultipartUploadItem{
		Key:       key,
		UploadID:  id,
		Initiated: gofakes3.NewContentTime(time.Now().UTC()),
	})

	return id, nil
}

// partsDir returns the directory of an upload.
func (d *disk) partsDir(id gofakes3.UploadID) (string, error) {
	if _, ok := d.uploads.Load(id); !ok {
		return "", gofakes3.ErrNoSuchUpload
	}

	return filepath.Join(d.scratch, string(id)), nil
}

func (d *disk) UploadPart(_, _ string, id gofakes3.UploadID, number int, _ int64, from io.Reader) (string, error) {
	dir, err := d.partsDir(id)
	if err != nil {
		return "", err
	}

	return fmt.Sprintf(`"%d"`, number), d.write(filepath.Join(dir, fmt.Sprint(number)), from)
}

func (d *disk) CompleteMultipartUpload(
	bucket, key string,
	id gofakes3.UploadID,
	r *gofakes3.CompleteMultipartUploadRequest,
) (gofakes3.VersionID, string, error) {
	dir, err := d.partsDir(id)
	if err != nil {
		return "", "", err
	}

	var parts []io.Reader
	for _, p := range r.Parts {
		f, err := os.Open(filepath.Join(dir, fmt.Sprint(p.PartNumber)))
		if err != nil {
			return "", "", gofakes3.ErrInvalidPart
		}

		defer f.Close()
		parts = append(parts, f)
	}

	if _, err := d.PutObject(bucket, key, nil, io.MultiReader(parts...), 0, nil); err != nil {
		return "", "", err
	}

	return "", `"` + string(id) + `"`, d.AbortMultipartUpload(bucket, key, id)
}

func (d *disk) AbortMultipartUpload(_, _ string, id gofakes3.UploadID) error {
	dir, err := d.partsDir(id)
	if err != nil {
		return err
	}

	d.uploads.Delete(id)

	return os.RemoveAll(dir)
}

func (d *disk) ListMultipartUploads(
	bucket string,
	_ *gofakes3.UploadListMarker,
	prefix gofakes3.Prefix,
	_ int64,
) (*gofakes3.ListMultipartUploadsResult, error) {
	list := &gofakes3.ListMultipartUploadsResult{Bucket: bucket}
	for _, v := range d.uploads.Range {
		if u := v.(gofakes3.ListMultipartUploadItem); strings.HasPrefix(u.Key, prefix.Prefix) {
			list.Uploads = append(list.Uploads, u)
		}
	}

	return list, nil
}

func (*disk) ListParts(
	_, _ string,
	_ gofakes3.UploadID,
	_ int,
	_ int64,
) (*gofakes3.ListMultipartUploadPartsResult, error) {
	return nil, gofakes3.ErrNotImplemented
}
