package funcs

import (
	"strings"
	"unicode"
)

type likeToken struct {
	kind byte // 'c' character, '_' any, '%' any run, '[' set
	r    rune
	set  [][2]rune
	not  bool
}

// LikeMatch matches under the collation: case does not matter. It is linear in the product of the
// lengths: a % is retried from the last one only.
func LikeMatch(s, pattern string, escape rune) bool {
	toks, ok := likeTokens(pattern, escape)
	if !ok {
		return false
	}

	rs := []rune(s)
	i := 0
	j := 0

	star := -1
	mark := 0
	for i < len(rs) {
		switch {
		case j < len(toks) && toks[j].kind == '%':
			star = j
			mark = i
			j++
		case j < len(toks) && toks[j].matches(rs[i]):
			i++
			j++
		case star >= 0:
			mark++
			i = mark
			j = star + 1
		default:
			// trailing spaces of the value do not matter when the pattern is used up
			return j == len(toks) && strings.Trim(string(rs[i:]), " ") == ""
		}
	}

	for j < len(toks) && toks[j].kind == '%' {
		j++
	}

	return j == len(toks)
}

func (t *likeToken) matches(r rune) bool {
	switch t.kind {
	case '_':
		return true
	case 'c':
		return t.r == r || unicode.ToLower(t.r) == unicode.ToLower(r)
	case '[':
		l := unicode.ToLower(r)
		for _, x := range t.set {
			if l >= unicode.ToLower(x[0]) && l <= unicode.ToLower(x[1]) {
				return !t.not
			}
		}

		return t.not
	}

	return false
}

func likeTokens(p string, escape rune) ([]likeToken, bool) {
	rs := []rune(p)
	var out []likeToken
	for i := 0; i < len(rs); i++ {
		switch r := rs[i]; {
		case r == escape:
			if i+1 >= len(rs) {
				return nil, false
			}

			i++
			out = append(out, likeToken{kind: 'c', r: rs[i]})
		case r == '%':
			out = append(out, likeToken{kind: '%'})
		case r == '_':
			out = append(out, likeToken{kind: '_'})
		case r == '[':
			end := i + 1
			for end < len(rs) && rs[end] != ']' {
				end++
			}

			if end >= len(rs) {
				return nil, false // an unclosed set matches nothing
			}

			t := likeToken{kind: '['}
			set := rs[i+1 : end]
			if len(set) > 0 && set[0] == '^' {
				t.not = true
				set = set[1:]
			}

			for k := 0; k < len(set); k++ {
				if k+2 < len(set) && set[k+1] == '-' {
					t.set = append(t.set, [2]rune{set[k], set[k+2]})
					k += 2
				} else {
					t.set = append(t.set, [2]rune{set[k], set[k]})
				}
			}

			out = append(out, t)
			i = end
		default:
			out = append(out, likeToken{kind: 'c', r: r})
		}
	}

	return out, true
}
