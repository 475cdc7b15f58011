package imagepull

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmdline"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// The digest holds the numbers of HTTP statuses, which must not be taken for an answer.
const image = "registry.example.com/team/kubectl-mssql:0.3.0@sha256:401403404429"

func pod(reason, message string) corev1.Pod {
	return corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "sales", UID: "one"},
		Spec:       corev1.PodSpec{NodeName: "node1", Containers: []corev1.Container{{Name: "c", Image: image}}},
		Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{
			{Name: "c", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}},
		}},
	}
}

func containerd(answer string) string {
	return `failed to pull and unpack image "` + image + `": failed to resolve reference "` + image + `": ` + answer
}

func TestOf_FindsTheAnswerAndItsCause(t *testing.T) {
	t.Parallel()
	const head = `failed to do request: Head "https://registry.example.com/v2/team/kubectl-mssql/manifests/0.3.0": `
	for _, c := range []struct {
		reason, message, answer string
		cause                   Cause
	}{
		{"ErrImagePull", "rpc error: code = NotFound desc = " + containerd(image+": not found"), "the registry answers: not found", NotFound},
		{"ErrImagePull", containerd("pull access denied, repository does not exist or may require authorization: authorization failed: no basic auth credentials"),
			"pull access denied, repository does not exist or may require authorization: authorization failed: no basic auth credentials", Denied},
		{"ImagePullBackOff", `Back-off pulling image "` + image + `": ErrImagePull: ` + containerd("failed to authorize: unexpected status: 403 Forbidden"),
			"failed to authorize: unexpected status: 403 Forbidden", Denied},
		{"ErrImagePull", containerd("pulling from host registry.example.com failed with status code [manifests sha256:429]: 401 Unauthorized"), "the registry answers: 401 Unauthorized", Denied},
		{"ErrImagePull", containerd("unexpected status from HEAD request to https://registry.example.com/v2/: 403 Forbidden"), "the registry answers: 403 Forbidden", Denied},
		{"ErrImagePull", containerd(head + "dial tcp: lookup registry.example.com: no such host"), "dial tcp: lookup registry.example.com: no such host", Unreachable},
		{"ErrImagePull", containerd(head + "http: server gave HTTP response to HTTPS client"), "http: server gave HTTP response to HTTPS client", Untrusted},
		{"ErrImagePull", containerd(head + "x509: certificate signed by unknown authority"), "x509: certificate signed by unknown authority", Untrusted},
		{"ErrImagePull", "initializing source docker://" + image + ": reading manifest 0.3.0: manifest unknown", "reading manifest 0.3.0: manifest unknown", NotFound},
		{"ErrImagePull", containerd("429 Too Many Requests - Server message: toomanyrequests: unauthorized users have a limit"),
			"429 Too Many Requests - Server message: toomanyrequests: unauthorized users have a limit", Unknown},
		{"ErrImagePull", containerd("unexpected status: 503\nService Unavailable"), "unexpected status: 503 Service Unavailable", Unknown},
		{"ImagePullBackOff", `Back-off pulling image "` + image + `"`, "", Unknown},
		{"ErrImageNeverPull", "whatever", "the pull policy is Never, and the image is not on the node", NotOnNode},
		{"InvalidImageName", `Failed to apply default image tag "A b": couldn't parse image name "A b": invalid reference format`, "invalid reference format", InvalidName},
	} {
		p := pod(c.reason, c.message)
		f, ok := Of(&p)
		if !ok || f.Answer != c.answer || f.Cause != c.cause {
			t.Errorf("%s\ngot %v, cause %d, %q\nwant cause %d, %q", c.message, ok, f.Cause, f.Answer, c.cause, c.answer)
		}
	}
	for _, reason := range []string{"ContainerCreating", "CrashLoopBackOff"} {
		p := pod(reason, "not found")
		if f, ok := Of(&p); ok {
			t.Errorf("%s is taken for %v", reason, f)
		}
	}
}

func TestWatch_GivesUpOnlyOnWhatLasts(t *testing.T) {
	t.Parallel()
	denied, limited := pod("ErrImagePull", "401 Unauthorized"), pod("ErrImagePull", "toomanyrequests")
	backOff, pulled := pod("ImagePullBackOff", `Back-off pulling image "`+image+`"`), pod("ContainerCreating", "")
	leaving, successor := denied, denied
	leaving.DeletionTimestamp, successor.UID = &metav1.Time{}, "two"
	for name, c := range map[string]struct {
		pods []corev1.Pod // one every half Patience
		want Verdict
	}{
		"a first refusal":                      {[]corev1.Pod{denied, denied}, Retrying},
		"a refusal that lasts":                 {[]corev1.Pod{denied, denied, denied}, Hopeless},
		"a back-off that hides the answer":     {[]corev1.Pod{denied, backOff, backOff}, Hopeless},
		"a Secret that arrives late":           {[]corev1.Pod{denied, denied, pulled}, Fine},
		"a second failure counts from its own": {[]corev1.Pod{denied, pulled, denied}, Retrying},
		"a new pod gets its own time":          {[]corev1.Pod{denied, denied, successor}, Retrying},
		"a rate limit":                         {[]corev1.Pod{limited, limited, limited, limited}, Retrying},
		"a pod that is being deleted":          {[]corev1.Pod{leaving, leaving, leaving}, Fine},
		"a tag that does not exist":            {[]corev1.Pod{pod("ErrImagePull", "manifest unknown")}, Hopeless},
		"a name that can never work":           {[]corev1.Pod{pod("InvalidImageName", "invalid reference format")}, Hopeless},
	} {
		var w Watch
		var f Failure
		var got Verdict
		for i, p := range c.pods {
			f, got = w.See([]corev1.Pod{p}, time.Unix(0, 0).Add(time.Duration(i)*Patience/2))
		}
		if got != c.want || got == Hopeless && f.Answer == "" {
			t.Errorf("%s: verdict %d with answer %q, want %d", name, got, f.Answer, c.want)
		}
	}
}

func TestRemedies_NameWhatHelps(t *testing.T) {
	t.Parallel()
	p := cmdline.Program{Name: "kubectl mssql", Cluster: " --context prod"}
	for _, c := range []struct {
		f                Failure
		operator, server string
	}{
		{Failure{Image: manifests.Default().Image, Cause: Denied}, "make deploy REGISTRY=", "imagePullSecrets"},
		{Failure{Image: image, Cause: Denied}, "PULL_SECRET=registry", `kubectl -n sales patch sqlag/demo --type merge -p '{"spec":{"imagePullSecrets":[{"name":"registry"}]}}' --context prod`},
		{Failure{Image: image, Cause: Denied, Secrets: []string{"mine"}}, "kubectl -n sales create secret docker-registry mine --docker-server=registry.example.com ", "Secret mine in namespace sales"},
		{Failure{Image: image, Cause: Denied, Init: true}, "--image-pull-secret", "kubectl -n sales create secret docker-registry registry "},
		{Failure{Image: manifests.LoadedRepository + ":1", Cause: Unreachable}, "not loaded into this node", "not loaded into this node"},
		{Failure{Image: "team/server:1", Cause: Unreachable}, "registry docker.io", `"image":"IMAGE"`},
		{Failure{Image: image, Cause: Untrusted, Init: true}, "trust the registry registry.example.com", "operator's image too"},
		{Failure{Image: image, Cause: NotFound, Init: true}, "--image", "kubectl mssql upgrade --image IMAGE --context prod"},
	} {
		c.f.Namespace = "sales"
		if got := c.f.ForOperator(p); !strings.Contains(got, c.operator) {
			t.Errorf("%+v: %q is not in %q", c.f, c.operator, got)
		}
		if got := c.f.ForServer(p, "sqlag/demo"); !strings.Contains(got, c.server) {
			t.Errorf("%+v: %q is not in %q", c.f, c.server, got)
		}
	}
}

func FuzzOf_TheAnswerIsOneLine(f *testing.F) {
	f.Add(containerd("a\r\nb: not found"))
	f.Fuzz(func(t *testing.T, message string) {
		p := pod("ErrImagePull", message)
		if failure, ok := Of(&p); !ok || strings.ContainsAny(failure.Error(), "\r\n") {
			t.Errorf("%v, %q", ok, failure.Error())
		}
	})
}
