package backups

import (
	"cmp"
	"net"
	"net/url"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

// urlForms is the hint for a store URL that cannot be read.
const urlForms = "write s3://BUCKET/PREFIX or https://ACCOUNT.blob.core.windows.net/CONTAINER/PREFIX; " +
	"the address of an S3 server has a flag of its own"

// emulatorAccount is the default account of Azure's storage emulator. With it, and with an IP address as the host, the
// account is in the path of a URL.
const emulatorAccount = "devstoreaccount1"

// The forms that the CRDs and the stores accept.
var (
	bucketForm    = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$`)
	containerForm = regexp.MustCompile(`^[a-z0-9$][a-z0-9-]{1,62}$`)
	prefixForm    = regexp.MustCompile(`^[A-Za-z0-9/_.-]{0,64}$`)
	endpointForm  = regexp.MustCompile(`^https?://[^/?#@\s]+/?$`)
	regionForm    = regexp.MustCompile(`^[A-Za-z0-9_-]{0,63}$`)
)

func usageError(hint, format string, args ...any) error {
	return exit.Errorf(exit.Usage, hint, format, args...)
}

// ParseURL turns s3://BUCKET/PREFIX or https://ACCOUNT.blob.core.windows.net/CONTAINER/PREFIX into the spec of a store.
// Its errors quote no part of a URL that may hold a key.
func ParseURL(text string) (*v1alpha1.StoreSpec, error) {
	if strings.ContainsAny(text, "?@#") {
		return nil, usageError(
			"remove the key or token from the URL: keys are read from a Secret or from environment variables",
			"the URL of a store must not contain ?, @ or #",
		)
	}

	parsed, err := url.Parse(text)
	if err != nil || parsed.Host == "" {
		return nil, usageError(urlForms, "the store is not a URL with a bucket or container")
	}

	path := strings.Trim(parsed.Path, "/")
	switch {
	case parsed.Scheme == "s3" && !bucketForm.MatchString(parsed.Host):
		return nil, usageError(urlForms, "%q is not the name of a bucket", parsed.Host)
	case parsed.Scheme == "s3":
		return &v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{Bucket: parsed.Host, Prefix: path}}, checkPrefix(path)
	case parsed.Scheme != "https" && parsed.Scheme != "http":
		return nil, usageError(urlForms, "unknown kind of store %q", parsed.Scheme)
	}

	return parseAzureURL(text, parsed)
}

// parseAzureURL splits the URL of an Azure store into the container's URL and the prefix. text is the URL as the user
// typed it, for the error message.
func parseAzureURL(text string, parsed *url.URL) (*v1alpha1.StoreSpec, error) {
	path := strings.Trim(parsed.Path, "/")

	// Azure has the account in the host name. An emulator has it as the first element of the path.
	account := parsed.Scheme + "://" + parsed.Host
	if name, rest, _ := strings.Cut(path, "/"); name == emulatorAccount || net.ParseIP(parsed.Hostname()) != nil {
		account = account + "/" + url.PathEscape(name)
		path = rest
	} else if !strings.Contains(parsed.Hostname(), ".blob.") {
		return nil, usageError(urlForms, "%s is not a host of Azure Blob Storage", parsed.Host)
	}

	container, prefix, _ := strings.Cut(path, "/")
	if !containerForm.MatchString(container) {
		return nil, usageError(urlForms, "the URL %s names no container", text)
	}

	return &v1alpha1.StoreSpec{
		Azure: &v1alpha1.AzureStoreSpec{ContainerURL: account + "/" + container, Prefix: prefix},
	}, checkPrefix(prefix)
}

// checkPrefix returns a usage error if the prefix of a store is too long or is not a valid path.
func checkPrefix(prefix string) error {
	if !prefixForm.MatchString(prefix) {
		return usageError("use at most 64 letters, digits and / _ . -", "%q is not a valid prefix", prefix)
	}

	_, err := store.CleanPrefix(prefix)

	return Explain(err)
}

// URL returns the URL of a store, as [ParseURL] reads it.
func URL(spec *v1alpha1.StoreSpec) string { return spec.Location().URL() }

// Describe names a store for people: its URL and, for S3, a server other than Amazon's.
func Describe(spec *v1alpha1.StoreSpec) string {
	if spec != nil && spec.S3 != nil && spec.S3.Endpoint != "" {
		return URL(spec) + " on " + spec.Location().Host()
	}

	return URL(spec)
}

// Arguments returns the flags with which a verb such as "backup list" opens this store directly: --store, and the S3
// options that are set.
func Arguments(spec *v1alpha1.StoreSpec) []string {
	args := []string{"--store", URL(spec)}
	if spec == nil || spec.S3 == nil {
		return args
	}

	for _, flagAndValue := range [][]string{
		{"--endpoint", spec.S3.Endpoint},
		{"--region", spec.S3.Region},
		{"--addressing-style", spec.S3.AddressingStyle},
	} {
		if flagAndValue[1] != "" {
			args = append(args, flagAndValue...)
		}
	}

	return args
}

// StoreFlags are the flags that name a store. None of them takes a key.
type StoreFlags struct {
	cmd *cobra.Command
	// prefix begins the name of each flag.
	prefix                       string
	url, endpoint, region, style string
	// urlFlag is the name of the flag with the URL, without the prefix. Empty means store.
	urlFlag string
}

// AddTo registers --store, --endpoint, --region and --addressing-style, each with the prefix before its name.
func (f *StoreFlags) AddTo(cmd *cobra.Command, prefix string) {
	f.cmd = cmd
	f.prefix = prefix
	f.urlFlag = cmp.Or(f.urlFlag, "store")
	flags := cmd.Flags()
	flags.StringVar(&f.url, prefix+f.urlFlag, "",
		"Store of the backups: s3://BUCKET/PREFIX or https://ACCOUNT.blob.core.windows.net/CONTAINER/PREFIX")
	flags.StringVar(&f.endpoint, prefix+"endpoint", "", "URL of the S3 server, if it is not Amazon S3")
	flags.StringVar(&f.region, prefix+"region", "", "Region of the S3 bucket; by default the store is asked")
	flags.StringVar(&f.style, prefix+"addressing-style", "",
		"How the S3 bucket is addressed: Auto, Path or VirtualHost")
	offerCompletions(cmd, prefix+"addressing-style", "Auto", "Path", "VirtualHost")
}

// offerCompletions completes a flag with fixed words.
func offerCompletions(cmd *cobra.Command, flag string, words ...string) {
	// An error means that the flag does not exist, or has its words already.
	_ = cmd.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp))
}

// Given reports whether any of the flags is on the command line.
func (f *StoreFlags) Given() bool { return f.isGiven(f.urlFlag) || f.isS3FlagGiven() }

func (f *StoreFlags) isGiven(name string) bool { return f.cmd.Flags().Changed(f.prefix + name) }

func (f *StoreFlags) isS3FlagGiven() bool {
	return f.isGiven("endpoint") || f.isGiven("region") || f.isGiven("addressing-style")
}

// Apply returns a copy of a store with the changes that the flags ask for. A new URL of the same kind, S3 or Azure,
// keeps the store's other settings. If current is nil, the flag with the URL is required.
func (f *StoreFlags) Apply(current *v1alpha1.StoreSpec) (*v1alpha1.StoreSpec, error) {
	updated := current.DeepCopy()
	if f.isGiven(f.urlFlag) {
		named, err := ParseURL(f.url)
		switch {
		case err != nil:
			return nil, err
		case updated != nil && updated.S3 != nil && named.S3 != nil:
			updated.S3.Bucket = named.S3.Bucket
			updated.S3.Prefix = named.S3.Prefix
		case updated != nil && updated.Azure != nil && named.Azure != nil:
			updated.Azure.ContainerURL = named.Azure.ContainerURL
			updated.Azure.Prefix = named.Azure.Prefix
		default:
			updated = named
		}
	}

	switch {
	case updated == nil:
		return nil, usageError(
			"add --"+f.prefix+f.urlFlag+" s3://BUCKET/PREFIX", "--%s is required", f.prefix+f.urlFlag,
		)
	case updated.S3 != nil:
		return updated, f.applyS3(updated.S3)
	case f.isS3FlagGiven():
		return nil, usageError("leave them out",
			"--%[1]sendpoint, --%[1]sregion and --%[1]saddressing-style are for S3, and the store is in Azure",
			f.prefix)
	}

	return updated, nil
}

// applyS3 writes the S3 flags that are on the command line into the spec, and validates the result.
func (f *StoreFlags) applyS3(s3 *v1alpha1.S3StoreSpec) error {
	if f.isGiven("endpoint") {
		s3.Endpoint = f.endpoint
	}

	if f.isGiven("region") {
		s3.Region = f.region
	}

	if f.isGiven("addressing-style") {
		s3.AddressingStyle = f.style
	}

	return checkS3(s3)
}

// checkS3 returns a usage error for an invalid endpoint, region or addressing style.
func checkS3(s3 *v1alpha1.S3StoreSpec) error {
	switch {
	case s3.Endpoint != "" && !endpointForm.MatchString(s3.Endpoint):
		return usageError("write it as https://s3.example.com:9000",
			"the endpoint must be a URL with https or http, and without a path or keys")
	case !regionForm.MatchString(s3.Region):
		return usageError("write it as us-east-1", "%q is not a region", s3.Region)
	}

	switch s3.AddressingStyle {
	case "", "Auto", "Path", "VirtualHost":
		return nil
	}

	return usageError("use Auto, Path or VirtualHost", "unknown addressing style %q", s3.AddressingStyle)
}
