package secrets

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

func TestPasswordsAreMeasuredAgainstTheServersPolicy(t *testing.T) {
	t.Parallel()

	for password, want := range map[string]string{
		"YourStrong!Passw0rd": "", "Abcdefg1": "", "abcdefg1!": "", "ABCDEFG1!": "", "Abcdefgh!": "",
		"-$@'\"{}[]a1B":           "",
		strings.Repeat("aB1", 42): "",
		"":                        "empty",
		"aB1!":                    "fewer than 8",
		"abcdefgh":                "fewer than three",
		"abcdefg1":                "fewer than three",
		strings.Repeat("aB1", 43): "more than 128", "Abcdefg1\n!": "control character", "Abcdefg1\xff": "UTF-8",
		"Пароль123": "",
	} {
		got := passwordWeakness(password)
		if (want == "" && got != "") || !strings.Contains(got, want) {
			t.Errorf("%q: %q, want %q", password, got, want)
		}
	}

	if got := textfile.SharedPassword([]byte("Abcdefg1\r\n")); got != "Abcdefg1" {
		t.Errorf("one line end is not taken away: %q", got)
	}

	if got := textfile.SharedPassword([]byte("Abcdefg1\n\n")); got != "Abcdefg1\n" {
		t.Errorf("more than one line end was taken away: %q", got)
	}
}

func FuzzPasswordWeaknessNeverTellsThePassword(f *testing.F) {
	f.Add("aB1!")
	f.Add("hunter2hunter2")
	f.Fuzz(func(t *testing.T, password string) {
		if len(password) > 10 && strings.Contains(passwordWeakness(password), password) {
			t.Errorf("the explanation contains %q", password)
		}
	})
}

func TestGeneratedPasswordsAreAcceptedAndDiffer(t *testing.T) {
	t.Parallel()

	seen := map[string]bool{}
	for range 20 {
		p, err := NewPassword()
		if err != nil {
			t.Fatal(err)
		}

		if why := passwordWeakness(p); why != "" || seen[p] {
			t.Errorf("%s, seen %v", why, seen[p])
		}

		seen[p] = true
	}
}

func TestAWeakPasswordIsRefusedWithCauseAndRemedyAndWithoutBeingTold(t *testing.T) {
	t.Parallel()
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Name: "shop-secret"},
		Data:       map[string][]byte{"SA_PASSWORD": []byte("geheim")},
	}
	sc := &scope.Scope{}
	checkPasswordSecret(secret, "SA_PASSWORD", sc)

	if !sc.BlocksPodCreation || len(sc.Problems) != 1 || sc.Problems[0].Reason != v1alpha1.ReasonWeakPassword {
		t.Fatalf("%+v", sc.Problems)
	}

	m := sc.Problems[0].Sentence
	if strings.Contains(m, "geheim") || !strings.Contains(m, "shop-secret") || !strings.Contains(m, "8 to 128") {
		t.Error(m)
	}

	sc = &scope.Scope{}
	checkPasswordSecret(secret, "password", sc)

	if !sc.BlocksPodCreation || sc.Problems[0].Reason != v1alpha1.ReasonSecretKeyMissing {
		t.Errorf("%+v", sc.Problems)
	}
}

// Servers take the password of sa at their first start only. Later, a pod that was evicted must return.
func TestAPasswordThatBecomesWeakKeepsNoServerAway(t *testing.T) {
	t.Parallel()
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Name: "sa"},
		Data:       map[string][]byte{"password": []byte("simple")},
	}

	group := &v1alpha1.SQLServerAvailabilityGroup{}
	instance := &v1alpha1.SQLServerInstance{}
	for _, worked := range []bool{false, true} {
		group.Status.InitializationComplete = worked
		if worked {
			instance.Status.Version = "16.0.1"
		}

		for _, sc := range []*scope.Scope{
			scope.New(desired.For(group), group),
			scope.New(desired.For(instance), instance),
		} {
			checkPasswordSecret(secret, "password", sc)

			if sc.BlocksPodCreation == worked ||
				len(sc.Problems) != 1 ||
				sc.Problems[0].Reason != v1alpha1.ReasonWeakPassword {
				t.Errorf("%s that has worked: %v; no pods: %v, %+v",
					sc.Server.Kind, worked, sc.BlocksPodCreation, sc.Problems)
			}
		}
	}
}
