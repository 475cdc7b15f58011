package check

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// checkMasterKeys warns of each declared master key of a server that was not checked, and returns the Secrets
// with their passwords.
// One that is known not to be ready is among the problems.
func (ch *Checker) checkMasterKeys(s *section, owner client.Object, all []v1alpha1.SQLServerDatabase) (secrets []string) {
	for i := range all {
		d := &all[i]
		if d.Namespace != owner.GetNamespace() ||
			d.Spec.ServerRef.Name != owner.GetName() ||
			d.Spec.MasterKeyPasswordSecretRef == nil {
			continue
		}

		secrets = append(secrets, d.Spec.MasterKeyPasswordSecretRef.Name)
		if c := meta.FindStatusCondition(d.Status.Conditions, v1alpha1.ConditionMasterKeyReady); c != nil &&
			c.Status == metav1.ConditionUnknown {
			s.addWarning(CodeVerdict, "master keys", d.DatabaseName()+": "+c.Message, ch.Self.Name+" explain "+c.Reason)
		}
	}

	slices.Sort(secrets)

	return slices.Compact(secrets)
}
