package status

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Certificate is one certificate in use, as the operator has last seen it.
type Certificate struct {
	// Kind is Endpoint, TDS, Manager, CA or PreviousCA.
	Kind string `json:"kind"`
	// Name is the replica that uses it, or the Secret of a CA.
	Name    string    `json:"name"`
	Expires time.Time `json:"expires"`
}

func certificatesOf(s *v1alpha1.CertificatesStatus) []Certificate {
	if s == nil {
		return nil
	}

	var list []Certificate
	for _, e := range s.Expiries {
		list = append(list, Certificate{Kind: string(e.Kind), Name: e.Name, Expires: e.Expires.UTC()})
	}

	return list
}
