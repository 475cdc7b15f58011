package released

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// keepSchema compares two JSON schemas: what the old one accepted, the new one accepts,
// and it means the same.
func keepSchema(r *Release, at string, then, now map[string]any) {
	if now == nil {
		r.Broken(at, "it is gone")
		return
	}

	for _, word := range []string{
		"type", "default", "format", "pattern", "x-kubernetes-list-type", "x-kubernetes-list-map-keys",
		"x-kubernetes-int-or-string",
	} {
		a := then[word]

		b := now[word]
		loosened := (b == nil && (word == "pattern" || word == "format")) ||
			(word == "pattern" && strings.HasPrefix(fmt.Sprint(b), fmt.Sprint(a)+"|"))
		if !reflect.DeepEqual(a, b) && !loosened {
			r.Broken(at+" "+word, fmt.Sprintf("it was %s and is %s", short(a), short(b)))
		}
	}

	for _, word := range []string{"nullable", "x-kubernetes-preserve-unknown-fields"} {
		if then[word] == true && now[word] != true {
			r.Broken(at+" "+word, "it is gone")
		}
	}

	for _, word := range []string{"minimum", "minLength", "minItems", "minProperties"} {
		keepLimit(r, at, word, then[word], now[word], func(a, b float64) bool { return b <= a })
	}

	for _, word := range []string{"maximum", "maxLength", "maxItems", "maxProperties"} {
		keepLimit(r, at, word, then[word], now[word], func(a, b float64) bool { return b >= a })
	}

	if allowed := list(now["enum"]); allowed != nil {
		for _, v := range list(then["enum"]) {
			if !slices.Contains(allowed, v) {
				r.Broken(fmt.Sprintf("%s value %v", at, v), "it is refused now")
			}
		}

		if then["enum"] == nil {
			r.Broken(at+" enum", "every value was accepted, now only some are")
		}
	}

	for _, v := range list(now["required"]) {
		if !slices.Contains(list(then["required"]), v) {
			r.Broken(fmt.Sprintf("%s without %v", at, v), "that field is required now, and stored resources lack it")
		}
	}

	keepRules(r, at, then, now)

	old := object(then["properties"])
	fresh := object(now["properties"])
	for _, name := range slices.Sorted(maps.Keys(old)) {
		keepSchema(r, at+"."+name, object(old[name]), object(fresh[name]))
	}

	if items := object(then["items"]); items != nil {
		keepSchema(r, at+"[]", items, object(now["items"]))
	}

	if more := object(then["additionalProperties"]); more != nil {
		keepSchema(r, at+"{}", more, object(now["additionalProperties"]))
	} else if now["additionalProperties"] == false && then["additionalProperties"] != false {
		r.Broken(at+" additionalProperties", "unknown fields were accepted and are refused now")
	}
}

func keepLimit(r *Release, at, word string, then, now any, wider func(a, b float64) bool) {
	b, limited := number(now)
	a, was := number(then)
	if limited && (!was || !wider(a, b)) {
		r.Broken(at+" "+word,
			fmt.Sprintf("it was %s and is %s: values that were accepted are refused", short(then), short(now)))
	}
}

// keepRules: a new CEL rule may speak of a field that is new, and must begin with its absence.
func keepRules(r *Release, at string, then, now map[string]any) {
	rules := func(schema map[string]any) (out []string) {
		for _, v := range list(schema["x-kubernetes-validations"]) {
			if rule, ok := object(v)["rule"].(string); ok {
				out = append(out, rule)
			}
		}

		return out
	}
	old := rules(then)
	for _, rule := range rules(now) {
		// A rule that forbids the removal of a new field begins with oldSelf. It holds for every object
		// without that field, too.
		guard := strings.Replace(rule, "!has(oldSelf.", "!has(self.", 1)
		field, rest, ok := strings.Cut(strings.TrimPrefix(guard, "!has(self."), ")")
		parent, known := object(then["properties"])[field]
		// A new member of an old field is guarded after that field.
		if rest, nested := strings.CutPrefix(rest, " || !has(self."+field+"."); nested {
			member, _, _ := strings.Cut(rest, ")")
			_, known = object(object(parent)["properties"])[member]
		}

		// An old rule with a further alternative accepts all that it did.
		kept := slices.ContainsFunc(old, func(o string) bool { return rule == o || strings.HasPrefix(rule, o+" || ") })
		if !kept && (!ok || !strings.HasPrefix(guard, "!has(self.") || known) {
			r.Broken(at+" rule "+rule,
				"it is new and may refuse what was accepted; a rule about a new field NAME begins with !has(self.NAME)")
		}
	}
}

func object(v any) map[string]any {
	m, _ := v.(map[string]any)
	return m
}

func list(v any) []any {
	l, _ := v.([]any)
	return l
}

func number(v any) (float64, bool) {
	switch x := v.(type) {
	case float64:
		return x, true
	case int64:
		return float64(x), true
	}

	return 0, false
}
