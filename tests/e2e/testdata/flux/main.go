// Flux syncs a file of manifests with the library of Flux, like a Kustomization that has prune and wait turned on.
// It reads the cluster's address from KUBECONFIG.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/fluxcd/cli-utils/pkg/kstatus/polling"
	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/normalize"
	"github.com/fluxcd/pkg/ssa/utils"
	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// The Kustomization that the labels of the objects name.
const (
	ownerName      = "servers"
	ownerNamespace = "flux-system"
)

func main() {
	file := flag.String("file", "", "the manifests of this commit")
	previous := flag.String("previous", os.DevNull, "the manifests of the last sync; what only they have is pruned")
	timeout := flag.Duration("timeout", 5*time.Minute, "how long to wait for the objects")
	flag.Parse()
	log.SetLogger(logr.Discard())

	if err := sync(*file, *previous, *timeout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// sync applies, prunes and waits, in Flux's order.
func sync(file, previousFile string, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	objects, err := readObjects(file)
	previous, previousErr := readObjects(previousFile)
	manager, managerErr := newManager()

	if err := errors.Join(err, previousErr, managerErr); err != nil {
		return err
	}

	manager.SetOwnerLabels(objects, ownerName, ownerNamespace)

	// Flux takes over the fields of every field manager whose name begins with kubectl, and so removes them.
	options := ssa.DefaultApplyOptions()
	options.Cleanup.FieldManagers = []ssa.FieldManager{
		{Name: "kubectl", OperationType: metav1.ManagedFieldsOperationApply},
		{Name: "kubectl", OperationType: metav1.ManagedFieldsOperationUpdate},
	}

	applied, err := manager.ApplyAllStaged(ctx, objects, options)
	if err != nil {
		return fmt.Errorf("apply: %w", err)
	}

	pruned, err := manager.DeleteAll(ctx, without(previous, objects), ssa.DeleteOptions{
		PropagationPolicy: metav1.DeletePropagationBackground,
		Inclusions:        manager.GetOwnerLabels(ownerName, ownerNamespace),
	})
	if err != nil {
		return fmt.Errorf("prune: %w", err)
	}

	fmt.Printf("%s\n%s\n", applied, pruned)

	waitOptions := ssa.WaitOptions{Interval: time.Second, Timeout: timeout, FailFast: true}
	if err := manager.WaitForSetTermination(pruned, waitOptions); err != nil {
		return fmt.Errorf("prune: %w", err)
	}

	return manager.WaitForSet(applied.ToObjMetadataSet(), waitOptions)
}

func newManager() (*ssa.ResourceManager, error) {
	kubeconfig := os.Getenv("KUBECONFIG")
	if kubeconfig == "" {
		return nil, errors.New("set KUBECONFIG")
	}

	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, err
	}

	config.QPS = -1

	kube, err := client.New(config, client.Options{})
	if err != nil {
		return nil, err
	}

	poller := polling.NewStatusPoller(kube, kube.RESTMapper(), polling.Options{})
	owner := ssa.Owner{Field: "kustomize-controller", Group: "kustomize.toolkit.fluxcd.io"}

	return ssa.NewResourceManager(kube, poller, owner), nil
}

func readObjects(path string) ([]*unstructured.Unstructured, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	objects, err := utils.ReadObjects(file)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}

	return objects, normalize.UnstructuredList(objects)
}

// without returns the objects that are not among the others.
func without(objects, others []*unstructured.Unstructured) []*unstructured.Unstructured {
	return slices.DeleteFunc(objects, func(object *unstructured.Unstructured) bool {
		return slices.ContainsFunc(others, func(other *unstructured.Unstructured) bool {
			return utils.FmtUnstructured(other) == utils.FmtUnstructured(object)
		})
	})
}
