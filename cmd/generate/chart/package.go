package chart

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"fmt"
	"maps"
	"slices"
	"time"
)

// Package returns the chart as the archive that helm install takes. Unlike helm package, it writes no timestamps, so
// the same source always gives the same bytes.
func Package() ([]byte, error) {
	files, err := Files()
	if err != nil {
		return nil, err
	}

	var archive bytes.Buffer

	gzipWriter, err := gzip.NewWriterLevel(&archive, gzip.BestCompression)
	if err != nil {
		return nil, fmt.Errorf("pack the chart: %w", err)
	}

	tarWriter := tar.NewWriter(gzipWriter)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		header := &tar.Header{
			Name:     Name + "/" + name,
			Mode:     0o644,
			Size:     int64(len(files[name])),
			Typeflag: tar.TypeReg,
			ModTime:  time.Unix(0, 0).UTC(),
			Format:   tar.FormatUSTAR,
		}
		if err := tarWriter.WriteHeader(header); err != nil {
			return nil, fmt.Errorf("pack the chart: %s: %w", name, err)
		}

		if _, err := tarWriter.Write(files[name]); err != nil {
			return nil, fmt.Errorf("pack the chart: %s: %w", name, err)
		}
	}

	if err := tarWriter.Close(); err != nil {
		return nil, fmt.Errorf("pack the chart: %w", err)
	}

	if err := gzipWriter.Close(); err != nil {
		return nil, fmt.Errorf("pack the chart: %w", err)
	}

	return archive.Bytes(), nil
}
