package main

import (
	"crypto/md5"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/johannesboyne/gofakes3"
)

// disk keeps each object of one bucket in a file of the same name. The backends that gofakes3 has show half-written
// objects, or hold whole objects in memory.
type disk struct {
	bucket  string
	objects string
	scratch string // unfinished objects; emptied at each start
	// folders keeps a delete from removing a folder that a write has just created.
	folders sync.Mutex
	uploads sync.Map // of gofakes3.UploadID to gofakes3.ListMultipartUploadItem
}

func openDisk(dir, bucket string) (*disk, error) {
	d := &disk{bucket: bucket, objects: filepath.Join(dir, bucket), scratch: filepath.Join(dir, ".scratch")}
	return d, errors.Join(os.RemoveAll(d.scratch), os.MkdirAll(d.scratch, 0o750), os.MkdirAll(d.objects, 0o750))
}

func (d *disk) pathOfKey(key string) (string, error) {
	if !fs.ValidPath(key) || key == "." {
		return "", gofakes3.ErrorMessage(gofakes3.ErrInvalidArgument, "the key is not a plain path")
	}

	return filepath.Join(d.objects, key), nil
}

func isAbsent(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

// pseudoMD5 stands in for the MD5 of the content.
func pseudoMD5(info fs.FileInfo) []byte {
	sum := md5.Sum(fmt.Append(nil, info.Size(), info.ModTime().UnixNano()))
	return sum[:]
}

func (d *disk) BucketExists(name string) (bool, error) { return name == d.bucket, nil }

func (d *disk) ListBuckets() ([]gofakes3.BucketInfo, error) {
	return []gofakes3.BucketInfo{{Name: d.bucket}}, nil
}

// ListBucket answers with one page of any length.
func (d *disk) ListBucket(
	_ string,
	prefix *gofakes3.Prefix,
	page gofakes3.ListBucketPage,
) (*gofakes3.ObjectList, error) {
	list := gofakes3.NewObjectList()
	err := fs.WalkDir(os.DirFS(d.objects), path.Dir(prefix.Prefix+"x"),
		func(key string, e fs.DirEntry, err error) error {
			if err != nil || e.IsDir() {
				return ignoreAbsent(err)
			}

			rest, ok := strings.CutPrefix(key, prefix.Prefix)
			if !ok || key <= page.Marker {
				return nil
			}

			if name, _, ok := strings.Cut(rest, prefix.Delimiter); ok && prefix.Delimiter != "" {
				list.AddPrefix(prefix.Prefix + name + prefix.Delimiter)
				return nil
			}

			info, err := e.Info()
			if err == nil {
				list.Add(&gofakes3.Content{
					Key:          key,
					Size:         info.Size(),
					LastModified: gofakes3.NewContentTime(info.ModTime().UTC()),
					ETag:         gofakes3.FormatETag(pseudoMD5(info)),
				})
			}

			return ignoreAbsent(err)
		})
	slices.SortFunc(list.Contents, func(a, b *gofakes3.Content) int { return strings.Compare(a.Key, b.Key) })
	slices.SortFunc(list.CommonPrefixes, func(a, b gofakes3.CommonPrefix) int {
		return strings.Compare(a.Prefix, b.Prefix)
	})

	return list, err
}

func ignoreAbsent(err error) error {
	if isAbsent(err) {
		return nil
	}

	return err
}

func (d *disk) HeadObject(bucket, key string) (*gofakes3.Object, error) {
	return d.GetObject(bucket, key, nil)
}

func (d *disk) GetObject(_, key string, wanted *gofakes3.ObjectRangeRequest) (*gofakes3.Object, error) {
	file, err := d.pathOfKey(key)
	if err != nil {
		return nil, err
	}

	info, err := os.Stat(file)
	if isAbsent(err) || (err == nil && info.IsDir()) {
		return nil, gofakes3.KeyNotFound(key)
	} else if err != nil {
		return nil, err
	}

	o := &gofakes3.Object{
		Name:     key,
		Size:     info.Size(),
		Hash:     pseudoMD5(info),
		Metadata: map[string]string{"Last-Modified": info.ModTime().UTC().Format(http.TimeFormat)},
	}
	if o.Range, err = wanted.Range(o.Size); err != nil {
		return nil, err
	}

	f, err := os.Open(file)
	o.Contents = f
	if o.Range != nil {
		o.Contents = struct {
			io.Reader
			io.Closer
		}{Reader: io.NewSectionReader(f, o.Range.Start, o.Range.Length), Closer: f}
	}

	return o, err
}

func (d *disk) PutObject(
	_, key string,
	_ map[string]string,
	from io.Reader,
	_ int64,
	c *gofakes3.PutConditions,
) (gofakes3.PutObjectResult, error) {
	file, err := d.pathOfKey(key)
	if c != nil {
		err = gofakes3.ErrNotImplemented
	}

	if err == nil {
		err = d.write(file, from)
	}

	return gofakes3.PutObjectResult{}, err
}

// write makes a file appear whole or not at all.
func (d *disk) write(file string, from io.Reader) error {
	f, err := os.CreateTemp(d.scratch, "object")
	if err != nil {
		return err
	}

	defer os.Remove(f.Name())
	defer f.Close()

	if _, err := io.Copy(f, from); err != nil {
		return err
	}

	if err := f.Sync(); err != nil {
		return err
	}

	d.folders.Lock()
	defer d.folders.Unlock()

	if err := os.MkdirAll(filepath.Dir(file), 0o750); err != nil {
		return err
	}

	return os.Rename(f.Name(), file)
}

func (d *disk) DeleteObject(_, key string) (gofakes3.ObjectDeleteResult, error) {
	file, err := d.pathOfKey(key)
	if err != nil {
		return gofakes3.ObjectDeleteResult{}, err
	}

	d.folders.Lock()
	defer d.folders.Unlock()

	err = os.Remove(file)
	for dir, gone := filepath.Dir(file), err == nil; gone && dir != d.objects; dir = filepath.Dir(dir) {
		gone = os.Remove(dir) == nil
	}

	return gofakes3.ObjectDeleteResult{}, ignoreAbsent(err)
}

// Backups need none of these.

func (*disk) CreateBucket(string) error      { return gofakes3.ErrNotImplemented }
func (*disk) DeleteBucket(string) error      { return gofakes3.ErrNotImplemented }
func (*disk) ForceDeleteBucket(string) error { return gofakes3.ErrNotImplemented }

func (*disk) DeleteMulti(string, ...string) (gofakes3.MultiDeleteResult, error) {
	return gofakes3.MultiDeleteResult{}, gofakes3.ErrNotImplemented
}

func (*disk) CopyObject(_, _, _, _ string, _ map[string]string) (gofakes3.CopyObjectResult, error) {
	return gofakes3.CopyObjectResult{}, gofakes3.ErrNotImplemented
}
