package status

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

// routingFinding says that the write Service does not route to the primary.
func routingFinding(in Input, primary string) diagnosis.Finding {
	where := "has no endpoints"
	if len(in.WritesLeadTo) > 0 {
		where = "routes to " + strings.Join(in.WritesLeadTo, ", ")
	}

	service := in.Group.ListenerName()
	endpoints := in.Self.Kubectl(
		"get endpointslices -n %s -l kubernetes.io/service-name=%s",
		in.Group.Namespace,
		service,
	)

	return diagnosis.New(v1alpha1.ReasonServiceLeadsElsewhere, diagnosis.WritesDown,
		fmt.Sprintf("Service %s %s, but the primary is %s", service, where, primary),
		advice.Look("If this lasts more than a minute, check the Service's endpoints", endpoints))
}
