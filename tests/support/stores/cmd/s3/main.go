// Command s3 is the S3 server of the demo and of the end-to-end tests: one bucket in a directory, one
// key. It needs nothing but Go. It is not for real backups: it has one copy of each object, and it does
// not check signatures of bodies.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/johannesboyne/gofakes3"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

func run() error {
	listen := flag.String("listen", "127.0.0.1:9000", "Address to serve")
	dir := flag.String("dir", "/data", "Directory for the objects")
	bucket := flag.String("bucket", "backups", "Name of the bucket, which is created")
	cert := flag.String("tls-cert", "", "File with the certificate; plain HTTP if empty")
	key := flag.String("tls-key", "", "File with the key of the certificate")
	flag.Parse()

	handler, err := newHandler(*dir, *bucket, os.Getenv(backup.KeyAccessKeyID), os.Getenv(backup.KeySecretAccessKey))
	if err != nil {
		return err
	}

	server := &http.Server{Addr: *listen, Handler: handler, ReadHeaderTimeout: time.Minute}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, func() { _ = server.Close() })
	fmt.Printf("serving the bucket %s from %s on %s\n", *bucket, *dir, *listen)

	if *cert != "" {
		err = server.ListenAndServeTLS(*cert, *key)
	} else {
		err = server.ListenAndServe()
	}

	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}

	return err
}

func newHandler(dir, bucket, keyID, secret string) (http.Handler, error) {
	if keyID == "" || secret == "" {
		return nil, fmt.Errorf("%s and %s must be set", backup.KeyAccessKeyID, backup.KeySecretAccessKey)
	}

	d, err := openDisk(dir, bucket)
	if err != nil {
		return nil, err
	}

	return requireSignature(keyID, secret, gofakes3.New(d, gofakes3.WithoutVersioning()).Server()), nil
}
