package lostvolumes

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// annotationOwnDatabases is on a replica's data and log PVCs. It is "true" or "false": whether the server had a
// database outside the group when it last responded. Unlike status.outsideDatabases, it covers ignored databases and
// restored copies.
const annotationOwnDatabases = v1alpha1.Group + "/own-databases"

// recordOwnDatabases updates annotationOwnDatabases for each replica that has listed its databases.
func (r *Reconciler) recordOwnDatabases(ctx context.Context, sc *scope.Scope, snapshot ag.Snapshot) error {
	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]

		lacksList := len(replica.Local.UserDatabases) == 0 && len(replica.Local.Databases) > 0
		if replica.Local.Reach != ag.ReachOK || lacksList {
			continue
		}

		hasOwn := slices.ContainsFunc(replica.Local.UserDatabases, func(db ag.UserDatabase) bool {
			return !db.InGroup && db.State != ag.DatabaseRestoring
		})
		if sc.Paused && !hasOwn { // During a pause, only what forbids a deletion is written.
			continue
		}

		for _, kind := range []v1alpha1.VolumeKind{v1alpha1.VolumeData, v1alpha1.VolumeLog} {
			key := client.ObjectKey{Namespace: sc.Server.Namespace, Name: kind.ClaimName(replica.Name)}
			claim := &corev1.PersistentVolumeClaim{}

			err := r.Get(ctx, key, claim)
			if err == nil {
				err = r.RecordFinding(ctx, sc, claim, annotationOwnDatabases, strconv.FormatBool(hasOwn))
			}

			if client.IgnoreNotFound(err) != nil {
				return fmt.Errorf("record the databases of %s: %w", replica.Name, err)
			}
		}
	}

	return nil
}

// holdForOwnDatabases returns a reason to keep these PVCs, unless seeding is known to bring back all their databases.
func holdForOwnDatabases(claims []*corev1.PersistentVolumeClaim) agops.Hold {
	for _, claim := range claims {
		switch hasOwn, err := strconv.ParseBool(claim.Annotations[annotationOwnDatabases]); {
		case err != nil:
			return agops.Hold{Why: "it is not known whether it has a database outside the group", NeedsPerson: true}
		case hasOwn:
			return agops.Hold{Why: "it had a database outside the group when it last responded", NeedsPerson: true}
		}
	}

	return agops.Hold{}
}
