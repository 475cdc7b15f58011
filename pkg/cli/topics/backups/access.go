package backups

import (
	"cmp"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/cloud"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

// AccessHelp is the paragraph for the help of a verb that has an [Access].
const AccessHelp = `The keys of the store are read from the environment: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, if needed,
AWS_SESSION_TOKEN; for Azure AZURE_STORAGE_SAS_TOKEN. AWS_ENDPOINT_URL, AWS_REGION and AWS_CA_BUNDLE apply
unless a flag replaces them.`

// Access opens a store from the user's machine, without a cluster. Keys come from the environment only, so that they
// show neither in the list of processes nor in the shell's history.
type Access struct {
	StoreFlags
	caFile string
}

// AddTo registers the flags of [StoreFlags] without a prefix, and --ca-file.
func (a *Access) AddTo(cmd *cobra.Command) {
	a.StoreFlags.AddTo(cmd, "")
	cmd.Flags().StringVar(&a.caFile, "ca-file", "",
		"File with the CA certificate of the store, if no public CA has signed its certificate")
}

// Given reports whether any of the flags is on the command line.
func (a *Access) Given() bool { return a.StoreFlags.Given() || a.isGiven("ca-file") }

// Spec returns the store that the flags name. For S3, the AWS environment variables supply an endpoint or region that
// no flag gives. The result refers to no Secret and no ConfigMap.
func (a *Access) Spec() (*v1alpha1.StoreSpec, error) {
	spec, err := a.Apply(nil)
	if err != nil || spec.S3 == nil {
		return spec, err
	}

	if !a.isGiven("endpoint") {
		spec.S3.Endpoint = cmp.Or(os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL"))
	}

	if !a.isGiven("region") {
		spec.S3.Region = cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"))
	}

	return spec, checkS3(spec.S3)
}

// Open opens a store with the keys in the environment. It sends no request, and never uses a cloud identity. Pass the
// store's errors through [Explain].
func (a *Access) Open(spec *v1alpha1.StoreSpec) (store.Store, error) {
	keys := []string{backup.KeyAccessKeyID, backup.KeySecretAccessKey, backup.KeySessionToken}

	hint := "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
	caFile := cmp.Or(a.caFile, os.Getenv("AWS_CA_BUNDLE"))
	if spec.Azure != nil {
		keys = []string{backup.KeySASToken}
		hint = "set " + backup.KeySASToken + "; for an S3 server, write --store s3://BUCKET --endpoint URL"
		caFile = a.caFile
	}

	data := map[string][]byte{}
	for _, key := range keys {
		if value := os.Getenv(key); value != "" {
			data[key] = []byte(value)
		}
	}

	if len(data) == 0 {
		return nil, exit.Errorf(exit.Forbidden, hint, "cannot open %s: the environment has no keys for it", URL(spec))
	}

	credentials, err := store.CredentialsFromSecret(spec.Location(), "the environment", data)
	if err != nil {
		return nil, exit.With(exit.Usage, hint, err)
	}

	if credentials.CA, err = readCA(caFile); err != nil {
		return nil, err
	}

	opened, err := cloud.Open(spec.Location(), credentials)

	return opened, Explain(err)
}

// readCA returns the CA certificate in a PEM file, or "" if no file is named.
func readCA(file string) (string, error) {
	if file == "" {
		return "", nil
	}

	pem, err := arguments.ReadSmallFile(file)
	if err != nil {
		return "", exit.With(exit.Usage, "check --ca-file and AWS_CA_BUNDLE",
			fmt.Errorf("cannot read the CA certificate: %w", err))
	}

	ca, err := store.ReadCA("the file "+file, string(pem))

	return ca, Explain(err)
}
