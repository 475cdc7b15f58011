package certs

import (
	"errors"
	"testing"
)

func TestMemo_KeepsOnlySuccessesOfTheSameTwoTexts(t *testing.T) {
	t.Parallel()

	m := memo[string]{maxEntries: 3}
	for i, step := range []struct {
		a, b     string
		computes bool
	}{
		{a: "ab", b: "c", computes: true},
		{a: "ab", b: "c", computes: false},
		{a: "a", b: "bc", computes: true},
		{a: "ab", b: "d", computes: true},
		{a: "a", b: "bc", computes: false},
		{a: "fails", b: "", computes: true},
		{a: "fails", b: "", computes: true},
		{a: "full", b: "", computes: true},
		{a: "ab", b: "c", computes: true},
	} {
		computed := false
		got, err := m.getOrCompute([]byte(step.a), []byte(step.b), func() (string, error) {
			computed = true

			if step.a == "fails" {
				return "", errors.New("no")
			}

			return step.a + "/" + step.b, nil
		})
		switch {
		case computed != step.computes:
			t.Errorf("wrong use of the cache: step %d: %q, %v, computed %v", i, got, err, computed)
		case (err != nil) != (step.a == "fails"):
			t.Errorf("wrong error: step %d: %q, %v, computed %v", i, got, err, computed)
		case err == nil && got != step.a+"/"+step.b:
			t.Errorf("wrong result: step %d: %q, %v, computed %v", i, got, err, computed)
		}
	}
}
