// Package gitops judges a resource as Flux and Argo CD do: with the library kstatus, and with the script
// in deploy/argocd.
package gitops

import (
	"fmt"
	"testing"

	lua "github.com/yuin/gopher-lua"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/printed"
)

// Patch is the file with the health checks, by its path from the top of the checkout.
const Patch = "deploy/argocd/health.yaml"

// Flux returns Current, InProgress, Failed or Terminating.
func Flux(u *unstructured.Unstructured) (string, error) {
	r, err := kstatus.Compute(u)
	if err != nil {
		return "", fmt.Errorf("compute the status of %s: %w", u.GetName(), err)
	}

	return r.Status.String(), nil
}

// Argo returns the health and the message that the script for the resource's kind gives.
func Argo(t testing.TB, u *unstructured.Unstructured) (health, message string, err error) {
	t.Helper()

	script, err := scriptFor(u, printed.Read(t, Patch))
	if err != nil {
		return "", "", err
	}

	// Without useOpenLibs, Argo CD opens base, package, table and a part of os. The script must do with the first.
	l := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer l.Close()
	lua.OpenBase(l)
	l.SetGlobal("obj", value(l, u.Object))

	if err := l.DoString(script); err != nil {
		return "", "", fmt.Errorf("run the health check: %w", err)
	}

	result, ok := l.Get(-1).(*lua.LTable)
	if !ok {
		return "", "", fmt.Errorf("the health check returns a %s", l.Get(-1).Type())
	}

	return lua.LVAsString(result.RawGetString("status")), lua.LVAsString(result.RawGetString("message")), nil
}

func scriptFor(u *unstructured.Unstructured, patchText string) (string, error) {
	var patch corev1.ConfigMap
	if err := yaml.UnmarshalStrict([]byte(patchText), &patch); err != nil {
		return "", fmt.Errorf("read %s: %w", Patch, err)
	}

	key := "resource.customizations.health." + u.GroupVersionKind().Group + "_" + u.GetKind()
	if patch.Data[key] == "" {
		return "", fmt.Errorf("%s lacks %s", Patch, key)
	}

	return patch.Data[key], nil
}

// value converts decoded JSON.
func value(l *lua.LState, v any) lua.LValue {
	switch v := v.(type) {
	case string:
		return lua.LString(v)
	case bool:
		return lua.LBool(v)
	case int64:
		return lua.LNumber(v)
	case float64:
		return lua.LNumber(v)
	case []any:
		t := l.NewTable()
		for _, item := range v {
			t.Append(value(l, item))
		}

		return t
	case map[string]any:
		t := l.NewTable()
		for key, item := range v {
			t.RawSetString(key, value(l, item))
		}

		return t
	}

	return lua.LNil
}
