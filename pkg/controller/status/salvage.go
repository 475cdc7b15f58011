package status

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair"
)

// salvagedCopies returns the databases that a person has opened on a replica to save the commits that a forced failover
// has lost.
func (f GroupFacts) salvagedCopies(replica *ag.Replica) []string {
	primary := f.Report.Snapshot.Find(f.Holder())
	if primary == nil || !slices.Contains(f.replicasWithLostCommits(), replica.Name) {
		return nil
	}

	return repair.OpenedCopies(replica, primary)
}

// salvageBlocks returns a block for each replica with such a database. The setup reports the database only while the
// replica is a connected secondary, but the warning must stay until the replica is rebuilt.
func (f GroupFacts) salvageBlocks() (blocks []explainedBlock) {
	for i := range f.Report.Snapshot.Replicas {
		replica := &f.Report.Snapshot.Replicas[i]
		if names := f.salvagedCopies(replica); len(names) > 0 {
			why := f.commands().ExplainSalvage(replica.Name, names[0])

			block := f.explainBlocks([]ag.Block{ag.NewBlock(ag.ReasonCopyInTheWay, replica.Name, why)})[0]
			block.Topic = v1alpha1.TopicRepair // It is why the replica does not synchronize.
			blocks = append(blocks, block)
		}
	}

	return blocks
}

// isRepeatedBySalvage reports whether a block of the setup says the same as one of the salvage blocks.
func isRepeatedBySalvage(block v1alpha1.CurrentBlock, salvages []v1alpha1.CurrentBlock) bool {
	return slices.ContainsFunc(salvages, func(salvage v1alpha1.CurrentBlock) bool {
		return isOfSetup(block) && salvage.Reason == block.Reason && salvage.Replica == block.Replica
	})
}
