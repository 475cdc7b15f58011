package factory

import "k8s.io/cli-runtime/pkg/genericclioptions"

// Other returns a Factory for another context of the same kubeconfig. It does not copy flags such as --server and
// --user, because they are meant for the current cluster.
func (k *Kube) Other(context, namespace string) Factory {
	flags := genericclioptions.NewConfigFlags(true)
	flags.KubeConfig = k.flags.KubeConfig
	flags.CacheDir = k.flags.CacheDir
	flags.Timeout = k.flags.Timeout
	flags.Context = &context
	flags.Namespace = &namespace

	return &Kube{flags: flags, name: k.name, changeSent: k.changeSent}
}
