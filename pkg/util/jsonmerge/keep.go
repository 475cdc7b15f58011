// Package jsonmerge rewrites stored JSON documents without losing what a newer release has
// put into them.
//
// Processes of several releases write the same record, file or annotation. Each knows the
// members of its own structs. [Marshal] takes the others over from the text that is replaced,
// at each level of nesting.
//
// An object in a list is found again by its identity: the fields with the tag keep:"id". An
// object elsewhere that has such fields is another one when they differ. What an object
// that is gone held goes with it.
package jsonmerge

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// Marshal is the JSON text of v, which replaces the text old, with the members of old that
// v's type does not know. A member that it knows is as v says, also when v leaves it out.
// Nothing is taken over from a text that is no JSON object or list.
func Marshal[T ~string | ~[]byte](old T, v any) ([]byte, error) {
	next, err := json.Marshal(v)
	if err != nil {
		return nil, fmt.Errorf("write %T: %w", v, err)
	}

	t := reflect.TypeOf(v)
	if len(old) == 0 || t == nil || knowsAllMembers(t, []byte(old)) {
		return next, nil
	}

	return mergeValue(t, []byte(old), next), nil
}

// knowsAllMembers tells whether the text has no member that the type lacks: nearly always.
func knowsAllMembers(t reflect.Type, text []byte) bool {
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()

	return d.Decode(reflect.New(t).Interface()) == nil
}

var unmarshaler = reflect.TypeFor[json.Unmarshaler]()

func mergeValue(t reflect.Type, old, next json.RawMessage) json.RawMessage {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}

	switch {
	case reflect.PointerTo(t).Implements(unmarshaler): // one value, such as a time
	case t.Kind() == reflect.Struct:
		return mergeObject(t, old, next)
	case t.Kind() == reflect.Slice:
		return mergeList(t.Elem(), old, next)
	}

	return next
}

func mergeObject(t reflect.Type, old, next json.RawMessage) json.RawMessage {
	var was, now map[string]json.RawMessage
	if json.Unmarshal(old, &was) != nil ||
		json.Unmarshal(next, &now) != nil ||
		now == nil ||
		identityOf(t, old) != identityOf(t, next) {
		return next
	}

	kept := false
	for _, name := range slices.Sorted(maps.Keys(was)) {
		value := was[name]
		if known, field := fieldOf(t, name); known != "" {
			written, ok := now[known]
			if !ok {
				continue
			}

			name = known
			value = mergeValue(field, value, written)
		}

		kept = kept || !bytes.Equal(now[name], value)
		now[name] = value
	}

	return encodeIfChanged(now, kept, next)
}

func mergeList(t reflect.Type, old, next json.RawMessage) json.RawMessage {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}

	var was, now []json.RawMessage
	if t.Kind() != reflect.Struct ||
		json.Unmarshal(old, &was) != nil ||
		json.Unmarshal(next, &now) != nil ||
		now == nil {
		return next
	}

	byID := map[string][]json.RawMessage{}
	for _, o := range was {
		if id := identityOf(t, o); id != "" {
			byID[id] = append(byID[id], o)
		}
	}

	kept := false
	for i, o := range now {
		id := identityOf(t, o)
		if same := byID[id]; len(same) > 0 {
			now[i], byID[id] = mergeValue(t, same[0], o), same[1:]
			kept = kept || !bytes.Equal(now[i], o)
		}
	}

	return encodeIfChanged(now, kept, next)
}

// encodeIfChanged is what was put together, if anything was kept, and otherwise next as it was written:
// the same write again gives the same text.
func encodeIfChanged(merged any, kept bool, next json.RawMessage) json.RawMessage {
	if !kept {
		return next
	}

	b, err := json.Marshal(merged)
	if err != nil { // parts that were parsed can be written
		return next
	}

	return b
}

// identityOf tells an object from others of its type; empty for a type without one.
func identityOf(t reflect.Type, object json.RawMessage) string {
	var id []any
	v := reflect.New(t)
	for _, f := range reflect.VisibleFields(t) {
		if f.Tag.Get("keep") != "id" {
			continue
		}

		if id == nil && json.Unmarshal(object, v.Interface()) != nil {
			return ""
		}

		id = append(id, v.Elem().FieldByIndex(f.Index).Interface())
	}

	return string(encodeIfChanged(id, id != nil, nil))
}

// fieldOf is the field into which encoding/json reads a member, by the name under which it is
// written; it compares names without regard to case.
func fieldOf(t reflect.Type, member string) (string, reflect.Type) {
	for _, f := range reflect.VisibleFields(t) {
		tag := f.Tag.Get("json")
		name, _, _ := strings.Cut(tag, ",")
		if name == "" {
			name = f.Name
		}

		promotes := f.Anonymous && (tag == "" || tag[0] == ',') // its own fields are visible
		if f.IsExported() && !promotes && tag != "-" && strings.EqualFold(name, member) {
			return name, f.Type
		}
	}

	return "", nil
}
