package released

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
)

// Loss is a member of a JSON value that another one lacks.
type Loss struct{ Path, How string }

// Lost lists what of the first value is not in the second; more may be there.
func Lost(then, now any) []Loss { return lost(nil, "", then, now) }

func lost(out []Loss, at string, then, now any) []Loss {
	switch x := then.(type) {
	case map[string]any:
		y, ok := now.(map[string]any)
		if !ok {
			return append(out, Loss{Path: at, How: "it was an object and is " + short(now)})
		}

		for _, k := range slices.Sorted(maps.Keys(x)) {
			v := x[k]
			if w, ok := y[k]; ok {
				out = lost(out, at+"."+k, v, w)
			} else if !empty(v) {
				out = append(out, Loss{Path: at + "." + k, How: "it is gone; it was " + short(v)})
			}
		}
	case []any:
		y, ok := now.([]any)
		if !ok || len(x) != len(y) {
			return append(out, Loss{Path: at, How: fmt.Sprintf("it was %s and is %s", short(then), short(now))})
		}

		for i := range x {
			out = lost(out, at+"[]", x[i], y[i])
		}
	default:
		if fmt.Sprint(then) != fmt.Sprint(now) {
			return append(out, Loss{Path: at, How: fmt.Sprintf("it was %s and is %s", short(then), short(now))})
		}
	}

	return out
}

// empty values mean the same as none at all.
func empty(v any) bool {
	switch x := v.(type) {
	case nil:
		return true
	case string:
		return x == ""
	case bool:
		return !x
	case float64:
		return x == 0
	case int64:
		return x == 0
	case []any:
		return len(x) == 0
	case map[string]any:
		for _, e := range x {
			if !empty(e) {
				return false
			}
		}

		return true
	}

	return false
}

func short(v any) string {
	b, err := json.Marshal(v)
	if err != nil {
		return fmt.Sprint(v)
	}

	if len(b) > 120 {
		return string(b[:120]) + "…"
	}

	return string(b)
}
