package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/streaming/pkg/httpstream"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// group returns a healthy group of three replicas, and removes all other servers to free their memory. After a failed
// step it is a new group: the old one can look healthy and still have a request that blocks the next.
func (a *attempt) group() string {
	if a.suspect {
		a.current = ""
		a.suspect = false
	}

	a.removeServers(a.current)

	if a.current == "" {
		a.createGroup("--database", orders)
	}

	a.healthy(a.current)

	return a.current
}

func (a *attempt) createGroup(flags ...string) {
	a.groups++
	a.current = fmt.Sprintf("smoke%d", a.groups)
	a.create(append([]string{"ag", a.current, "--replicas", "3"}, flags...)...)
}

func (a *attempt) create(args ...string) {
	a.mssql(append(append([]string{"create"}, args...), a.ServerFlags()...)...)
}

func (a *attempt) healthy(server string) {
	a.mssql("status", server, "-w", "--until=healthy", "--timeout", "10m")
}

func (a *attempt) primary(group string) string {
	return a.mssql("status", group, "-o", "jsonpath={.primary}")
}

func (a *attempt) get(name string, o client.Object) {
	a.must(a.Client.Get(a.ctx, client.ObjectKey{Namespace: a.Namespace, Name: name}, o))
}

func (a *attempt) resource(group string) *v1alpha1.SQLServerAvailabilityGroup {
	g := &v1alpha1.SQLServerAvailabilityGroup{}
	a.get(group, g)

	return g
}

func (a *attempt) replicas(group string) []string { return a.resource(group).ReplicaNames() }

// servers are the groups and instances of the namespace.
func (a *attempt) servers() ([]client.Object, error) {
	var groups v1alpha1.SQLServerAvailabilityGroupList
	var instances v1alpha1.SQLServerInstanceList
	in := client.InNamespace(a.Namespace)

	err := cmp.Or(a.Client.List(a.ctx, &groups, in), a.Client.List(a.ctx, &instances, in))
	var all []client.Object
	for i := range groups.Items {
		all = append(all, &groups.Items[i])
	}

	for i := range instances.Items {
		all = append(all, &instances.Items[i])
	}

	return all, err
}

// removeServers deletes each server but one, with its volumes. The operator removes those of its restore tests itself.
func (a *attempt) removeServers(except string) {
	all, err := a.servers()
	a.must(err)

	for _, server := range all {
		if server.GetName() == except || metav1.GetControllerOf(server) != nil {
			continue
		}

		fmt.Fprintf(a.log, "\ndeleting %s and its volumes\n", server.GetName())
		in, of := client.InNamespace(a.Namespace), client.MatchingLabels{v1alpha1.LabelInstance: server.GetName()}
		a.must(client.IgnoreNotFound(a.Client.Delete(a.ctx, server)))
		a.eventually(func(ctx context.Context) error {
			var left corev1.PersistentVolumeClaimList
			err := cmp.Or(
				a.Client.DeleteAllOf(ctx, &corev1.PersistentVolumeClaim{}, in, of), a.Client.List(ctx, &left, in, of),
			)
			if err == nil && len(left.Items) > 0 {
				err = fmt.Errorf("PVC %s is still being deleted", left.Items[0].Name)
			}

			return err
		})
	}
}

func (a *attempt) needsShell() {
	if a.NoShell {
		a.end(skipped,
			"the simulated server has no shell, because this machine has no static busybox for Linux; install one, "+
				"or set SQLSERVER_IMAGE")
	}
}

// shell runs a script in a server's container.
func (a *attempt) shell(pod, script string, out io.Writer) error {
	fmt.Fprintf(a.log, "\n%s # %s\n", pod, script)

	clients, err := kubernetes.NewForConfig(a.Config)
	if err != nil {
		return err
	}

	options := &corev1.PodExecOptions{
		Container: v1alpha1.ContainerName,
		Command:   []string{"/bin/sh", "-c", script},
		Stdout:    true,
		Stderr:    true,
	}
	target := clients.CoreV1().RESTClient().Post().Resource("pods").
		Namespace(a.Namespace).
		Name(pod).
		SubResource("exec").
		VersionedParams(options, clientgoscheme.ParameterCodec).
		URL()
	overWebSocket, first := remotecommand.NewWebSocketExecutor(a.Config, http.MethodGet, target.String())

	overSPDY, second := remotecommand.NewSPDYExecutor(a.Config, http.MethodPost, target)
	either, err := remotecommand.NewFallbackExecutor(overWebSocket, overSPDY, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	})
	if err = errors.Join(first, second, err); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(a.ctx, 5*time.Minute)
	defer cancel()

	return either.StreamWithContext(ctx, remotecommand.StreamOptions{Stdout: out, Stderr: a.log})
}
