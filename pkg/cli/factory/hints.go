package factory

import (
	"net/url"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
)

// Program implements Factory.
func (k *Kube) Program() cmdline.Program {
	f := k.flags
	var cluster []string
	for _, x := range []struct {
		flag  string
		value *string
	}{
		{flag: "--context", value: f.Context},
		{flag: "--kubeconfig", value: f.KubeConfig},
		{flag: "--cluster", value: f.ClusterName},
		{flag: "--user", value: f.AuthInfoName},
		{flag: "--server", value: f.APIServer},
		{flag: "--proxy-url", value: f.ProxyURL},
		{flag: "--tls-server-name", value: f.TLSServerName},
		{flag: "--certificate-authority", value: f.CAFile},
		{flag: "--client-certificate", value: f.CertFile},
		{flag: "--client-key", value: f.KeyFile},
		{flag: "--as", value: f.Impersonate},
		{flag: "--as-uid", value: f.ImpersonateUID},
	} {
		if x.value != nil && *x.value != "" {
			cluster = append(cluster, x.flag, withoutPassword(*x.value))
		}
	}

	for _, x := range []struct {
		flag   string
		values *[]string
	}{{flag: "--as-group", values: f.ImpersonateGroup}, {flag: "--as-user-extra", values: f.ImpersonateUserExtra}} {
		if x.values != nil {
			for _, v := range *x.values {
				cluster = append(cluster, x.flag, v)
			}
		}
	}

	if f.Insecure != nil && *f.Insecure {
		cluster = append(cluster, "--insecure-skip-tls-verify")
	}

	p := cmdline.Program{Name: k.name, Cluster: cmdline.QuoteAll(cluster)}
	if f.Namespace != nil {
		p.Namespace = *f.Namespace
	}

	if p.Namespace == "" {
		p.Default, _, _ = k.Namespace() // without a kubeconfig there is none
	}

	return p
}

// withoutPassword removes the user and the password from a URL. It returns any other value unchanged.
func withoutPassword(value string) string {
	u, err := url.Parse(value)
	if err != nil || u.User == nil {
		return value
	}

	u.User = nil

	return u.String()
}
