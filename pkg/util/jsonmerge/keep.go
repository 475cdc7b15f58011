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

// Marshal encodes a value as JSON that replaces the stored oldJSON. It carries over the members of oldJSON that the
// value's type has no field for, so that an older release does not erase what a newer one has written.
//
// A member that has a field comes from the value alone, and is dropped if the value omits it. Nothing is carried over
// if oldJSON is not an object or a list.
func Marshal[T ~string | ~[]byte](oldJSON T, value any) ([]byte, error) {
	newJSON, err := json.Marshal(value)
	if err != nil {
		return nil, fmt.Errorf("write %T: %w", value, err)
	}

	goType := reflect.TypeOf(value)
	if len(oldJSON) == 0 || goType == nil || knowsAllMembers(goType, []byte(oldJSON)) {
		return newJSON, nil
	}

	return mergeValue(goType, []byte(oldJSON), newJSON), nil
}

// knowsAllMembers reports whether a Go type has a field for every member of the JSON text. That is nearly always so,
// and then nothing needs to be merged.
func knowsAllMembers(goType reflect.Type, text []byte) bool {
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()

	return d.Decode(reflect.New(goType).Interface()) == nil
}

var unmarshaler = reflect.TypeFor[json.Unmarshaler]()

// mergeValue returns newJSON plus those members of oldJSON that goType has no field for. It looks into structs and
// slices; for any other type it returns newJSON.
func mergeValue(goType reflect.Type, oldJSON, newJSON json.RawMessage) json.RawMessage {
	for goType.Kind() == reflect.Pointer {
		goType = goType.Elem()
	}

	switch {
	// A type that decodes itself, such as a time, stays as it is.
	case reflect.PointerTo(goType).Implements(unmarshaler):
	case goType.Kind() == reflect.Struct:
		return mergeObject(goType, oldJSON, newJSON)
	case goType.Kind() == reflect.Slice:
		return mergeList(goType.Elem(), oldJSON, newJSON)
	}

	return newJSON
}

// mergeObject returns the object newJSON plus those members of oldJSON that structType has no field for. It returns
// newJSON unchanged if the two describe different things, which their fields with the tag keep:"id" show.
func mergeObject(structType reflect.Type, oldJSON, newJSON json.RawMessage) json.RawMessage {
	var oldMembers, members map[string]json.RawMessage

	areObjects := json.Unmarshal(oldJSON, &oldMembers) == nil &&
		json.Unmarshal(newJSON, &members) == nil &&
		members != nil
	if !areObjects || identityOf(structType, oldJSON) != identityOf(structType, newJSON) {
		return newJSON
	}

	changed := false
	for _, name := range slices.Sorted(maps.Keys(oldMembers)) {
		value := oldMembers[name]

		// An unknown member is copied. A known one has its new value, but can contain unknown members itself.
		if knownName, fieldType := findFieldForMember(structType, name); knownName != "" {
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

	return encodeIfChanged(members, changed, newJSON)
}

// mergeList returns the list newJSON, in which each object has regained the members that elementType has no field for.
// They come from the object of oldJSON that has the same values in the fields with the tag keep:"id". Each old object
// is used at most once.
func mergeList(elementType reflect.Type, oldJSON, newJSON json.RawMessage) json.RawMessage {
	for elementType.Kind() == reflect.Pointer {
		elementType = elementType.Elem()
	}

	if elementType.Kind() != reflect.Struct {
		return newJSON
	}

	var oldElements, elements []json.RawMessage
	if json.Unmarshal(oldJSON, &oldElements) != nil || json.Unmarshal(newJSON, &elements) != nil || elements == nil {
		return newJSON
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

	return encodeIfChanged(elements, changed, newJSON)
}

// encodeIfChanged returns the JSON of merged, or newJSON if the merge has changed nothing. Encoding again could reorder
// the members, and a repeated write must give the same text.
func encodeIfChanged(merged any, changed bool, newJSON json.RawMessage) json.RawMessage {
	if !changed {
		return newJSON
	}

	text, err := json.Marshal(merged)
	if err != nil { // This does not happen, because the parts were parsed from JSON.
		return newJSON
	}

	return text
}

// identityOf returns a key by which an old and a new JSON object can be matched: the values of the fields with the tag
// keep:"id", as a JSON list. It returns "" if the type has no such field, or the object cannot be decoded.
func identityOf(structType reflect.Type, object json.RawMessage) string {
	idFields := slices.DeleteFunc(reflect.VisibleFields(structType), func(field reflect.StructField) bool {
		return field.Tag.Get("keep") != "id"
	})
	if len(idFields) == 0 {
		return ""
	}

	decoded := reflect.New(structType)
	if json.Unmarshal(object, decoded.Interface()) != nil {
		return ""
	}

	idValues := make([]any, 0, len(idFields))
	for _, field := range idFields {
		idValues = append(idValues, decoded.Elem().FieldByIndex(field.Index).Interface())
	}

	identity, err := json.Marshal(idValues)
	if err != nil {
		return ""
	}

	return string(identity)
}

// findFieldForMember returns the JSON name and the type of the field into which encoding/json reads a member, or "" and
// nil. Like that package, it compares names without regard to case.
func findFieldForMember(structType reflect.Type, member string) (string, reflect.Type) {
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
