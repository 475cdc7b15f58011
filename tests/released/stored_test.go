package released

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/report/scenario"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
)

// captured are the groups and instances of the release, each with its status.
func captured(t *testing.T, r *Release) []*unstructured.Unstructured {
	t.Helper()
	return parse(t, r.Read("objects/resources.yaml"))
}

// everyResource adds the declared databases and logins to the groups and instances.
func everyResource(t *testing.T, r *Release) []*unstructured.Unstructured {
	t.Helper()

	if !r.Since("0.2.0") {
		return captured(t, r)
	}

	return append(captured(t, r), parse(t, r.Read("objects/declared.yaml"))...)
}

// Whatever a release has stored is read whole, and written again without losing a member.
// The parsers that only their packages know are tested there, on the same files.
func TestStored(t *testing.T) {
	t.Parallel()
	Check(t, "stored", func(t *testing.T, r *Release) {
		keepRecords(t, r)

		for _, u := range everyResource(t, r) {
			keepResource(t, r, u)
		}

		for _, line := range r.Lines("objects/statuses.txt") {
			u := &unstructured.Unstructured{
				Object: map[string]any{"kind": "SQLServerAvailabilityGroup", "metadata": map[string]any{"name": "sim"}},
			}
			u.Object["status"] = decoded(t, []byte(line))
			keepResource(t, r, u)
		}

		for _, u := range parse(t, r.Read("objects/children.yaml")) {
			switch u.GetKind() {
			case "ConfigMap":
				if strings.HasSuffix(u.GetName(), "-config") {
					keepConfig(t, r, u)
				}
			case "Secret":
				keepSecret(t, r, u)
			}
		}

		if r.Since("0.3.0") {
			for _, text := range r.Lines("objects/lost-volumes.txt") {
				r.KeepRead("annotation lost", []byte(text), v1alpha1.ParseLostVolume(map[string]string{
					"kubectl-mssql.io/lost": text,
				}), nil)
			}
		}

		if _, err := scenario.Parse(r.Read("objects/scenario.txt")); err != nil {
			r.Broken("scenario.txt of a report", "it cannot be read: "+err.Error())
		}
	})
}

func decoded(t *testing.T, text []byte) any {
	t.Helper()

	var v any
	if err := json.Unmarshal(text, &v); err != nil {
		t.Fatalf("%v in %s", err, text)
	}

	return v
}

func encoded(t *testing.T, v any) any {
	t.Helper()

	text, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}

	return decoded(t, text)
}

// keepRecords: lines of holderIdentity, leaseTransitions, record and, if there are any, notes and lag, as
// a Lease holds them.
func keepRecords(t *testing.T, r *Release) {
	for _, line := range r.Lines("objects/records.txt") {
		f := strings.Split(line, "\t")
		epoch, err := strconv.ParseInt(f[1], 10, 32)
		if err != nil || len(f) < 3 {
			t.Fatalf("%v in %s", err, line)
		}

		n := int32(epoch)
		lease := &coordinationv1.Lease{
			ObjectMeta: metav1.ObjectMeta{
				Name:        "demo-primary",
				Annotations: map[string]string{v1alpha1.Group + "/authority": f[2]},
			},
		}
		lease.Spec.HolderIdentity = &f[0]

		lease.Spec.LeaseTransitions = &n
		const notes = v1alpha1.Group + "/notes"
		if len(f) > 3 {
			lease.Annotations[notes] = f[3]
		}

		if len(f) > 4 {
			lease.Annotations[v1alpha1.Group+"/lag"] = f[4]
		}

		record, why := kubestore.Decode(lease, "")
		if !record.Exists {
			r.Broken("Lease record", "it is no proof any more: "+why)
			continue
		}

		again := lease.DeepCopy()
		again.Annotations = nil
		if err := kubestore.Encode(again, record, time.Minute); err != nil {
			t.Fatal(err)
		}

		r.KeepMembers("Lease", encoded(t, lease.Spec), encoded(t, again.Spec))
		r.KeepMembers("Lease record", decoded(t, []byte(f[2])),
			decoded(t, []byte(again.Annotations[v1alpha1.Group+"/authority"])))

		if len(f) > 4 {
			r.KeepRead("Lease lag", []byte(f[4]), record.LagReport, nil)
		}

		if len(f) > 3 && f[3] != "" {
			r.KeepMembers(
				"Lease notes", decoded(t, []byte(f[3])), decoded(t, []byte(cmp.Or(again.Annotations[notes], "{}"))),
			)
		}
	}
}

func keepResource(t *testing.T, r *Release, u *unstructured.Unstructured) {
	object := typed(t, u)
	now, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		t.Fatal(err)
	}

	r.KeepMembers(u.GetKind(), encoded(t, u.Object), encoded(t, now))
	keepAnnotations(t, r, u.GetAnnotations())

	g, ok := object.(*v1alpha1.SQLServerAvailabilityGroup)
	if !ok || g.Status.Memory == nil {
		return
	}

	if text := g.Annotations["kubectl-mssql.io/scale-down"]; text != "" {
		r.KeepRead("annotation scale-down", []byte(text), g.ScaleDownConsent(), nil)
	}

	// What the operator remembers between two passes, through its own form of it.
	next := g.Status.DeepCopy()
	next.Memory = nil
	next.History = nil

	if last := next.LastRequest; last != nil {
		// The report of a backup is no part of that memory. It stays in the status with its request.
		next.LastRequest = &v1alpha1.LastRequestStatus{ID: last.ID, Backup: last.Backup}
	}

	kubestore.SetMemory(next, kubestore.MemoryFromStatus(&g.Status))
	r.KeepMembers(u.GetKind()+".status", encoded(t, g.Status), encoded(t, next))
}

func keepAnnotations(t *testing.T, r *Release, all map[string]string) {
	const prefix = "kubectl-mssql.io/"
	request, err := v1alpha1.ParseRequest(all[prefix+"request"])
	if err != nil {
		r.Broken("annotation request", err.Error())
	} else if request != nil {
		r.KeepMembers("annotation request", decoded(t, []byte(all[prefix+"request"])), encoded(t, request))
	}

	fenced, err := v1alpha1.ParseFenced(all[prefix+"fenced"])
	if err != nil {
		r.Broken("annotation fenced", err.Error())
	} else if fenced != nil {
		r.KeepMembers("annotation fenced", decoded(t, []byte(all[prefix+"fenced"])), encoded(t, fenced))
	}

	if text := all[prefix+"closed"]; text != "" {
		r.KeepRead("annotation closed", []byte(text), v1alpha1.Closed(all), nil)
	}

	note, paused := v1alpha1.Paused(all)
	if paused != (all[prefix+"paused"] == "true") {
		r.Broken("annotation paused", "it does not pause any more")
	} else if paused {
		r.KeepMembers("annotation pause-note", decoded(t, []byte(all[prefix+"pause-note"])), encoded(t, note))
	}
}

func keepConfig(t *testing.T, r *Release, u *unstructured.Unstructured) {
	text := fmt.Sprint(object(u.Object["data"])["instance.json"])

	parsed, err := config.Parse([]byte(text))
	if err != nil {
		r.Broken("instance.json", err.Error())
		return
	}

	now, err := parsed.Encode()
	if err != nil {
		t.Fatal(err)
	}

	r.KeepMembers("instance.json", decoded(t, []byte(text)), decoded(t, []byte(now)))
}

func keepSecret(t *testing.T, r *Release, u *unstructured.Unstructured) {
	s := &corev1.Secret{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, s); err != nil {
		t.Fatal(err)
	}

	switch name := u.GetName(); {
	case strings.HasSuffix(name, "-ca"):
		a, err := certs.ParseAuthority(s.Data["tls.crt"], s.Data["tls.key"])
		if err != nil {
			r.Broken("Secret NAME-ca", err.Error())
		} else if !bytes.Equal(bytes.TrimSpace(a.PEM()), bytes.TrimSpace(s.Data["tls.crt"])) {
			r.Broken("Secret NAME-ca", "its certificate is read as another one")
		}
	case strings.HasSuffix(name, "-backup"):
		var c backup.Credentials
		err := json.Unmarshal(s.Data[backup.CredentialsFile], &c)
		r.KeepRead("Secret NAME-backup", s.Data["store.json"], c, err)
	case strings.HasSuffix(name, "-recovery"):
		if _, err := serverset.ParseKey(string(s.Data[v1alpha1.RecoveryKeyPrivate])); err != nil {
			r.Broken("Secret NAME-recovery", err.Error())
		}
	case strings.HasSuffix(name, "-tls"):
		for _, key := range []string{"tls.crt", "manager.crt", "ca.crt"} {
			if _, err := certs.ParseCertificate(s.Data[key]); err != nil {
				r.Broken("Secret REPLICA-tls "+key, err.Error())
			}
		}
	}
}
