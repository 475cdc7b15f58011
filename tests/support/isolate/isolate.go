// Package isolate keeps the user's clusters, proxies and cloud accounts away from what tests and the demo start.
// Only commands that download packages keep the user's environment, because they may need the proxy.
package isolate

import (
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
)

// Foreign reports whether an environment variable leads a program to a cluster, a proxy, a registry login
// or a cloud account.
func Foreign(name string) bool {
	name = strings.ToUpper(name)
	exact := []string{
		"KUBECONFIG", "USE_EXISTING_CLUSTER", "HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY", "NO_PROXY", "DOCKER_CONFIG",
		"DOCKER_AUTH_CONFIG", "REGISTRY_AUTH_FILE",
	}
	prefixes := []string{
		"KUBERNETES_", "HELM_KUBE", "CONTAINERD_", "ETCD_", "AWS_", "AZURE_", "GOOGLE_", "GCE_", "CLOUDSDK_",
	}

	return slices.Contains(exact, name) ||
		slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(name, p) })
}

// Environ returns the environment of this process without the foreign variables, followed by more.
func Environ(more ...string) []string {
	return append(slices.DeleteFunc(os.Environ(), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		return Foreign(name)
	}), more...)
}

// NoProxy is the Proxy of a client that connects directly. With nil in its place, client-go reads the environment.
func NoProxy(*http.Request) (*url.URL, error) { return nil, nil }

// Client is an HTTP client that connects directly.
var Client = &http.Client{Transport: &http.Transport{}}
