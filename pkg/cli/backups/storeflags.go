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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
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

// ParseURL reads the URL of a store. Its errors quote no part of a URL that may hold a key.
func ParseURL(text string) (*v1alpha1.StoreSpec, error) {
	if strings.ContainsAny(text, "?@#") {
		return nil, usageError(
			"remove the key or token from the URL: keys are read from a Secret or from environment variables",
			"the URL of a store must not contain ?, @ or #",
		)
	}

	u, err := url.Parse(text)
	if err != nil || u.Host == "" {
		return nil, usageError(urlForms, "the store is not a URL with a bucket or container")
	}

	path := strings.Trim(u.Path, "/")
	switch {
	case u.Scheme == "s3" && !bucketForm.MatchString(u.Host):
		return nil, usageError(urlForms, "%q is not the name of a bucket", u.Host)
	case u.Scheme == "s3":
		return &v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{Bucket: u.Host, Prefix: path}}, checkPrefix(path)
	case u.Scheme != "https" && u.Scheme != "http":
		return nil, usageError(urlForms, "unknown kind of store %q", u.Scheme)
	}

	account := u.Scheme + "://" + u.Host
	if name, rest, _ := strings.Cut(path, "/"); name == emulatorAccount || net.ParseIP(u.Hostname()) != nil {
		account = account + "/" + url.PathEscape(name)
		path = rest
	} else if !strings.Contains(u.Hostname(), ".blob.") {
		return nil, usageError(urlForms, "%s is not a host of Azure Blob Storage", u.Host)
	}

	container, prefix, _ := strings.Cut(path, "/")
	if !containerForm.MatchString(container) {
		return nil, usageError(urlForms, "the URL %s names no container", text)
	}

	return &v1alpha1.StoreSpec{
		Azure: &v1alpha1.AzureStoreSpec{ContainerURL: account + "/" + container, Prefix: prefix},
	}, checkPrefix(prefix)
}

func checkPrefix(prefix string) error {
	if !prefixForm.MatchString(prefix) {
		return usageError("use at most 64 letters, digits and / _ . -", "%q is not a valid prefix", prefix)
	}

	_, err := store.CleanPrefix(prefix)

	return Explain(err)
}

// URL returns the URL of a store, as [ParseURL] reads it.
func URL(s *v1alpha1.StoreSpec) string {
	var base, prefix string
	switch {
	case s == nil:
		return ""
	case s.S3 != nil:
		base = "s3://" + s.S3.Bucket
		prefix = s.S3.Prefix
	case s.Azure != nil:
		base = s.Azure.ContainerURL
		prefix = s.Azure.Prefix
	}

	return strings.TrimRight(strings.TrimRight(base, "/")+"/"+strings.Trim(prefix, "/"), "/")
}

// Describe names a store for people: its URL and, for S3, a server other than Amazon's.
func Describe(s *v1alpha1.StoreSpec) string {
	if s != nil && s.S3 != nil && s.S3.Endpoint != "" {
		return URL(s) + " on " + s.Location().Host()
	}

	return URL(s)
}

// Arguments returns the flags that name a store to a verb that opens it from the user's machine.
func Arguments(s *v1alpha1.StoreSpec) []string {
	args := []string{"--store", URL(s)}
	if s == nil || s.S3 == nil {
		return args
	}

	for _, f := range [][]string{
		{"--endpoint", s.S3.Endpoint},
		{"--region", s.S3.Region},
		{"--addressing-style", s.S3.AddressingStyle},
	} {
		if f[1] != "" {
			args = append(args, f...)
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
	fl := cmd.Flags()
	fl.StringVar(&f.url, prefix+f.urlFlag, "",
		"Store of the backups: s3://BUCKET/PREFIX or https://ACCOUNT.blob.core.windows.net/CONTAINER/PREFIX")
	fl.StringVar(&f.endpoint, prefix+"endpoint", "", "URL of the S3 server, if it is not Amazon S3")
	fl.StringVar(&f.region, prefix+"region", "", "Region of the S3 bucket; by default the store is asked")
	fl.StringVar(&f.style, prefix+"addressing-style", "", "How the S3 bucket is addressed: Auto, Path or VirtualHost")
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

// Apply returns a copy of a store with the changes that the flags name. Without a store to begin with,
// the URL is required.
func (f *StoreFlags) Apply(to *v1alpha1.StoreSpec) (*v1alpha1.StoreSpec, error) {
	s := to.DeepCopy()
	if f.isGiven(f.urlFlag) {
		named, err := ParseURL(f.url)
		switch {
		case err != nil:
			return nil, err
		case s != nil && s.S3 != nil && named.S3 != nil:
			s.S3.Bucket = named.S3.Bucket
			s.S3.Prefix = named.S3.Prefix
		case s != nil && s.Azure != nil && named.Azure != nil:
			s.Azure.ContainerURL = named.Azure.ContainerURL
			s.Azure.Prefix = named.Azure.Prefix
		default:
			s = named
		}
	}

	switch {
	case s == nil:
		return nil, usageError("add --"+f.prefix+f.urlFlag+" s3://BUCKET/PREFIX", "--%s is required", f.prefix+f.urlFlag)
	case s.S3 != nil:
		return s, f.applyS3(s.S3)
	case f.isS3FlagGiven():
		return nil, usageError("leave them out",
			"--%[1]sendpoint, --%[1]sregion and --%[1]saddressing-style are for S3, and the store is in Azure",
			f.prefix)
	}

	return s, nil
}

func (f *StoreFlags) applyS3(s *v1alpha1.S3StoreSpec) error {
	if f.isGiven("endpoint") {
		s.Endpoint = f.endpoint
	}

	if f.isGiven("region") {
		s.Region = f.region
	}

	if f.isGiven("addressing-style") {
		s.AddressingStyle = f.style
	}

	return checkS3(s)
}

func checkS3(s *v1alpha1.S3StoreSpec) error {
	switch {
	case s.Endpoint != "" && !endpointForm.MatchString(s.Endpoint):
		return usageError("write it as https://s3.example.com:9000",
			"the endpoint must be a URL with https or http, and without a path or keys")
	case !regionForm.MatchString(s.Region):
		return usageError("write it as us-east-1", "%q is not a region", s.Region)
	}

	switch s.AddressingStyle {
	case "", "Auto", "Path", "VirtualHost":
		return nil
	}

	return usageError("use Auto, Path or VirtualHost", "unknown addressing style %q", s.AddressingStyle)
}
