package main

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func (a *attempt) patch(group, text string) {
	a.must(a.Client.Patch(a.ctx, a.resource(group), client.RawPatch(types.MergePatchType, []byte(text))))
}

// encrypted waits until everything is encrypted with another certificate than the previous one, and
// returns its thumbprint.
func (a *attempt) encrypted(group, previous string) (thumbprint string) {
	a.eventually(func(context.Context) error {
		s := a.resource(group).Status
		c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionEncrypted)
		if c == nil || c.Status != metav1.ConditionTrue || s.Encryption == nil || s.Encryption.Certificate == previous {
			return fmt.Errorf("it is not encrypted with a new certificate: %v", c)
		}

		thumbprint = s.Encryption.Certificate

		return nil
	})
	a.expect("state and certificate of TDE",
		a.sql(group, "master",
			"SELECT CONCAT(encryption_state, N':', CONVERT(varchar(40), encryptor_thumbprint, 2)) AS state "+
				"FROM sys.dm_database_encryption_keys WHERE database_id = DB_ID(N'"+orders+"')"), "3:"+thumbprint)

	return thumbprint
}

func encryption(a *attempt) {
	const restored = "decrypted"

	g := a.backedUpGroup()
	if edition := a.sql(g, "master",
		"SELECT CONVERT(nvarchar(128), SERVERPROPERTY('Edition')) AS edition"); strings.Contains(edition, "Express") ||
		strings.Contains(edition, "Web") {
		a.end(skipped, edition+" has neither TDE nor encrypted backups")
	}

	a.begin(g)
	flags := a.restoreFlags(g)
	a.mssql("backup", "key", g, "--saved")
	a.patch(g, `{"spec":{"backup":{"encryption":true},"encryption":{"databases":["`+orders+`"]}}}`)
	first := a.encrypted(g, "")
	a.insert(g, 2)
	a.patch(g, fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.AnnotationReplaceCertificate, first))
	second := a.encrypted(g, first)
	a.insert(g, 3)
	a.replicated(g, orders, "1 2 3")
	a.waitRestorable(g)
	a.expect("certificate of the newest backup",
		a.sql(g, "master", "SELECT TOP (1) CONVERT(varchar(40), encryptor_thumbprint, 2) AS certificate "+
			"FROM msdb.dbo.backupset WHERE database_name = N'"+orders+"' ORDER BY backup_set_id DESC"), second)
	a.create(append([]string{"instance", restored}, flags...)...)
	a.hasRows(restored, orders, "1 2 3")
}
