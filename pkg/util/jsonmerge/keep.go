// Package jsonmerge rewrites stored JSON documents without losing what a newer release has
// put into them.
//
// Processes of several releases write the same record, file or annotation. Each knows the
// members of its own structs. [Marshal] takes the others over from the text that is replaced,
// at each level of nesting.
//
// The fields with the tag keep:"id" are the identity of an object. Old and new objects in a list are matched by their
// identity. Elsewhere, an old object whose identity differs from the new one's counts as removed. The unknown members
// of a removed object are dropped with it.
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

// Marshal returns the JSON text of v, which is to replace the text old, together with the members of old that v's type
// does not know. A member that the type knows is as v has it, also when v leaves it out. Nothing is taken over from a
// text that is not a JSON object or list.
func Marshal[T ~string | ~[]byte](old T, v any) ([]byte, error) {
	next, err := json.Marshal(v)
	if err != nil {
		return nil, fmt.Errorf("write %T: %w", v, err)
	}

	goType := reflect.TypeOf(v)
	if len(old) == 0 || goType == nil || knowsAllMembers(goType, []byte(old)) {
		return next, nil
	}

	return mergeValue(goType, []byte(old), next), nil
}

// knowsAllMembers reports whether the type t has a field for every member of the text. That is nearly always so, and
// then nothing needs to be merged.
func knowsAllMembers(t reflect.Type, text []byte) bool {
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()

	return d.Decode(reflect.New(t).Interface()) == nil
}

var unmarshaler = reflect.TypeFor[json.Unmarshaler]()

// mergeValue returns next with the unknown members of old. Both are JSON for a value of type t.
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

// mergeObject is mergeValue for a struct. It returns next unchanged if old is not an object with the same identity.
func mergeObject(structType reflect.Type, old, next json.RawMessage) json.RawMessage {
	var oldMembers, members map[string]json.RawMessage

	areObjects := json.Unmarshal(old, &oldMembers) == nil && json.Unmarshal(next, &members) == nil && members != nil
	if !areObjects || identityOf(structType, old) != identityOf(structType, next) {
		return next
	}

	changed := false
	for _, name := range slices.Sorted(maps.Keys(oldMembers)) {
		value := oldMembers[name]

		// An unknown member is copied. A known one has its new value, but can contain unknown members itself.
		if knownName, fieldType := fieldOf(structType, name); knownName != "" {
			newValue, isWritten := members[knownName]
			if !isWritten {
				continue
			}

			name = knownName
			value = mergeValue(fieldType, value, newValue)
		}

		changed = changed || !bytes.Equal(members[name], value)
		members[name] = value
	}

	return encodeIfChanged(members, changed, next)
}

// mergeList is mergeValue for a slice of structs. It merges each new element with the first unused old element that has
// the same identity.
func mergeList(elementType reflect.Type, old, next json.RawMessage) json.RawMessage {
	for elementType.Kind() == reflect.Pointer {
		elementType = elementType.Elem()
	}

	if elementType.Kind() != reflect.Struct {
		return next
	}

	var oldElements, elements []json.RawMessage
	if json.Unmarshal(old, &oldElements) != nil || json.Unmarshal(next, &elements) != nil || elements == nil {
		return next
	}

	oldByID := map[string][]json.RawMessage{}
	for _, element := range oldElements {
		if id := identityOf(elementType, element); id != "" {
			oldByID[id] = append(oldByID[id], element)
		}
	}

	changed := false
	for i, element := range elements {
		id := identityOf(elementType, element)
		if matches := oldByID[id]; len(matches) > 0 {
			elements[i] = mergeValue(elementType, matches[0], element)
			oldByID[id] = matches[1:]
			changed = changed || !bytes.Equal(elements[i], element)
		}
	}

	return encodeIfChanged(elements, changed, next)
}

// encodeIfChanged returns the JSON of merged if the merge has changed anything, and otherwise next as it was written.
// That way, repeating a write gives the same text.
func encodeIfChanged(merged any, changed bool, next json.RawMessage) json.RawMessage {
	if !changed {
		return next
	}

	text, err := json.Marshal(merged)
	if err != nil { // This does not happen, because the parts were parsed from JSON.
		return next
	}

	return text
}

// identityOf returns the values of an object's fields with the tag keep:"id", as a JSON list. It returns "" if the type
// has no such field, or the object cannot be decoded.
func identityOf(structType reflect.Type, object json.RawMessage) string {
	var idValues []any

	decoded := reflect.New(structType)
	for _, field := range reflect.VisibleFields(structType) {
		if field.Tag.Get("keep") != "id" {
			continue
		}

		// The object is decoded only once, and only if it has an identity.
		if idValues == nil && json.Unmarshal(object, decoded.Interface()) != nil {
			return ""
		}

		idValues = append(idValues, decoded.Elem().FieldByIndex(field.Index).Interface())
	}

	return string(encodeIfChanged(idValues, idValues != nil, nil))
}

// fieldOf returns the JSON name and the type of the field into which encoding/json reads a member, or "" and nil. Like
// that package, it compares names without regard to case.
func fieldOf(structType reflect.Type, member string) (string, reflect.Type) {
	for _, field := range reflect.VisibleFields(structType) {
		tag := field.Tag.Get("json")

		name, _, _ := strings.Cut(tag, ",")
		if name == "" {
			name = field.Name
		}

		// An embedded struct without a name in its tag is no member. Its own fields are visited in its place.
		isInlined := field.Anonymous && (tag == "" || tag[0] == ',')
		isMember := field.IsExported() && !isInlined && tag != "-"

		if isMember && strings.EqualFold(name, member) {
			return name, field.Type
		}
	}

	return "", nil
}
