package factory

import "github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"

// Pinned returns the name of the context in use, or "", and a Program whose commands name it even if no flag does. It
// is for commands that are copied hours later, when the current context may be another one.
func (k *Kube) Pinned() (context string, p cmdline.Program) {
	p = k.Program()
	if c := k.flags.Context; c != nil && *c != "" {
		return *c, p
	}

	raw, err := k.flags.ToRawKubeConfigLoader().RawConfig()
	if err != nil || raw.CurrentContext == "" {
		return "", p
	}

	p.Cluster = cmdline.QuoteAll([]string{"--context", raw.CurrentContext}) + p.Cluster

	return raw.CurrentContext, p
}
