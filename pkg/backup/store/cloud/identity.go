package cloud

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// EnvNoMetadata, set to "true", forbids asking the node's metadata service for an identity. The name is that of the AWS
// clients; here it covers Azure too.
const EnvNoMetadata = "AWS_EC2_METADATA_DISABLED"

// The variables by which the EKS Pod Identity agent announces itself.
const (
	envContainerFullURI     = "AWS_CONTAINER_CREDENTIALS_FULL_URI"
	envContainerRelativeURI = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"
)

const identityTimeout = 10 * time.Second

// identity obtains the cloud identity that the environment of the pod describes.
type identity struct {
	getenv    func(string) string
	transport http.RoundTripper
	// unreachableHost is the host of the last request if that got no response, and otherwise nil. The
	// clients' errors do not tell.
	unreachableHost atomic.Pointer[string]
}

// identityError is a failure to obtain credentials. Its cause is not shown, because it can quote a token.
type identityError struct {
	provider
	cause error
	// unreachableHost is the host that did not respond. It is nil after a refusal.
	unreachableHost *string
}

// provider is where credentials come from.
type provider struct {
	id     *identity
	source string
	// isNodeIdentity is true for the node's identity, which is tried when the pod has none, also outside any cloud.
	isNodeIdentity bool
}

// wrapError marks an error as a failure to obtain credentials, and adds the host that did not respond, if there is one.
func (p provider) wrapError(err error) error {
	return &identityError{provider: p, cause: err, unreachableHost: p.id.unreachableHost.Load()}
}

func (e *identityError) Error() string { return "no credentials from " + e.source }

// NonRetriable tells the Azure client that the credential has done its own retries.
func (e *identityError) NonRetriable() {}

// isNodeLocalAddress reports whether an address is one that clouds serve on the node itself, which no proxy reaches.
func isNodeLocalAddress(host string) bool {
	ip, err := netip.ParseAddr(host)
	return err == nil && (ip.IsLinkLocalUnicast() || netip.MustParsePrefix("fd00:ec2::/32").Contains(ip))
}

func isLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.IsLoopback()
}

// RoundTrip sends a request for credentials, and records its host in id.unreachableHost if no response comes. In a test
// it refuses all but loopback addresses, so that the test cannot use the identity of the machine that runs it.
func (id *identity) RoundTrip(r *http.Request) (*http.Response, error) {
	if testing.Testing() && !isLoopback(r.URL.Hostname()) {
		return nil, errors.New("a test can ask only loopback addresses for an identity")
	}

	resp, err := id.transport.RoundTrip(r)
	var unreachableHost *string
	if _, untrusted := errors.AsType[*tls.CertificateVerificationError](err); err != nil && !untrusted {
		unreachableHost = new(r.URL.Host)
	}

	id.unreachableHost.Store(unreachableHost)

	return resp, err
}

func (id *identity) newHTTPClient() *http.Client {
	return &http.Client{Transport: id, Timeout: identityTimeout}
}

// checkMetadataAllowed returns an error if the node's metadata service must not be asked for credentials. The
// environment can forbid that, and a test may ask only a mock at a given endpoint. storeField names the store's field
// in the remedy.
func (id *identity) checkMetadataAllowed(endpoint, storeField string) error {
	isTurnedOff := strings.EqualFold(id.getenv(EnvNoMetadata), "true")
	isTestWithoutMock := endpoint == "" && testing.Testing()

	if !isTurnedOff && !isTestWithoutMock {
		return nil
	}

	return &store.Error{
		Reason:  store.ReasonKey,
		Message: "the store has no Secret with credentials, and the pod has no cloud identity",
		Remedy:  "name a Secret in " + storeField + ".credentialsSecretRef",
	}
}

// awsCredentials returns the credentials of the first source that the environment names: a web identity token, the EKS
// Pod Identity agent, or else the node's instance profile.
func (id *identity) awsCredentials(region string) (*credentials.Credentials, error) {
	profile := &awsIdentity{
		IAM:      credentials.IAM{Client: id.newHTTPClient(), Region: region},
		provider: provider{id: id},
	}
	switch {
	case id.getenv("AWS_WEB_IDENTITY_TOKEN_FILE") != "":
		profile.source = "AWS STS for the role " + id.getenv("AWS_ROLE_ARN")
		profile.Endpoint = id.getenv("AWS_ENDPOINT_URL_STS")
	case cmp.Or(id.getenv(envContainerFullURI), id.getenv(envContainerRelativeURI)) != "":
		profile.source = "the EKS Pod Identity agent"
	default:
		profile.isNodeIdentity = true

		profile.source = "the instance profile of the node"
		profile.Endpoint = id.getenv("AWS_EC2_METADATA_SERVICE_ENDPOINT")
		if err := id.checkMetadataAllowed(profile.Endpoint, "store.s3"); err != nil {
			return nil, err
		}
	}

	return credentials.New(profile), nil
}

// awsIdentity wraps the AWS credential provider, so that its failures are of type identityError.
type awsIdentity struct {
	credentials.IAM
	provider
}

// RetrieveWithCredContext obtains AWS credentials, and marks a failure as one of the pod's identity.
func (p *awsIdentity) RetrieveWithCredContext(cc *credentials.CredContext) (credentials.Value, error) {
	v, err := p.IAM.RetrieveWithCredContext(cc)
	if err != nil {
		return v, p.wrapError(err)
	}

	return v, nil
}

// azureCredential returns the pod's workload identity if the environment has one, or else the node's managed identity.
func (id *identity) azureCredential() (azcore.TokenCredential, error) {
	options := azcore.ClientOptions{Transport: id.newHTTPClient()}
	clientID := id.getenv("AZURE_CLIENT_ID")

	credential := azureIdentity{provider: provider{id: id}}
	var err error
	if id.getenv("AZURE_FEDERATED_TOKEN_FILE") != "" {
		credential.source = "Microsoft Entra for the workload identity " + clientID
		// Azure's workload identity webhook puts the address of the login service into the pod's environment. So the
		// client need not ask Microsoft's public cloud to confirm that address.
		credential.wrapped, err = azidentity.NewWorkloadIdentityCredential(
			&azidentity.WorkloadIdentityCredentialOptions{ClientOptions: options, DisableInstanceDiscovery: true})
	} else {
		if err := id.checkMetadataAllowed(id.getenv("IDENTITY_ENDPOINT"), "store.azure"); err != nil {
			return nil, err
		}

		managedOptions := &azidentity.ManagedIdentityCredentialOptions{ClientOptions: options}
		managedOptions.Retry.MaxRetries = 2 // the default outlasts the deadline of a call
		if clientID != "" {
			managedOptions.ID = azidentity.ClientID(clientID)
		}

		credential.source = "the managed identity of the node"
		credential.isNodeIdentity = true
		credential.wrapped, err = azidentity.NewManagedIdentityCredential(managedOptions)
	}

	if err != nil {
		return nil, newInvalidError(fmt.Sprintf("the cloud identity of the pod is incomplete: %v", err),
			"check the annotations of the pod's ServiceAccount, or name a Secret in store.azure.credentialsSecretRef")
	}

	return credential, nil
}

// azureIdentity wraps an Azure credential, so that its failures are of type identityError.
type azureIdentity struct {
	wrapped azcore.TokenCredential
	provider
}

// GetToken obtains an Azure token, and marks a failure as one of the pod's identity.
func (c azureIdentity) GetToken(ctx context.Context, o policy.TokenRequestOptions) (azcore.AccessToken, error) {
	token, err := c.wrapped.GetToken(ctx, o)
	if err != nil {
		return token, c.wrapError(err)
	}

	return token, nil
}
