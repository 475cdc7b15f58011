package upgrade

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// An image with a digest stays, whatever its tag is, and the verb does not say that another version runs.
func TestUpgrade_OfAPinnedImageSaysThatTheVersionStays(t *testing.T) {
	t.Parallel()
	tagged := manifests.Repository + ":0.1.0"
	digest := "@sha256:" + strings.Repeat("0", 64)

	a := cluster(t, func(u *unstructured.Unstructured) {
		switch {
		case u.GetKind() == "Deployment":
			containers, _, _ := unstructured.NestedSlice(u.Object, "spec", "template", "spec", "containers")
			containers[0].(map[string]any)["image"] = tagged + digest //nolint:forcetypeassert // a test
			_ = unstructured.SetNestedSlice(u.Object, containers, "spec", "template", "spec", "containers")
		case u.GetName() == manifests.SettingsName:
			text, _, _ := unstructured.NestedString(u.Object, "data", "settings.yaml")
			_ = unstructured.SetNestedField(
				u.Object, strings.Replace(text, tagged, tagged+digest, 1), "data", "settings.yaml",
			)
		}
	})
	r := call(t, a)

	if r.err != nil {
		t.Errorf("upgrade failed: %v\n%s", r.err, r.errOut)
	}

	if !strings.Contains(r.errOut, "names one build") {
		t.Errorf("the pinned image is not mentioned:\n%s", r.errOut)
	}

	if !strings.Contains(r.errOut, "its version is still 0.1.0") {
		t.Errorf("the kept version is not reported:\n%s", r.errOut)
	}

	if strings.Contains(r.errOut, "-> "+version.Get().Version) {
		t.Errorf("a new version is reported:\n%s", r.errOut)
	}

	r = call(t, a, "--image", manifests.Repository+":"+version.Get().Version+digest)
	if r.err != nil || !strings.Contains(r.errOut, "0.1.0 -> "+version.Get().Version) {
		t.Errorf("with another image: %v\n%s", r.err, r.errOut)
	}

	r = call(t, a, "--image", manifests.Repository+":"+version.Get().Version+digest)
	if r.err != nil || strings.Contains(r.errOut, "it is kept") {
		t.Errorf("with the same image again: %v\n%s", r.err, r.errOut)
	}
}

func TestUpgrade_SaysWhatItLosesWithUnreadableSettings(t *testing.T) {
	t.Parallel()

	a := cluster(t, func(u *unstructured.Unstructured) {
		if u.GetName() == manifests.SettingsName {
			u.Object["data"] = map[string]any{"settings.yaml": "{"}
		}
	})
	if r := call(t, a); r.err != nil || !strings.Contains(r.errOut, "--network-policy") {
		t.Errorf("%v\n%s", r.err, r.errOut)
	}
}
