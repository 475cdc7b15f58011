package create

import (
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// witnessEdition returns Express beside a paid edition and in a basic group, or "" for the group's own. A contained
// group keeps its own, because it is not known whether Express can join one.
func (o groupOptions) witnessEdition() v1alpha1.WitnessEdition {
	if (ag.EditionOf(o.Edition, "").IsPaid() || o.IsBasic()) && !o.Contained {
		return v1alpha1.WitnessExpress
	}

	return ""
}

// warnOfPaidWitness says why the witness of a created group runs a paid edition, if it does.
func (o *options) warnOfPaidWitness(object client.Object) {
	group, isGroup := object.(*v1alpha1.SQLServerAvailabilityGroup)
	if !isGroup || !o.settings.Witness || !ag.EditionOf(o.settings.Edition, "").IsPaid() {
		return
	}

	witness := group.ReplicaName(o.settings.Replicas)
	if group.IsExpressWitness(witness) {
		return
	}

	o.printWarning("the witness %s runs %s and may need a license: it is not known whether Express can join a "+
		"contained group; see %s",
		witness, o.settings.Edition, o.factory.Program().CommandWithoutNamespace("explain", "PaidWitness"))
}
