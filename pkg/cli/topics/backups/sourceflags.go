package backups

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// SourceFlags are the flags --source-… that describe an entry of spec.sources.
type SourceFlags struct {
	store      StoreFlags
	secret, ca string
}

// AddTo registers the flags.
func (f *SourceFlags) AddTo(cmd *cobra.Command) {
	f.store.urlFlag = "url"
	f.store.AddTo(cmd, "source-")
	flags := cmd.Flags()
	flags.Lookup("source-url").Usage = "Declare the source as this store: " +
		"s3://BUCKET/PREFIX or https://ACCOUNT.blob.core.windows.net/CONTAINER/PREFIX"
	flags.StringVar(&f.secret, "source-secret", "",
		"Secret with the keys of that store; without one, the pods' cloud identity is used")
	flags.StringVar(&f.ca, "source-ca-configmap", "",
		"ConfigMap with the CA certificate of that store, as NAME or NAME/KEY")
}

// Store returns the store that the flags describe, or nil without them.
func (f *SourceFlags) Store() (*v1alpha1.StoreSpec, error) {
	if !f.store.Given() && f.secret == "" && f.ca == "" {
		return nil, nil
	}

	spec, err := f.store.Apply(nil)
	if err != nil {
		return nil, err
	}

	setReferencesFromFlags(spec, f.secret, f.ca)

	return spec, nil
}

// setReferencesFromFlags sets the Secret and the CA of a store from the values of their flags, which can be empty.
func setReferencesFromFlags(spec *v1alpha1.StoreSpec, secretFlag, caFlag string) {
	var secret *v1alpha1.SecretReference
	var ca *v1alpha1.ConfigMapKeyReference

	if secretFlag != "" {
		secret = &v1alpha1.SecretReference{Name: secretFlag}
	}

	if name, key, _ := strings.Cut(caFlag, "/"); name != "" {
		ca = &v1alpha1.ConfigMapKeyReference{Name: name, Key: key}
	}

	setReferences(spec, secret, ca)
}
