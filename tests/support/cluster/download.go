package cluster

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// progressInterval is the time between two lines about one download.
const progressInterval = 5 * time.Second

// checksum is the hash that a file must have, in hexadecimal digits.
type checksum struct {
	newHash func() hash.Hash
	want    string
}

func sha512Checksum(want string) checksum { return checksum{newHash: sha512.New, want: want} }

// downloader streams files over HTTP, through the proxy that the environment names.
type downloader struct {
	stallTimeout time.Duration
	say          func(format string, args ...any)
}

// saveWithPublishedHash checks the file against the SHA-256 that is published beside it. That finds a file that was
// damaged or cut off. It does not protect against a server that changes both.
func (d downloader) saveWithPublishedHash(ctx context.Context, url, file string) error {
	const maxHashFileSize = 1024

	var published []byte

	err := d.get(ctx, url+".sha256", func(body io.Reader) (err error) {
		published, err = io.ReadAll(io.LimitReader(body, maxHashFileSize))
		return err
	})
	if err != nil {
		return err
	}

	// Some projects write the file's name after the hash.
	want, _, _ := strings.Cut(strings.TrimSpace(string(published)), " ")
	if digest, err := hex.DecodeString(want); err != nil || len(digest) != sha256.Size {
		return fmt.Errorf("%s.sha256 does not hold a SHA-256", url)
	}

	return d.save(ctx, url, checksum{newHash: sha256.New, want: want}, file)
}

// save writes a download to an executable file. After an error, the caller must discard that file.
func (d downloader) save(ctx context.Context, url string, sum checksum, file string) error {
	digest := sum.newHash()

	err := d.get(ctx, url, func(body io.Reader) error {
		return writeProgram(file, io.TeeReader(body, digest))
	})
	if err != nil {
		return err
	}

	if got := hex.EncodeToString(digest.Sum(nil)); !strings.EqualFold(got, sum.want) {
		return fmt.Errorf("%s has the wrong hash: %.16s… in place of %.16s…", url, got, sum.want)
	}

	return nil
}

// get passes the body of the answer to read. A download can take any time as long as bytes arrive.
func (d downloader) get(ctx context.Context, url string, read func(body io.Reader) error) (err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	watchdog := time.AfterFunc(d.stallTimeout, func() {
		cancel(fmt.Errorf("nothing has arrived for %s", d.stallTimeout))
	})
	defer watchdog.Stop()

	defer func() {
		if err != nil && ctx.Err() != nil {
			err = context.Cause(ctx)
		}

		if err != nil {
			err = fmt.Errorf("download %s: %w", url, err)
		}
	}()

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		// The outer error only repeats the URL.
		return errors.Unwrap(err)
	}
	defer response.Body.Close()

	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}

	progress := &downloadProgress{
		downloader: d,
		watchdog:   watchdog,
		name:       path.Base(url),
		total:      response.ContentLength,
		lastReport: time.Now(),
	}

	return read(io.TeeReader(response.Body, progress))
}

// downloadProgress sees the bytes of one download. It holds the watchdog back, and reports now and then.
type downloadProgress struct {
	downloader
	watchdog *time.Timer
	name     string
	// total is negative if the server has not announced the size.
	total      int64
	received   int64
	lastReport time.Time
}

func (p *downloadProgress) Write(data []byte) (int, error) {
	p.watchdog.Reset(p.stallTimeout)
	p.received += int64(len(data))

	if time.Since(p.lastReport) < progressInterval {
		return len(data), nil
	}

	p.lastReport = time.Now()

	if p.total < 0 {
		p.say("downloading %s: %d MiB", p.name, p.received>>20)
	} else {
		p.say("downloading %s: %d of %d MiB", p.name, p.received>>20, p.total>>20)
	}

	return len(data), nil
}

// writeProgram flushes the file to the disk, so that after a crash a rename has not published half of it.
func writeProgram(file string, content io.Reader) error {
	out, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o755)
	if err != nil {
		return err
	}

	if _, err := io.Copy(out, content); err != nil {
		return errors.Join(err, out.Close())
	}

	return errors.Join(out.Sync(), out.Close())
}

// unpackPrograms takes the named files out of a compressed tar archive, in whichever folder they are. Each is written
// beside the archive, and moved into dir when it is complete.
func unpackPrograms(archive, dir string, programs ...string) error {
	file, err := os.Open(archive)
	if err != nil {
		return err
	}

	defer file.Close()

	uncompressed, err := gzip.NewReader(file)
	if err != nil {
		return fmt.Errorf("unpack %s: %w", filepath.Base(archive), err)
	}

	entries := tar.NewReader(uncompressed)

	for {
		entry, err := entries.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}

		if err != nil {
			return fmt.Errorf("unpack %s: %w", filepath.Base(archive), err)
		}

		name := path.Base(entry.Name)
		if entry.Typeflag != tar.TypeReg || !slices.Contains(programs, name) {
			continue
		}

		unpacked := filepath.Join(filepath.Dir(archive), name)
		if err := writeProgram(unpacked, entries); err != nil {
			return fmt.Errorf("unpack %s: %w", name, err)
		}

		if err := os.Rename(unpacked, filepath.Join(dir, name)); err != nil {
			return err
		}
	}
}
