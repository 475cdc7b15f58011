package podcheck

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
)

// annotationUserRange is on each namespace in which OpenShift assigns user IDs.
const annotationUserRange = "openshift.io/sa.scc.uid-range"

// PlatformChoosesUser reports whether OpenShift assigns the user IDs of pods in a namespace. An operator that may not
// read namespaces assumes so if the cluster has security context constraints, which every client can discover.
func PlatformChoosesUser(ctx context.Context, c *kube.Client, namespace string) (bool, error) {
	ns := &corev1.Namespace{}

	err := c.Live.Get(ctx, client.ObjectKey{Name: namespace}, ns)
	if apierrors.IsForbidden(err) {
		if _, err = c.RESTMapper().RESTMapping(schema.GroupKind{
			Group: "security.openshift.io",
			Kind:  "SecurityContextConstraints",
		}); err == nil {
			return true, nil
		}
	}

	if client.IgnoreNotFound(err) != nil && !meta.IsNoMatchError(err) {
		return false, fmt.Errorf("find out whether the platform assigns user IDs in namespace %s: %w", namespace, err)
	}

	return ns.Annotations[annotationUserRange] != "", nil
}

// Replacement asks the API server, with a dry run, whether it would accept next once old is gone. It returns the error
// with which the pod would be refused or the dry run has failed; kube.Rejected tells them apart.
func Replacement(ctx context.Context, c client.Writer, old, next *corev1.Pod) error {
	err := c.Create(ctx, next, client.DryRunAll, client.FieldOwner(kube.FieldManager))
	// The API server checks the name last, after validation and admission.
	if err == nil || apierrors.IsAlreadyExists(err) || (apierrors.IsForbidden(err) && fitsWithout(old, err.Error())) {
		return nil
	}

	return err
}

var exceededQuota = regexp.MustCompile(`exceeded quota: \S+, requested: (\S+), used: (\S+), limited: (\S+)`)

// fitsWithout reports whether a refusal is that of a quota which has room once the old pod, which it
// still counts, is gone.
func fitsWithout(old *corev1.Pod, refusal string) bool {
	m := exceededQuota.FindStringSubmatch(refusal)
	if m == nil {
		return false
	}

	used := parseAmounts(m[2])
	limited := parseAmounts(m[3])
	for name, total := range parseAmounts(m[1]) {
		total.Add(used[name])
		total.Sub(quotaUsage(old, name))

		if total.Cmp(limited[name]) > 0 {
			return false
		}
	}

	return true
}

// parseAmounts parses a list such as "limits.cpu=2,pods=1".
func parseAmounts(list string) map[string]resource.Quantity {
	out := map[string]resource.Quantity{}
	for item := range strings.SplitSeq(list, ",") {
		name, value, _ := strings.Cut(item, "=")
		if q, err := resource.ParseQuantity(value); err == nil {
			out[name] = q
		}
	}

	return out
}

// quotaUsage returns what a running pod counts towards one resource of a quota.
func quotaUsage(pod *corev1.Pod, name string) resource.Quantity {
	if name == "pods" || name == "count/pods" {
		return *resource.NewQuantity(1, resource.DecimalSI)
	}

	limit, isLimit := strings.CutPrefix(name, "limits.")
	what := corev1.ResourceName(strings.TrimPrefix(limit, "requests."))

	total := pod.Spec.Overhead[what].DeepCopy()
	add := func(c corev1.Container) {
		if isLimit {
			total.Add(c.Resources.Limits[what])
		} else {
			total.Add(c.Resources.Requests[what])
		}
	}
	for _, c := range pod.Spec.Containers {
		add(c)
	}

	for _, c := range pod.Spec.InitContainers {
		if c.RestartPolicy != nil { // a sidecar that a webhook has added
			add(c)
		}
	}

	return total
}
