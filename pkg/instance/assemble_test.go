//go:build linux

package instance

import (
	"reflect"
	"testing"
)

// The compiler accepts a Deps that lacks a field, and a part would then fail only when it first needs that field.
func TestAssembleManager_GivesEachPartAllOfItsDeps(t *testing.T) {
	t.Parallel()

	const absentOnBench = "restorer.RemoveFile"

	for field, part := range reflect.ValueOf(newManagerFixtureOf(t, t.TempDir()).m).Elem().Fields() {
		if part.Kind() != reflect.Pointer || part.IsNil() {
			continue
		}

		deps := part.Elem().FieldByName("deps")
		if !deps.IsValid() {
			continue
		}

		for dep, value := range deps.Fields() {
			if name := field.Name + "." + dep.Name; value.IsZero() && name != absentOnBench {
				t.Errorf("%s is not set", name)
			}
		}
	}
}
