package reasons

import "github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"

// lostVolumeEntries explains what to do about volumes that are lost or damaged. Codes from 3190 to 3199.
func lostVolumeEntries() []Entry {
	const rebuild = "kubectl mssql reinit NAME REPLICA"

	return []Entry{
		{
			Code:  "MSSQL3190",
			Name:  "VolumeLost",
			Title: "A volume is lost",
			Summary: "A server has lost its volume. The PVC or its PersistentVolume was deleted, the volume was " +
				"wiped, or it was local to a node that is gone. A replica can get its databases again from the " +
				"primary. A standalone instance, or a group that has no copy of its data left, stays down, because " +
				"the operator never starts it on empty volumes.",
			Steps: []Step{
				do("Bring the volume back: mount the right disk on its node, or bind its Released PersistentVolume "+
					"again. To see the volumes", kubectl("get", "pvc,pv")),
			},
			Look: []string{"kubectl mssql status NAME"},
			Do: []string{
				"If the group has a primary, rebuild the replica. If the replica's node is gone, first make sure " +
					"that the machine is off: " + rebuild,
				"If no copy of the data is left, look for the old PersistentVolumes. With reclaimPolicy Retain, they " +
					"still exist with all data, in the state Released. docs/tasks/rebuild-a-replica.md shows how to " +
					"use them again.",
				"If those volumes are gone too, restore a backup to a new server with the command in the message. To " +
					"restore under the same name, delete the resource and its remaining PVCs, and apply its manifest " +
					"with spec.restoreFrom.",
				"If an instance's volume seems wiped, first check on its node that the right disk is mounted.",
				"To start empty on purpose, delete the resource and its remaining PVCs, and create it again. For an " +
					"instance on a wiped volume, you only need to set the annotation that the message names.",
				"If the only copy is on a PVC that is being deleted, keep its pod running, because Kubernetes " +
					"deletes the PVC once the pod is gone. First set the reclaim policy of its PersistentVolume to " +
					"Retain, or take a backup. If the server has a backup store: kubectl mssql backup create NAME",
			},
			Meaning: Meaning{
				Impact:     ReplicaOut,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicRepair,
				Explains:   []string{"RolloutWaits"},
			},
		},
		{
			Code:  "MSSQL3191",
			Name:  "VolumeDamaged",
			Title: "A secondary has a damaged database",
			Summary: "A database on a secondary is SUSPECT, or SQL Server has recorded pages there that it could not " +
				"read and has not repaired. " +
				"The cause is usually the disk. No switchover goes to this replica. A failover goes to one with " +
				"damaged pages only if no intact replica can take over as safely.",
			Steps: []Step{
				do("Repair the replica's disk. If the database stays damaged, the replica must be rebuilt. "+
					"To see the errors", plugin("logs", atServer, atReplica, "--errorlog")),
			},
			Look: []string{"Run DBCC CHECKDB on the primary, to be sure that its copy is intact."},
			Do: []string{
				"Rebuild the replica on a new volume: " + rebuild,
				"If the error was transient and DBCC CHECKDB finds nothing on that replica, delete SQL Server's " +
					"record of the bad pages, the rows in msdb.dbo.suspect_pages, on that replica.",
			},
			Meaning: Meaning{
				Impact:     ReplicaOut,
				EndedBy:    v1alpha1.WaitsForUser,
				BlockTopic: v1alpha1.TopicRepair,
			},
		},
		{
			Code:  "MSSQL3192",
			Name:  "VolumeReplaced",
			Title: "A lost volume is replaced",
			Summary: "The operator has deleted the PVC of a lost volume, or gives a replica an empty volume. The " +
				"replica gets a new copy of the databases from the primary, and cannot become the primary until it " +
				"has caught up.",
			Look: []string{"kubectl mssql status NAME"},
			Do: []string{
				"With reclaimPolicy Retain the old PersistentVolume stays. Delete it when the replica is synchronized.",
			},
			Meaning: Meaning{
				Standing: NoFinding,
			},
		},
		{
			Code:  "MSSQL3197",
			Name:  "VolumesRetained",
			Title: "The volumes of a deleted namespace still have data",
			Summary: "The namespace was deleted and created again, and the PersistentVolumes of an earlier server " +
				"with this name still exist. They have every commit, so the operator creates no empty volumes " +
				"until you choose. The message names the volumes in its command.",
			Steps: []Step{
				do("To take the volumes back, have a cluster administrator run the command in the message. "+
					"To see the volumes", kubectl("get", "pv")),
				do("To start without that data, name the resource's metadata.uid. The old volumes are not deleted",
					kubectl("annotate", atKind, atServer, "--overwrite", v1alpha1.AnnotationAbandonVolumes+"=UID")),
			},
			Look:    []string{"kubectl mssql status NAME"},
			Meaning: Meaning{Impact: Impaired, EndedBy: v1alpha1.WaitsForUser, GitOps: StallsAtOnce},
		},
		{
			Code:  "MSSQL3194",
			Name:  "VolumeOfAnotherServer",
			Title: "A volume belongs to another replica",
			Summary: "A data volume was moved or copied from a group in another namespace or with another name, " +
				"or from another replica. SQL Server is not started on it, because it would connect to the " +
				"original replicas and interrupt their writes. The data on the volume is intact.",
			Steps: []Step{
				do("If the volume was mounted by mistake, give the pod its own volume back. To see the volumes",
					kubectl("get", "pvc")),
				do("To run the data as a separate server, name the original namespace and pod of the last primary",
					kubectl("annotate", atKind, atServer, "--overwrite",
						v1alpha1.AnnotationTakeOverVolume+"=NAMESPACE/POD")),
			},
			Look: []string{"kubectl mssql status NAME"},
			Do: []string{
				"You can also put that annotation into your manifest in Git.",
				"If the annotation has named the wrong volume, do not rebuild the replica that has the right one, " +
					"because a rebuild deletes its volume. The status prints how to start again from the right " +
					"volume.",
				"Once the server runs on the annotated volume, check the data, and then rebuild each other " +
					"replica: " + rebuild,
			},
			Meaning: Meaning{
				Impact:  ReplicaOut,
				EndedBy: v1alpha1.WaitsForUser,
				GitOps:  StallsSoon,
			},
		},
	}
}
