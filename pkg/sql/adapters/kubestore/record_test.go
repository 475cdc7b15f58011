package kubestore_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"pgregory.net/rapid"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// draw gives every field some value, also none, and lists of any length.
func draw(rt *rapid.T, v reflect.Value) {
	if _, ok := v.Interface().(time.Time); ok {
		if n := rapid.IntRange(0, 3).Draw(rt, "time"); n > 0 {
			v.Set(reflect.ValueOf(start.Add(time.Duration(n) * time.Millisecond)))
		}

		return
	}

	if _, ok := v.Interface().(*ag.LagReport); ok { // no part of the record
		return
	}

	switch v.Kind() {
	case reflect.Pointer:
		if rapid.Bool().Draw(rt, "there") {
			v.Set(reflect.New(v.Type().Elem()))
			draw(rt, v.Elem())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			draw(rt, v.Field(i))
		}
	case reflect.Slice:
		for range rapid.IntRange(0, 3).Draw(rt, "length") {
			x := reflect.New(v.Type().Elem()).Elem()
			draw(rt, x)
			v.Set(reflect.Append(v, x))
		}
	case reflect.String:
		v.SetString(rapid.SampledFrom([]string{"", "ag1-0", "ag1-1", "<&>\""}).Draw(rt, "text"))
	case reflect.Bool:
		v.SetBool(rapid.Bool().Draw(rt, "flag"))
	case reflect.Int32, reflect.Int64:
		v.SetInt(rapid.Int64Range(0, 1<<30).Draw(rt, "number"))
	default:
		panic(v.Type())
	}
}

// Managers and controllers of release 0.1.0 read and write the same record: whatever it holds, in whatever
// order, is written as it was read.
func TestARecordIsWrittenAsItWasRead(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		var a ag.Authority
		draw(rt, reflect.ValueOf(&a).Elem())

		var stored, again coordinationv1.Lease
		if err := kubestore.Encode(&stored, a, time.Second); err != nil {
			rt.Fatal(err)
		}

		read, why := kubestore.Decode(&stored, a.AGUID)
		if why != "" {
			rt.Fatal(why)
		}

		if err := kubestore.Encode(&again, read, time.Second); err != nil {
			rt.Fatal(err)
		}

		for name, text := range stored.Annotations {
			if again.Annotations[name] != text {
				rt.Errorf("%s: read\n%s\nwritten\n%s", name, text, again.Annotations[name])
			}
		}
	})
}

// Release 0.1.0 has two names for one phase.
func TestAPhaseOfAnEarlierReleaseIsUnderstood(t *testing.T) {
	t.Parallel()
	a := record(4)

	a.Operation = &ag.Operation{ID: "failover-4-1", Kind: ag.OperationFailover, Phase: ag.PhaseFencing, Target: "ag1-1"}
	var l coordinationv1.Lease
	if err := kubestore.Encode(&l, a, time.Second); err != nil {
		t.Fatal(err)
	}

	text := l.Annotations[kubestore.AnnotationAuthority]
	l.Annotations[kubestore.AnnotationAuthority] = strings.Replace(text, `"phase":"fencing"`, `"phase":"aborting"`, 1)
	if l.Annotations[kubestore.AnnotationAuthority] == text {
		t.Fatalf("no phase in %s", text)
	}

	for range 2 { // a second reading takes the parsed record from the first
		if got, why := kubestore.Decode(&l, a.AGUID); why != "" || got.Operation.Phase != ag.PhaseFencing {
			t.Errorf("%s: %+v", why, got.Operation)
		}
	}
}
