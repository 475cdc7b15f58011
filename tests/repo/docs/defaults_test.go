package docs

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// checkOneDefault compares what each verb creates with the smallest manifest that says the same. A safe value that only
// the plugin writes would leave the users of manifests without it.
func checkOneDefault(t *testing.T, cluster client.Client) {
	const (
		group    = "kind: SQLServerAvailabilityGroup\nspec:\n  acceptEula: 'Y'\n  replicas: [{}, {}, {}]\n"
		instance = "kind: SQLServerInstance\nspec:\n  acceptEula: 'Y'\n"

		storeFlags = " --backup-store s3://backups --backup-secret keys"
		store      = "  backup: {store: {s3: {bucket: backups, credentialsSecretRef: {name: keys}}}}\n"
	)

	// create writes these, because users should see them and choose.
	ownChoices := cmpopts.IgnoreMapEntries(func(field string, _ any) bool {
		return slices.Contains([]string{"resources", "readableSecondary"}, field)
	})

	for command, manifest := range map[string]string{
		"create ag demo --accept-eula":                    group,
		"create ag demo --accept-eula --database orders":  group + "  databases: [{name: orders}]\n",
		"create ag demo --accept-eula" + storeFlags:       group + store,
		"create instance demo --accept-eula":              instance,
		"create instance demo --accept-eula" + storeFlags: instance + store,
	} {
		created := withDefaults(t, cluster, sentBy(t, strings.Fields("kubectl mssql "+command)))
		smallest := withDefaults(t, cluster, "apiVersion: kubectl-mssql.io/v1alpha1\nmetadata: {name: demo}\n"+manifest)

		if diff := cmp.Diff(created, smallest, ownChoices); diff != "" {
			t.Errorf("%s: (-command +manifest)\n%s", command, diff)
		}
	}
}
