//go:build linux

package main

import (
	"crypto/rand"
	"fmt"
	"os"
	"strings"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// user is a client of the API server. Each has a token, as a pod has: the API server would verify a certificate anew
// for every request.
type user string

const (
	userAdmin      user = "admin"
	userController user = "system:serviceaccount:" + manifests.DefaultNamespace + ":" + controllerName
	userManagers   user = "instance-managers"
	// userKubernetes writes the status of pods, and EndpointSlices.
	userKubernetes user = "kubernetes"
)

// title names the user in the report.
func (u user) title() string {
	if u == userController {
		return "controller"
	}

	return string(u)
}

// writeTokens makes a token for each user, and writes them to the file for the API server's --token-auth-file.
func writeTokens(file string) (map[user]string, error) {
	tokens := map[user]string{}

	var lines strings.Builder
	for _, u := range []user{userAdmin, userController, userManagers, userKubernetes} {
		memberOf := "system:masters"
		if u == userController {
			memberOf = "system:serviceaccounts"
		}

		tokens[u] = rand.Text()
		fmt.Fprintf(&lines, "%s,%s,,%s\n", tokens[u], u, memberOf)
	}

	return tokens, os.WriteFile(file, []byte(lines.String()), 0o600)
}

func (c *controlPlane) configOf(u user) *rest.Config {
	config := rest.AnonymousClientConfig(c.config)
	config.BearerToken = c.tokens[u]

	return config
}

func (c *controlPlane) writeKubeconfig(u user, file string) error {
	const name = "fleet"

	kubeconfig := clientcmdapi.NewConfig()
	kubeconfig.Clusters[name] = &clientcmdapi.Cluster{Server: c.config.Host, CertificateAuthorityData: c.config.CAData}
	kubeconfig.AuthInfos[name] = &clientcmdapi.AuthInfo{Token: c.tokens[u]}
	kubeconfig.Contexts[name] = &clientcmdapi.Context{Cluster: name, AuthInfo: name}
	kubeconfig.CurrentContext = name

	return clientcmd.WriteToFile(*kubeconfig, file)
}
