package create

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

func TestWait_EndsWhenWaitingCannotHelp(t *testing.T) {
	t.Parallel()

	group := func(conditions ...metav1.Condition) *v1alpha1.SQLServerAvailabilityGroup {
		g := &v1alpha1.SQLServerAvailabilityGroup{
			ObjectMeta: metav1.ObjectMeta{Namespace: "sales", Name: "demo", UID: "uid"},
		}
		g.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("SQLServerAvailabilityGroup"))
		g.Status.Phase = v1alpha1.PhasePending
		g.Status.Conditions = conditions

		return g
	}
	pod := &corev1.Pod{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{
			Namespace:       "sales",
			Name:            "demo-0",
			Labels:          map[string]string{v1alpha1.LabelInstance: "demo"},
			OwnerReferences: []metav1.OwnerReference{{UID: "uid", Controller: ptr.To(true)}},
		},
		Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{
			{
				Image: "example.com/server:typo",
				State: corev1.ContainerState{
					Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "manifest unknown"},
				},
			},
		}},
	}
	for want, objects := range map[string][]runtime.Object{
		"example.com/server:typo: manifest unknown | correct the value of --image": {group(), pod},
		"no groups | remove it before you create it again: kubectl -n sales delete": {
			group(metav1.Condition{
				Type:    v1alpha1.ConditionConfigured,
				Status:  metav1.ConditionFalse,
				Reason:  v1alpha1.ReasonInvalidSpec,
				Message: "Web has no groups",
			}),
		},
		"has left volumes | it starts once you have chosen": {
			group(metav1.Condition{
				Type:    v1alpha1.ConditionConfigured,
				Status:  metav1.ConditionFalse,
				Reason:  v1alpha1.ReasonVolumesRetained,
				Message: "an earlier namespace has left volumes",
			}),
		},
	} {
		a := clitest.Start(t)
		a.Add(t, objects...)
		flags := genericclioptions.NewConfigFlags(true)
		flags.KubeConfig = ptr.To(a.Kubeconfig(t, t.TempDir(), "sales"))
		o := &options{factory: factory.New(flags, "kubectl mssql"), timeout: time.Minute}
		o.streams, _, _, _ = iostreams.Test()

		c, err := o.factory.Client()
		if err != nil {
			t.Fatal(err)
		}

		if err = o.waitUntilUp(t.Context(), c, group()); err == nil ||
			!strings.Contains(err.Error()+" |"+hint(err), want) {
			t.Errorf("got %v | %s, want %s", err, hint(err), want)
		}
	}
}

func TestWait_SaysThatAnInstanceCannotMove(t *testing.T) {
	t.Parallel()
	i := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Namespace: "sales", Name: "ledger"}}
	i.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("SQLServerInstance"))
	i.Status.Phase = v1alpha1.PhaseRunning
	i.Status.Conditions = []metav1.Condition{{
		Type:    v1alpha1.ConditionMoveReady,
		Status:  metav1.ConditionFalse,
		Reason:  v1alpha1.ReasonMoveBlocked,
		Message: "the volume is local",
	}}
	a := clitest.Start(t)
	a.Add(t, i)
	flags := genericclioptions.NewConfigFlags(true)
	flags.KubeConfig = ptr.To(a.Kubeconfig(t, t.TempDir(), "sales"))
	streams, _, _, errOut := iostreams.Test()
	o := &options{
		factory:    factory.New(flags, "kubectl mssql"),
		streams:    streams,
		timeout:    time.Minute,
		isInstance: true,
	}

	c, err := o.factory.Client()
	if err != nil {
		t.Fatal(err)
	}

	if err = o.waitUntilUp(t.Context(), c, i); err != nil ||
		!strings.Contains(errOut.String(), "cannot move if its node is lost: the volume is local") {
		t.Errorf("got %v: %s", err, errOut)
	}
}
