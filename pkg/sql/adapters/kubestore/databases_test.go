package kubestore_test

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestDatabaseObjects_AreThoseOfTheGroup(t *testing.T) {
	t.Parallel()
	of := func(namespace, name, server, database string) *v1alpha1.SQLServerDatabase {
		d := &v1alpha1.SQLServerDatabase{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
		d.Spec.ServerRef.Name = server
		d.Spec.Name = database

		return d
	}
	c := fake.NewClientBuilder().WithScheme(scheme(t)).WithObjects(
		of("data", "orders", "demo", ""), of("data", "crm", "demo", "Crm 1"), of("data", "other", "test", ""),
		of("prod", "billing", "demo", "")).Build()
	got, err := kubestore.DatabaseObjects{Reader: c}.DatabaseObjects(t.Context(),
		ag.Key{Namespace: "data", Name: "demo"})
	slices.Sort(got)

	if err != nil || !slices.Equal(got, []string{"Crm 1", "orders"}) {
		t.Errorf("got %q, %v", got, err)
	}
}
