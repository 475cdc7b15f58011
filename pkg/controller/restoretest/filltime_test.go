package restoretest

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// A slow disk takes 13 hours and 53 minutes to fill a terabyte.
func TestTimedOut_AllowsForFillingTheFilesOfEncryptedDatabases(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		encrypted, checking bool
		timeoutSeconds      int32
		still               time.Duration
		want                bool
	}{
		"while they are filled":    {encrypted: true, still: 17 * time.Hour},
		"after that time":          {encrypted: true, still: 18 * time.Hour, want: true},
		"without TDE":              {still: 4 * time.Hour, want: true},
		"during the checks":        {encrypted: true, checking: true, still: 4 * time.Hour, want: true},
		"with a limit in the spec": {encrypted: true, timeoutSeconds: 3600, still: time.Hour, want: true},
	} {
		g := group("demo")
		g.Spec.Backup.RestoreTest = &v1alpha1.RestoreTestSpec{TimeoutSeconds: c.timeoutSeconds}

		run := &v1alpha1.RestoreTestRun{
			StartedAt: metav1.NewTime(saturday),
			Databases: []v1alpha1.TestedDatabase{{Name: "orders", Bytes: 1e12, Encrypted: c.encrypted}},
		}
		if c.checking {
			run.Phase = v1alpha1.RestoreTestChecking
		}

		p := &pass{
			source: sourceOf(g),
			state: state{
				RestoreTestStatus: &v1alpha1.RestoreTestStatus{Current: run},
				now:               metav1.NewTime(saturday.Add(c.still)),
			},
		}

		if got := p.failTestIfTimedOut(); got != c.want {
			t.Errorf("%s: timed out: %t", name, got)
		}
	}
}
