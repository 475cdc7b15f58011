package stores

import (
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/sas"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// AzuritePackage is the package of npm. Later versions need Node.js 22.
const AzuritePackage = "azurite@3.35.0"

const account = "backups"

// Azurite is a running emulator of Azure Blob Storage.
type Azurite struct {
	// AccountURL ends before the name of a container.
	AccountURL string
	key        *container.SharedKeyCredential
}

// StartAzurite runs the store until the test ends. A start takes seconds, so subtests share one.
func StartAzurite(t testing.TB) *Azurite {
	t.Helper()
	main := filepath.Join(clients.NPM(t, AzuritePackage), "azurite/dist/src/blob/main.js")
	port := freePorts(t, 1)[0]
	secret := base64.StdEncoding.EncodeToString([]byte("the key of the account"))

	a := &Azurite{AccountURL: "http://" + address(port) + "/" + account}
	var err error
	if a.key, err = container.NewSharedKeyCredential(account, secret); err != nil {
		t.Fatal(err)
	}

	options := &container.ClientOptions{}
	options.Retry.MaxRetries = -1
	options.Transport = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

	client, err := container.NewClientWithSharedKeyCredential(a.AccountURL+"/"+Bucket, a.key, options)
	if err != nil {
		t.Fatal(err)
	}

	serve(t, t.TempDir(), []string{"AZURITE_ACCOUNTS=" + account + ":" + secret}, []string{
		clients.Program(t, "node", "nodejs"), main, "--blobHost", loopback, "--blobPort", fmt.Sprint(port),
		"--disableTelemetry", "--skipApiVersionCheck", "--silent",
		long.Pick("--inMemoryPersistence", "--location=."), // a long run stores gigabytes
	}, func() error {
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		_, err := client.Create(ctx, nil)

		return err
	})

	return a
}

// Location is a prefix in the container [Bucket].
func (a *Azurite) Location(prefix string) backup.Location {
	return backup.Location{Azure: &backup.Azure{ContainerURL: a.AccountURL + "/" + Bucket, Prefix: prefix}}
}

// SAS returns a token for a container with permissions such as "rwdl".
func (a *Azurite) SAS(t testing.TB, name, permissions string, from, to time.Time) string {
	t.Helper()

	q, err := sas.BlobSignatureValues{
		ContainerName: name,
		Permissions:   permissions,
		StartTime:     from.UTC(),
		ExpiryTime:    to.UTC(),
	}.SignWithSharedKey(a.key)
	if err != nil {
		t.Fatal(err)
	}

	return q.Encode()
}

// Credentials are valid now, for a location in [Bucket].
func (a *Azurite) Credentials(t testing.TB, l backup.Location, permissions string) backup.Credentials {
	t.Helper()
	token := a.SAS(t, Bucket, permissions, time.Now().Add(-time.Hour), time.Now().Add(24*time.Hour))

	return backup.Credentials{SASToken: token, Origin: "Secret sas", For: l}
}
