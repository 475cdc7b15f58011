//go:build linux

// Command csi-driver is the CSI driver of the test cluster; see the package csi.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/cluster/csi"
)

func main() {
	var c csi.Config
	flag.StringVar(&c.Volumes, "volumes", "", "directory of the volumes")
	flag.StringVar(&c.Socket, "socket", "", "CSI socket to serve")
	flag.StringVar(&c.Node, "node", "", "node's name; empty for the controller service")
	flag.StringVar(&c.RegistrationDir, "registration-dir", "/var/lib/kubelet/plugins_registry",
		"the kubelet's plugin registry")
	kubeconfig := flag.String("provision-with", "", "kubeconfig with which to do the work of the sidecars")
	flag.Parse()
	c.Version = "test"
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()

	if err := run(ctx, c, *kubeconfig); err != nil {
		fmt.Fprintln(os.Stderr, "csi-driver:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, c csi.Config, kubeconfig string) error {
	if kubeconfig == "" {
		return csi.Run(ctx, c)
	}

	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return err
	}

	config.QPS = 50
	config.Burst = 100

	if c.API, err = kubernetes.NewForConfig(config); err != nil {
		return err
	}

	return csi.Run(ctx, c)
}
