package status

import (
	"cmp"
	"slices"

	utilversion "k8s.io/apimachinery/pkg/util/version"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

// olderOperatorFindings returns a finding if the operator is of an earlier minor release than the plugin, which then
// cannot tell that all is well.
func olderOperatorFindings(view server.View, in CommonInput) []diagnosis.Finding {
	operator, err := utilversion.ParseMajorMinor(cmp.Or(in.Operator, &Operator{}).Version)
	if err != nil {
		return unexplainedVerdictFindings(view)
	}

	plugin, err := utilversion.ParseMajorMinor(in.PluginVersion)
	if err != nil || !operator.LessThan(plugin) {
		return nil
	}

	program := in.Self
	program.Namespace = in.Operator.Namespace

	return []diagnosis.Finding{diagnosis.New(diagnosis.ReasonOperatorOlder, diagnosis.Impaired,
		"the operator "+in.Operator.Version+" is older than the plugin, so only the conditions tell what else is wrong",
		advice.Do("Upgrade the operator, or use the plugin of its version", program.Command("upgrade"))).ForUser()}
}

// unexplainedVerdictFindings returns a finding if the operator reports trouble for which its status has no cause. That
// shows an older operator to a user who may not read its version.
func unexplainedVerdictFindings(view server.View) []diagnosis.Finding {
	verdict := cmp.Or(*view.StatusFields().Diagnosis, &v1alpha1.Diagnosis{}).Verdict
	if verdict == "" || len(diagnosis.Of(view).Causes) > 0 {
		return nil
	}

	sentence := "the operator seems to be older than the plugin, so only the conditions explain its report: " + verdict

	return []diagnosis.Finding{diagnosis.New(diagnosis.ReasonOperatorOlder, diagnosis.Impaired, sentence,
		advice.Do("Use the plugin of the operator's version", "")).ForUser()}
}

// OtherManagers are the instance managers that run another version than the operator. A pod keeps its
// manager until it restarts.
type OtherManagers struct {
	Replicas []string `json:"replicas"`
	Versions []string `json:"versions"`
}

// managersOfOtherVersions lists the instance managers that run another version than the operator. That happens after an
// upgrade, until the pods restart. It returns nil if there is none, or if the operator's version is unknown.
func managersOfOtherVersions(operator *Operator, reports map[string]managerapi.Report) *OtherManagers {
	if operator == nil {
		return nil
	}

	// The operator's version is the tag of its image, which users can choose freely.
	if _, err := utilversion.ParseSemantic(operator.Version); err != nil {
		return nil
	}

	var others OtherManagers
	for replica, report := range reports {
		if report.Version != "" && report.Version != operator.Version {
			others.Replicas = append(others.Replicas, replica)
			others.Versions = append(others.Versions, report.Version)
		}
	}

	if len(others.Replicas) == 0 {
		return nil
	}

	slices.Sort(others.Replicas)
	slices.Sort(others.Versions)
	others.Versions = slices.Compact(others.Versions)

	return &others
}
