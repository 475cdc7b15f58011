// Command tar lets kubectl cp copy out of a simulated server whose image has no busybox. It knows only the call that
// kubectl makes for that: tar cf - PATH.
package main

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

func main() {
	if err := run(os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "tar:", err)
		os.Exit(1)
	}
}

func run(args []string, out io.Writer) error {
	if len(args) != 3 || args[0] != "cf" || args[1] != "-" {
		return errors.New(`this simulated server has no busybox, so it knows only "tar cf - PATH", to copy files out`)
	}

	archive := tar.NewWriter(out)

	err := filepath.Walk(args[2], func(path string, info fs.FileInfo, err error) error {
		// kubectl cp skips links and devices too.
		if err != nil || !info.Mode().IsRegular() {
			return err
		}

		return addFile(archive, path, info)
	})
	if err != nil {
		return err
	}

	return archive.Close()
}

func addFile(archive *tar.Writer, path string, info fs.FileInfo) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}

	defer file.Close()

	header := &tar.Header{
		Name:    strings.TrimLeft(path, "/"),
		Size:    info.Size(),
		Mode:    int64(info.Mode().Perm()),
		ModTime: info.ModTime(),
	}
	if err := archive.WriteHeader(header); err != nil {
		return err
	}

	_, err = io.CopyN(archive, file, header.Size)

	return err
}
