// Package connection knows how applications connect to a group or an instance: through a Service, with the connection
// Secret of a login.
package connection

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
)

// Route leads to the same pods as a Service, from outside the cluster.
type Route struct {
	Client             client.Client
	Namespace, Service string
	// Port of SQL Server in its pods.
	Port int32
	// portForwardCommand is the command that opens a local port instead.
	portForwardCommand string
	program            cmdline.Program
}

// RouteOf is the way to the server that takes writes, or to those that applications read from.
func RouteOf(c *change.Call, readOnly bool) (Route, error) {
	r := Route{
		Client:             c.Client,
		Namespace:          c.Namespace,
		portForwardCommand: c.Command("port-forward", c.Name),
		program:            c.Factory.Program(),
	}
	switch {
	case c.Instance != nil && readOnly:
		return r, exit.Errorf(exit.Usage, "leave out --read-only",
			"%s is a standalone instance: it has no replicas to read from", c.Name)
	case c.Instance != nil:
		r.Service = c.Instance.ServiceName()
		r.Port = c.Instance.Spec.Port
	case readOnly:
		r.Service = c.Group.ReadOnlyListenerName()
		r.Port = c.Group.Spec.Port
	default:
		r.Service = c.Group.ListenerName()
		r.Port = c.Group.Spec.Port
	}

	r.Port = cmp.Or(r.Port, v1alpha1.PortTDS)

	return r, nil
}

// Host is the Service's name in the cluster, which the servers' certificates have.
func (r Route) Host() string { return r.Service + "." + r.Namespace + ".svc" }

func (r Route) getService(ctx context.Context) (*corev1.Service, error) {
	s := &corev1.Service{}

	err := r.Client.Get(ctx, client.ObjectKey{Namespace: r.Namespace, Name: r.Service}, s)
	if apierrors.IsNotFound(err) {
		return nil, exit.Errorf(exit.NotFound, "",
			"there is no Service %s in namespace %s: the operator has not created it, or it is turned off",
			r.Service, r.Namespace)
	}

	if err != nil {
		return nil, fmt.Errorf("read the Service %s: %w", r.Service, err)
	}

	return s, nil
}

// Pods that the Service leads to now, by name. There may be none, as during a failover.
func (r Route) Pods(ctx context.Context) ([]string, error) {
	s, err := r.getService(ctx)
	if err != nil {
		return nil, err
	}

	var pods corev1.PodList
	if err := r.Client.List(
		ctx, &pods, client.InNamespace(r.Namespace), client.MatchingLabels(s.Spec.Selector),
	); err != nil {
		return nil, fmt.Errorf("list the pods behind the Service %s: %w", r.Service, err)
	}

	var out []string
	for i := range pods.Items {
		if p := &pods.Items[i]; p.DeletionTimestamp.IsZero() &&
			p.Status.Phase == corev1.PodRunning &&
			(s.Spec.PublishNotReadyAddresses || isPodReady(p)) {
			out = append(out, p.Name)
		}
	}

	slices.Sort(out)

	return out, nil
}

func isPodReady(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// External is the Service's address outside the cluster.
func (r Route) External(ctx context.Context) (host string, port int32, err error) {
	s, err := r.getService(ctx)
	if err != nil {
		return "", 0, err
	}

	for _, in := range s.Status.LoadBalancer.Ingress {
		host = cmp.Or(in.Hostname, in.IP)
		if host != "" && len(s.Spec.Ports) > 0 {
			return host, s.Spec.Ports[0].Port, nil
		}
	}

	if s.Spec.Type == corev1.ServiceTypeLoadBalancer {
		return "", 0, exit.Errorf(exit.Refused,
			"see "+r.program.Kubectl("describe service %s -n %s", r.Service, r.Namespace),
			"Service %s has no external address yet",
			r.Service)
	}

	return "", 0, exit.Errorf(exit.Refused, "set its serviceType to LoadBalancer, or open a local port: "+r.portForwardCommand,
		"Service %s has no external address: its type is %s",
		r.Service, cmp.Or(s.Spec.Type, corev1.ServiceTypeClusterIP))
}
