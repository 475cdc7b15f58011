package released

import (
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
)

// Keys are the keys of a JSON document, by path, with their kinds.
func Keys(name string, of any) Facts {
	f := Facts{}
	addKeys(f, name, reflect.TypeOf(of), nil)

	return f
}

func addKeys(f Facts, at string, t reflect.Type, above []reflect.Type) {
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}

	if t == nil {
		f[at] = "anything"
		return
	}

	if p := reflect.PointerTo(t); p.Implements(reflect.TypeFor[json.Marshaler]()) ||
		p.Implements(reflect.TypeFor[encoding.TextMarshaler]()) {
		f[at] = "own text" // such as a time
		return
	}

	switch t.Kind() {
	case reflect.Struct:
		f[at] = "object"

		if slices.Contains(above, t) {
			return
		}

		above = append(above, t)
		for i := range t.NumField() {
			field := t.Field(i)
			tag, options, _ := strings.Cut(field.Tag.Get("json"), ",")
			switch {
			case tag == "-" || (!field.IsExported() && !field.Anonymous):
				continue
			case field.Anonymous && tag == "":
				addKeys(f, at, field.Type, above)
				continue
			case tag == "":
				tag = field.Name
			}

			key := at + "." + tag
			addKeys(f, key, field.Type, above)

			if !strings.Contains(options, "omit") {
				f[key+" always there"] = "yes"
			}
		}
	case reflect.Slice, reflect.Array:
		f[at] = "list"
		addKeys(f, at+"[]", t.Elem(), above)
	case reflect.Map:
		f[at] = "object"
		addKeys(f, at+"{}", t.Elem(), above)
	case reflect.String:
		f[at] = "text"
	case reflect.Bool:
		f[at] = "true or false"
	case reflect.Interface:
		f[at] = "anything"
	default:
		f[at] = "number"
	}
}
