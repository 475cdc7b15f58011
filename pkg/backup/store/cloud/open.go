package cloud

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// limits are the sizes and times of a store.
type limits struct {
	callTimeout     time.Duration // for a small request with its retries
	stallTimeout    time.Duration // without a byte in either direction
	assemblyTimeout time.Duration // for the store to join the parts of an upload
	firstRetryDelay time.Duration // before the first repetition of a part; it doubles
	partSize        int64
}

var defaultLimits = limits{
	callTimeout:     time.Minute,
	stallTimeout:    30 * time.Second,
	assemblyTimeout: 10 * time.Minute,
	firstRetryDelay: time.Second,
	partSize:        store.PartBytes,
}

// Open returns the store at a location. It sends no request. The credentials must be for that location; without keys
// they select the cloud identity of the pod. HTTPS_PROXY, HTTP_PROXY and NO_PROXY apply.
//
// The store is also an [io.Closer]. Closing is optional: it closes idle connections at once instead of
// after 30 seconds.
func Open(location backup.Location, credentials backup.Credentials) (store.Store, error) {
	s, err := openRemote(location, credentials, defaultLimits, os.Getenv)
	if err != nil {
		return nil, err
	}

	return s, nil
}

// Dialer makes a connection to a store.
type Dialer func(ctx context.Context) (net.Conn, error)

// OpenThrough is [Open] for a store that only a tunnel leads to. All connections come from dial, and no proxy applies.
// Signatures and the check of the certificate still use the location's host.
func OpenThrough(dial Dialer, location backup.Location, credentials backup.Credentials) (store.Store, error) {
	s, err := openRemote(location, credentials, defaultLimits, os.Getenv)
	if err != nil {
		return nil, err
	}

	s.connections.Proxy = nil
	s.connections.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, connectTimeout)
		defer cancel()

		return dial(ctx)
	}

	return s, nil
}

// openRemote checks a location and its credentials, and builds the store with a client for S3 or Azure. It sends no
// request.
func openRemote(
	location backup.Location,
	credentials backup.Credentials,
	limits limits,
	getenv func(string) string,
) (*remote, error) {
	if (location.S3 == nil) == (location.Azure == nil) {
		return nil, newInvalidError("the store must have exactly one of s3 and azure", "set store.s3 or store.azure")
	}

	if !isSameService(location, credentials.For) {
		return nil, newInvalidError("the credentials for "+location.Host()+" have not arrived yet",
			"wait a minute for the kubelet to deliver them")
	}

	transport, err := newTransport(credentials.CA, getenv)
	if err != nil {
		return nil, err
	}

	isInPod := getenv("KUBERNETES_SERVICE_HOST") != ""
	s := &remote{
		storeInfo:   storeInfo{location: location, credentials: credentials, isInPod: isInPod},
		limits:      limits,
		connections: transport,
	}

	podIdentity := &identity{getenv: getenv, transport: transport}
	var prefix string
	if location.S3 != nil {
		prefix = location.S3.Prefix
		s.backend, err = newS3(*location.S3, credentials, stallDetector{transport}, podIdentity)
	} else {
		prefix = location.Azure.Prefix
		s.backend, err = newAzure(*location.Azure, credentials, stallDetector{transport}, podIdentity)
	}

	if err != nil {
		return nil, err
	}

	s.prefix, err = store.CleanPrefix(prefix)

	return s, err
}

// isSameService reports whether requests for both locations go to the same address.
func isSameService(a, b backup.Location) bool {
	if a.S3 != nil {
		return b.S3 != nil && a.S3.Endpoint == b.S3.Endpoint
	}

	return b.Azure != nil && a.Azure.ContainerURL == b.Azure.ContainerURL
}

// parseAddress parses the URL of a store. Its errors do not quote the address, because a wrong one can hold a token or
// a password.
func parseAddress(address, field, example string) (*url.URL, error) {
	u, err := url.Parse(strings.TrimRight(address, "/"))
	remedy := fmt.Sprintf("write %s like %s", field, example)
	isHTTP := err == nil && (u.Scheme == "http" || u.Scheme == "https")

	switch {
	case !isHTTP || u.Hostname() == "":
		return nil, newInvalidError(field+" is not a URL that begins with https:// or http://", remedy)
	case u.User != nil || u.RawQuery != "" || u.Fragment != "":
		return nil, newInvalidError(field+" has a user or a query, and credentials belong in a Secret", remedy)
	}

	return u, nil
}

func newInvalidError(message, remedy string) error {
	return &store.Error{Reason: store.ReasonInvalid, Message: message, Remedy: remedy}
}

// storeInfo describes a store and its credentials, for messages.
type storeInfo struct {
	location    backup.Location
	credentials backup.Credentials
	isInPod     bool
}

// describeMachine names the machine whose clock dates the requests.
func (s storeInfo) describeMachine() string {
	if s.isInPod {
		return "the node"
	}

	return "this machine"
}

func (s storeInfo) hostName() string { return s.location.Host() }

func (s storeInfo) hasKeys() bool {
	return s.credentials.AccessKeyID != "" || s.credentials.SASToken != ""
}

func (s storeInfo) credentialsOrigin() string { return cmp.Or(s.credentials.Origin, "the credentials") }

// describeCaller names the identity with which requests reach the store.
func (s storeInfo) describeCaller() string {
	switch {
	case !s.hasKeys():
		return "the cloud identity of the pod"
	case s.location.Azure != nil:
		return "the SAS token in " + s.credentialsOrigin()
	}

	return "the key in " + s.credentialsOrigin()
}

func (s storeInfo) describeBucket() string {
	if s.location.S3 != nil {
		return "bucket " + s.location.S3.Bucket
	}

	address := strings.TrimRight(s.location.Azure.ContainerURL, "/")

	return "container " + address[strings.LastIndex(address, "/")+1:]
}

// textForKind chooses between two texts by the kind of the store, S3 or Azure.
func (s storeInfo) textForKind(s3Text, azureText string) string {
	if s.location.S3 != nil {
		return s3Text
	}

	return azureText
}

// addressField returns the field of the spec that holds the store's address, for messages.
func (s storeInfo) addressField() string {
	return s.textForKind("store.s3.endpoint", "store.azure.containerURL")
}
