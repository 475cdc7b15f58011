package cloud

import (
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// fakeCloud is every identity provider, and a store that accepts what they give out.
func fakeCloud(w http.ResponseWriter, r *http.Request) {
	const keys = `{"Code":"Success","AccessKeyId":"granted","SecretAccessKey":"s","Token":"t","Expiration":"2200-01-01T00:00:00Z"}`
	switch path, auth := r.URL.Path, r.Header.Get("Authorization"); {
	case path == "/sql/a" && strings.Contains(auth, "Credential=granted/"):
	case path == "/sql/a" && auth == "Bearer granted":
		w.WriteHeader(http.StatusCreated)
	case path == "/latest/api/token", strings.HasSuffix(path, "/security-credentials/"):
		fmt.Fprint(w, "node")
	case strings.HasSuffix(path, "/security-credentials/node"), path == "/agent" && auth == secret:
		fmt.Fprint(w, keys)
	case r.FormValue("WebIdentityToken") == secret && r.FormValue("RoleArn") == "backups":
		fmt.Fprint(
			w,
			`<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult>`+
				`<Credentials><AccessKeyId>granted</AccessKeyId><SecretAccessKey>s</SecretAccessKey><Expiration>2200-01-01T00:00:00Z</Expiration>`+
				`</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`,
		)
	case strings.HasSuffix(path, "/openid-configuration"):
		fmt.Fprintf(
			w,
			`{"token_endpoint":"%[1]s/token","authorization_endpoint":"%[1]s/authorize","issuer":"%[1]s/v2.0"}`,
			"https://"+r.Host+"/tenant",
		)
	case r.FormValue("client_assertion") == secret, path == "/managed" && r.FormValue("client_id") == "client":
		fmt.Fprint(w, `{"access_token":"granted","expires_in":3600,"token_type":"Bearer"}`)
	default:
		refuse(w, http.StatusForbidden, "AccessDenied", "<Message>"+secret+"</Message>")
	}
}

func TestCloudIdentities(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(fakeCloud))
	defer server.Close()

	url, token := server.URL, filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(token, []byte(secret), 0o600); err != nil {
		t.Fatal(err)
	}

	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	irsa := []string{"AWS_WEB_IDENTITY_TOKEN_FILE=" + token, "AWS_ENDPOINT_URL_STS=" + url}
	profile := "AWS_EC2_METADATA_SERVICE_ENDPOINT=" + url
	managed := []string{"IDENTITY_ENDPOINT=" + url + "/managed", "IDENTITY_HEADER=h"}
	silent := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		panic(http.ErrAbortHandler)
	}))
	defer silent.Close()

	blocked := "network policies and any proxy let the pod reach " + silent.Listener.Addr().String()
	for _, c := range []struct {
		name    string
		in      func(string) backup.Credentials
		env     []string
		refusal string
	}{
		{name: "IRSA", in: inS3, env: append(irsa, "AWS_ROLE_ARN=backups"), refusal: ""},
		{
			name:    "IRSAWithAnotherRole",
			in:      inS3,
			env:     append(irsa, "AWS_ROLE_ARN=other"),
			refusal: "from AWS STS for the role other",
		},
		{
			name: "PodIdentity",
			in:   inS3,
			env: []string{
				"AWS_CONTAINER_CREDENTIALS_FULL_URI=" + url + "/agent",
				"AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE=" + token,
			},
			refusal: "",
		},
		{name: "InstanceProfile", in: inS3, env: []string{profile}, refusal: ""},
		{
			name:    "MetadataOff",
			in:      inS3,
			env:     []string{profile, EnvNoMetadata + "=true"},
			refusal: "name a Secret in store.s3.credentialsSecretRef",
		},
		{
			name: "Workload",
			in:   inAzure,
			env: []string{
				"AZURE_FEDERATED_TOKEN_FILE=" + token,
				"AZURE_CLIENT_ID=client",
				"AZURE_TENANT_ID=tenant",
				"AZURE_AUTHORITY_HOST=" + url,
			},
			refusal: "",
		},
		{name: "Managed", in: inAzure, env: append(managed, "AZURE_CLIENT_ID=client"), refusal: ""},
		{
			name:    "ManagedWithAnotherClient",
			in:      inAzure,
			env:     append(managed, "AZURE_CLIENT_ID=other"),
			refusal: "from the managed identity",
		},
		{
			name:    "PodIdentityRefuses",
			in:      inS3,
			env:     []string{"AWS_CONTAINER_CREDENTIALS_FULL_URI=" + url + "/agent"},
			refusal: "agent; give the pod's ServiceAccount",
		},
		{
			name:    "UnreachablePodIdentity",
			in:      inS3,
			env:     []string{"AWS_CONTAINER_CREDENTIALS_FULL_URI=" + silent.URL},
			refusal: blocked,
		},
		{name: "UnreachableSTS", in: inS3, env: append(irsa, "AWS_ENDPOINT_URL_STS="+silent.URL), refusal: blocked},
		{
			name:    "NoInstanceProfile",
			in:      inS3,
			env:     []string{"AWS_EC2_METADATA_SERVICE_ENDPOINT=" + silent.URL},
			refusal: blocked,
		},
		{
			name:    "NoManagedIdentity",
			in:      inAzure,
			env:     append(managed, "AZURE_CLIENT_ID=third", "IDENTITY_ENDPOINT="+silent.URL),
			refusal: blocked,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, v := range os.Environ() {
				if name, _, _ := strings.Cut(v, "="); strings.HasPrefix(v, "AWS_") || strings.HasPrefix(v, "AZURE_") {
					t.Setenv(name, "")
				}
			}

			for _, v := range c.env {
				name, value, _ := strings.Cut(v, "=")
				t.Setenv(name, value)
			}

			l := c.in(url).For

			s, err := Open(l, backup.Credentials{CA: ca, For: l})
			if err == nil {
				err = s.Put(t.Context(), "a", nil)
			}

			if strings.HasPrefix(c.name, "Unreachable") {
				wantFailure(t, err, store.ReasonUnreachable, c.refusal)
			} else if c.refusal != "" {
				wantFailure(t, err, store.ReasonKey, c.refusal)
			} else if err != nil {
				t.Error(err)
			}
		})
	}
}

// No client is created here, so a failure of this test sends nothing.
func TestTestsCannotUseTheMetadataService(t *testing.T) {
	wantFailure(t, (&identity{getenv: noEnv}).checkMetadataAllowed("", "store.s3"), store.ReasonKey,
		"the pod has no cloud identity")
}
