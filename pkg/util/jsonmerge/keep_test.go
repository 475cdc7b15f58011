package jsonmerge_test

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/jsonmerge"
)

type inner struct {
	Deep string `json:"deep,omitempty"`
}

type item struct {
	Name  string `json:"name" keep:"id"`
	Count int    `json:"count,omitempty"`
	In    inner  `json:"in"`
}

type common struct {
	Shared string `json:"shared,omitempty"`
}

type doc struct {
	common
	Number  int64     `json:"number,omitempty"`
	At      time.Time `json:"at,omitzero"`
	Items   []item    `json:"items,omitempty"`
	Plain   []string  `json:"plain,omitempty"`
	Values  []inner   `json:"values,omitempty"` // without an identity
	Current *item     `json:"current,omitempty"`
	Secret  string    `json:"-"`
}

func TestMarshal(t *testing.T) {
	t.Parallel()

	tests := map[string]struct {
		old  string
		v    any
		want string
	}{
		"nothing was there": {old: "", v: doc{Number: 1}, want: `{"number":1}`},
		"nothing is unknown": {
			old:  `{"shared":"x","number":1}`,
			v:    doc{Number: 2},
			want: `{"number":2}`,
		},
		"no JSON":   {old: `{"number":`, v: doc{Number: 2}, want: `{"number":2}`},
		"no object": {old: `null`, v: doc{Number: 2}, want: `{"number":2}`},
		"a member": {
			old:  `{"new":{"a":[1,2]},"number":1}`,
			v:    doc{Number: 2},
			want: `{"new":{"a":[1,2]},"number":2}`,
		},
		"a number that no float holds": {
			old:  `{"new":12345678901234567890}`,
			v:    doc{},
			want: `{"new":12345678901234567890}`,
		},
		"a known member that is empty goes": {
			old:  `{"number":1,"shared":"x","plain":["a"],"new":1}`,
			v:    doc{},
			want: `{"new":1}`,
		},
		"in another spelling too":           {old: `{"NUMBER":1,"new":1}`, v: doc{}, want: `{"new":1}`},
		"a field without a name is unknown": {old: `{"Secret":"x","-":1}`, v: doc{}, want: `{"-":1,"Secret":"x"}`},
		"in an object of a list": {
			old:  `{"items":[{"name":"a","new":1,"in":{"newer":2}},{"name":"b","new":3}]}`,
			v:    doc{Items: []item{{Name: "b", Count: 5}, {Name: "c"}, {Name: "a"}}},
			want: `{"items":[{"count":5,"in":{},"name":"b","new":3},{"name":"c","in":{}},{"in":{"newer":2},"name":"a","new":1}]}`,
		},
		"twice the same identity": {
			old:  `{"items":[{"name":"a","new":1},{"name":"a","new":2}]}`,
			v:    doc{Items: []item{{Name: "a"}, {Name: "a"}, {Name: "a"}}},
			want: `{"items":[{"in":{},"name":"a","new":1},{"in":{},"name":"a","new":2},{"name":"a","in":{}}]}`,
		},
		"objects without an identity are values": {
			old:  `{"values":[{"new":1}]}`,
			v:    doc{Values: []inner{{Deep: "x"}}},
			want: `{"values":[{"deep":"x"}]}`,
		},
		"the same object": {
			old:  `{"current":{"name":"a","new":1}}`,
			v:    doc{Current: &item{Name: "a"}},
			want: `{"current":{"in":{},"name":"a","new":1}}`,
		},
		"another object in its place": {
			old:  `{"current":{"name":"a","new":1}}`,
			v:    doc{Current: &item{Name: "b"}},
			want: `{"current":{"name":"b","in":{}}}`,
		},
		"an object that is gone": {old: `{"current":{"name":"a","new":1}}`, v: doc{}, want: `{}`},
		"a list": {
			old:  `[{"name":"a","new":1}]`,
			v:    []item{{Name: "a"}},
			want: `[{"in":{},"name":"a","new":1}]`,
		},
		"a list that is gone": {old: `[{"name":"a","new":1}]`, v: []item(nil), want: `null`},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			got, err := jsonmerge.Marshal(tt.old, tt.v)
			if err != nil || string(got) != tt.want {
				t.Errorf("%s, %v\nwant %s", got, err, tt.want)
			}
		})
	}

	if _, err := jsonmerge.Marshal("", make(chan int)); err == nil {
		t.Error("a channel was written")
	}
}

// Whatever the old text holds, what is read back is what was to be written, and the same
// write again changes nothing.
func FuzzMarshal(f *testing.F) {
	f.Add(
		`{"new":1,"NUMBER":7,"items":[{"name":"a","NAME":"b","new":{"x":null}}],"current":{"name":"a"}}`,
		`{"number":3,"items":[{"name":"b"}]}`,
	)
	f.Add(
		`{"items":[{"name":"a","In":{"DEEP":"x","y":1},"in":{"y":2}}],"Shared":"x"}`,
		`{"items":[{"name":"a","in":{"deep":"z"}},{"name":"a"}]}`,
	)
	f.Add(`[1,{"ſhared":2}]`, `{"at":"2026-01-02T03:04:05Z"}`)
	f.Fuzz(func(t *testing.T, old, next string) {
		var want doc
		if json.Unmarshal([]byte(next), &want) != nil {
			return
		}

		plain, err := json.Marshal(want)
		if err != nil {
			return // a year that no text can hold
		}

		once, err := jsonmerge.Marshal(old, want)
		if err != nil {
			t.Fatal(err)
		}

		var a, b doc
		if err := json.Unmarshal(plain, &a); err != nil {
			t.Fatal(err)
		}

		if err := json.Unmarshal(once, &b); err != nil || !reflect.DeepEqual(a, b) {
			t.Fatalf("read back %+v (%v), want %+v\nfrom %s", b, err, a, once)
		}

		twice, err := jsonmerge.Marshal(once, want)
		if err != nil || string(twice) != string(once) {
			t.Fatalf("the same write again: %s, %v\nafter %s", twice, err, once)
		}
	})
}
