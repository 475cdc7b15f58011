package backup

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// configurationErrors are the failures of a store that waiting does not cure.
var configurationErrors = []store.Reason{
	store.ReasonKey, store.ReasonDenied, store.ReasonCertificate, store.ReasonNoBucket, store.ReasonRegion,
	store.ReasonProtocol,
	store.ReasonDNS, store.ReasonClock,
}

// waitForEffects waits for the effects of the change. encrypts is true if it gives the operator something
// new to encrypt.
func (o *configureOptions) waitForEffects(
	ctx context.Context,
	r *change.Result,
	newStore, newSecret, encrypts bool,
) error {
	t := o.StartProgress(r)
	policy := o.ServerSpec().Backup
	defer t.Stop()
	t.Done("spec.backup changed")
	// the first backups wait for the certificate, so only the access can be checked now
	held := newStore && policy.Encrypts()
	err := o.awaitPolicy(ctx, t, r, newStore && !held, newSecret || held)
	if err == nil && encrypts && o.keyWait == "" {
		if err = backups.FollowEncryption(ctx, &o.Call, t, r, "", ""); err == nil && held {
			err = o.awaitPolicy(ctx, t, r, true, false)
		}
	}

	switch {
	case o.keyWait != "":
		r.Reason = cmp.Or(r.Reason, v1alpha1.ReasonRecoveryKeyNotSaved)
		t.Warn("%s:%s", o.keyWait, backups.SaveKey(o.Factory.Program(), o.Name))
	case err == nil && newStore && cluster.HasRecoveryKey(policy) && !encrypts:
		t.Warn("save the recovery key outside the cluster: %s", o.Command("backup key", o.Name))
	}

	return err
}

// awaitPolicy waits until the operator has accepted the policy and, for a new store, until the first full
// backups are in it. For another Secret, it waits for the store's answer. For other changes, a report
// cannot show that the new policy applies.
func (o *configureOptions) awaitPolicy(
	ctx context.Context,
	t *change.Progress,
	r *change.Result,
	newStore, newSecret bool,
) error {
	managers, err := backups.Managers(&o.Call)
	if err != nil {
		return err
	}

	r.Result = change.ResultRunning

	return backups.Follow(ctx, &o.Call, t, func(s backups.Server) (bool, error) {
		if s.ObservedGeneration < s.GetGeneration() {
			t.Step("waiting for the operator to accept the policy")
			return false, nil
		}

		if c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionConfigured); c != nil &&
			c.Status == metav1.ConditionFalse &&
			advice.RejectsBackupPolicy(c.Message) {
			return true, exit.Errorf(exit.Refused, "correct that, and check: "+o.Command("status", o.Name),
				"the operator cannot use the policy: %s", c.Message)
		}

		switch {
		case (!newStore && !newSecret) || !s.Spec.Backup.Managed():
			r.Result = change.ResultDone
		case o.Wait:
			return o.checkManagerResponse(
				t, r, s, cluster.AskManagers(ctx, managers, o.Namespace, s.Pods[:1])[s.Pods[0]], newSecret,
			)
		}

		t.Done("the operator has accepted the policy; to see its effect: %s", o.Command("status", o.Name))

		return true, nil
	})
}

func takesNoBackups(a cluster.Answer) bool {
	return errors.Is(a.Err, cluster.ErrOldManager) || (a.Err == nil && a.Report.Level < ag.LevelBackups)
}

// checkManagerResponse judges the answer of the instance manager that takes the backups.
func (o *configureOptions) checkManagerResponse(
	t *change.Progress,
	r *change.Result,
	s backups.Server,
	a cluster.Answer,
	newSecret bool,
) (bool, error) {
	pod, place, summary := s.Pods[0], s.Spec.Backup.Store.Location().Digest(), a.Report.Backups
	switch {
	case errors.Is(a.Err, cluster.ErrManagersForbidden):
		if newSecret {
			r.Result = change.ResultDone
		}

		t.Warn("the backups are not checked, because %v; see: %s", a.Err, o.Command("status", o.Name))

		return true, nil
	case takesNoBackups(a):
		return true, exit.Errorf(exit.Incompatible, "backups begin after: "+o.Command("restart", o.Name),
			"the policy is set, but no backups are taken: %s runs an older instance manager", pod)
	case a.Err != nil:
		t.Step("waiting for %s to respond", pod)
	case o.Instance == nil && a.Report.Role != ag.RolePrimary:
		t.Step("waiting for a primary")
	case summary == nil || summary.Mode != backup.ModeManaged || summary.Place != place:
		t.Step("waiting for %s to receive the policy", pod)
	case newSecret:
		return o.checkNewCredentials(t, r, summary, credentialsOrigin(s.Spec.Backup.Store))
	default:
		return o.checkFirstBackups(t, r, summary)
	}

	return false, nil
}

func (o *configureOptions) checkFirstBackups(t *change.Progress, r *change.Result, s *backup.Summary) (bool, error) {
	for _, p := range s.Problems {
		if err := showProblem(t, r, p); err != nil {
			return true, err
		}
	}

	switch {
	case s.Running != nil && s.Waiting > 0:
		t.Step("%s: %s %d%%", backups.Printable(s.Running.Database), s.Running.Step, s.Running.Percent)
	case !s.Known:
		t.Step("waiting for %s to respond", s.Store)
	case s.Waiting > 0:
		t.Step("waiting for the first full backup of %s", humanize.Count(s.Waiting, "database"))
	default:
		r.Result = change.ResultDone
		t.Done("%s backed up to %s, archive %s", humanize.Count(s.Databases, "database"), s.Store, s.Archive)
		warnOfVersions(t, s)

		return true, nil
	}

	return false, nil
}

// credentialsOrigin is that of the credentials which the operator makes for a store.
func credentialsOrigin(s *v1alpha1.StoreSpec) string {
	if keys, _ := s.References(); keys != nil {
		return "Secret " + keys.Name
	}

	return ""
}

// checkNewCredentials reads only the answer to the new credentials. The summary's problems can be those
// of the old ones.
func (o *configureOptions) checkNewCredentials(
	t *change.Progress,
	r *change.Result,
	s *backup.Summary,
	origin string,
) (bool, error) {
	switch a := s.Access; {
	case a == nil:
		t.Warn("the new credentials are not checked, because the instance manager is older; to try them: %s",
			o.Command("backup create", o.Name))
	case !a.Checked || a.Origin != origin:
		t.Step("waiting for %s to accept the new credentials", s.Store)
		return false, nil
	default:
		if p := a.Problem; p != nil {
			if err := showProblem(t, r, *p); err != nil || p.Reason != backup.ReasonDeleteRefused {
				return err != nil, err
			}
		}

		t.Done("%s accepts the new credentials", s.Store)
		warnOfVersions(t, s)
	}

	r.Result = change.ResultDone

	return true, nil
}

// showProblem returns a mistake as an error, and warns of any other problem.
func showProblem(t *change.Progress, r *change.Result, p backup.Problem) error {
	if slices.Contains(configurationErrors, store.Reason(p.Reason)) {
		r.Reason = p.Reason
		return exit.Errorf(exit.Unexpected, p.Remedy, "the policy is set, but backups fail: %s", p.Message)
	}

	t.Warn("%s", strings.TrimSuffix(p.Message+"; "+p.Remedy, "; "))

	return nil
}

func warnOfVersions(t *change.Progress, s *backup.Summary) {
	if s.Access != nil && s.Access.Versioned {
		t.Warn("%s keeps deleted backups as old versions; retention frees no space without a lifecycle rule "+
			"that expires those", s.Store)
	}
}
