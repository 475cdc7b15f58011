package stores

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
)

// SeaweedFSPackage is the package of conda-forge.
const SeaweedFSPackage = "seaweedfs=4.18"

// Bucket is the bucket or container that a started store has.
const Bucket = "sql"

// Identity is an access key of [SeaweedFS].
type Identity string

// The identities. Only Admin can create buckets.
const (
	Admin     Identity = "admin"
	ReadWrite Identity = "readwrite"
	ReadOnly  Identity = "readonly"
	WriteOnly Identity = "writeonly" // can also list
	NoList    Identity = "nolist"
)

var actions = map[Identity][]string{
	Admin:     {"Admin"},
	ReadWrite: {"Read", "Write", "List"},
	ReadOnly:  {"Read", "List"},
	WriteOnly: {"Write", "List"},
	NoList:    {"Read", "Write"},
}

// SecretKey has the characters of keys of AWS that need care.
func (i Identity) SecretKey() string { return "secret/of+" + string(i) }

// For returns the identity's credentials for a location.
func (i Identity) For(l backup.Location) backup.Credentials {
	return backup.Credentials{AccessKeyID: string(i), SecretAccessKey: i.SecretKey(), Origin: "Secret s3-keys", For: l}
}

// SeaweedFS is a running S3 store.
type SeaweedFS struct {
	Endpoint    string
	TLSEndpoint string
	CA          string // of TLSEndpoint
	// Client has the identity Admin.
	Client *minio.Core

	program, dir, master string
}

// Location is a prefix in [Bucket], without TLS.
func (s *SeaweedFS) Location(prefix string) backup.Location {
	return backup.Location{S3: &backup.S3{Endpoint: s.Endpoint, Bucket: Bucket, Prefix: prefix}}
}

// StartSeaweedFS runs the store until the test ends. A start takes seconds, so subtests share one.
func StartSeaweedFS(t testing.TB) *SeaweedFS {
	t.Helper()
	s := &SeaweedFS{program: filepath.Join(clients.Conda(t, SeaweedFSPackage), "weed"), dir: t.TempDir()}
	ca, certificate, key := Certificate(t)
	argv := []string{
		s.program,
		"server",
		"-dir=.",
		"-ip=" + loopback,
		"-ip.bind=" + loopback,
		"-master.telemetry=false",
		"-master.peers=none",
		"-master.volumeSizeLimitMB=8192",
		"-volume.max=64",
		"-volume.minFreeSpace=0",
		"-filer",
		"-filer.localSocket=filer.sock",
		"-s3",
		"-s3.port.iceberg=0",
		"-s3.localSocket=s3.sock",
		"-s3.config=" + writeFile(t, s.dir, "s3.json", identities(t)),
		"-s3.cert.file=" + writeFile(t, s.dir, "tls.crt", certificate),
		"-s3.key.file=" + writeFile(t, s.dir, "tls.key", key),
	}

	flags := []string{
		"s3.port", "s3.port.https", "master.port", "master.port.grpc",
		"s3.port.grpc", "volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc",
	}
	p := freePorts(t, len(flags))
	for i, flag := range flags {
		argv = append(argv, fmt.Sprintf("-%s=%d", flag, p[i]))
		if part, ok := strings.CutSuffix(flag, ".port.grpc"); ok {
			// No flag moves this socket, and a server that is killed leaves it.
			t.Cleanup(func() { os.Remove(fmt.Sprintf("/tmp/seaweedfs-%s-grpc-%d.sock", part, p[i])) })
		}
	}

	s.Endpoint, s.TLSEndpoint, s.CA = "http://"+address(p[0]), "https://"+address(p[1]), string(ca)
	s.master = fmt.Sprintf("%s.%d", address(p[2]), p[3])

	var err error
	s.Client, err = minio.NewCore(address(p[0]), &minio.Options{
		Creds:      credentials.NewStaticV4(string(Admin), Admin.SecretKey(), ""),
		Region:     "us-east-1",
		MaxRetries: 1,
	})
	if err != nil {
		t.Fatal(err)
	}

	serve(t, s.dir, []string{"WEED_MASTER_VOLUME_GROWTH_COPY_1=1"}, argv, func() error {
		return s.CreateBucket(t.Context(), Bucket)
	})

	return s
}

// CreateBucket returns when the bucket has taken an object.
func (s *SeaweedFS) CreateBucket(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()

	err := s.Client.MakeBucket(ctx, name, minio.MakeBucketOptions{})
	if err == nil || minio.ToErrorResponse(err).Code == minio.BucketAlreadyOwnedByYou {
		const size = 2 << 20
		_, err = s.Client.Client.PutObject(
			ctx, name, "ready", bytes.NewReader(make([]byte, size)), size, minio.PutObjectOptions{},
		)
	}

	return err
}

// Shell runs commands of the store's administration.
func (s *SeaweedFS) Shell(t testing.TB, commands ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	c := exec.CommandContext(ctx, s.program, "shell", "-master="+s.master)
	c.Dir = s.dir
	c.Env = []string{"HOME=" + s.dir, "TMPDIR=" + s.dir}

	c.Stdin = strings.NewReader(strings.Join(commands, "\n") + "\n")
	out, err := c.CombinedOutput()
	if err != nil {
		t.Fatalf("%q: %v\n%s", commands, err, out)
	}

	return string(out)
}

func identities(t testing.TB) []byte {
	type identity struct {
		Name        Identity            `json:"name"`
		Credentials []map[string]string `json:"credentials"`
		Actions     []string            `json:"actions"`
	}
	var all []identity
	for name, allowed := range actions {
		all = append(all, identity{
			Name:        name,
			Credentials: []map[string]string{{"accessKey": string(name), "secretKey": name.SecretKey()}},
			Actions:     allowed,
		})
	}

	text, err := json.Marshal(map[string][]identity{"identities": all})
	if err != nil {
		t.Fatal(err)
	}

	return text
}
