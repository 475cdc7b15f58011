package database

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// unknownCell stands for a fact that no replica has told.
	unknownCell = "?"
	// namesInFoldedRow is the number of databases that a folded row names.
	namesInFoldedRow = 2
)

// listHeader has the titles of the cells that [formatRows] returns.
var listHeader = []string{"DATABASE", "REPLICAS", "STATE", "RECOVERY", "SIZE", "LAST BACKUP", "DECLARED BY", "REASON"}

// row is one database in the table: that of the group with all its copies, or one that a replica has for itself.
type row struct {
	rowTraits
	name, declaredBy string
	sizeBytes        *int64
	// lastBackupAt is zero if there is no backup, or if that is unknown. Its age is counted until now.
	lastBackupAt, now time.Time
}

// rowTraits is what rows must have in common to be folded into one.
type rowTraits struct {
	replicas, state, recoveryModel, reason string
	// declarationKind is declaredBy, except that it is the same for all objects.
	declarationKind string
	// isMissing is true for a declared database that no replica has.
	isMissing, hasWarnings     bool
	isSizeKnown, isBackupKnown bool
	backupNote                 string
}

// buildRows returns the rows of an item: one for its copies in the group, and one for each other copy.
func (s survey) buildRows(item Item) []row {
	var rows []row

	inGroup := slices.DeleteFunc(slices.Clone(item.Copies), func(c Copy) bool { return !c.InGroup })
	if len(inGroup) > 0 {
		lead := s.chooseLeadingCopy(inGroup)
		groupRow := s.newRow(item, lead)
		groupRow.replicas = strings.Join(item.Replicas, ", ")
		groupRow.state += s.describeOtherStates(lead, inGroup)
		rows = append(rows, groupRow)
	}

	for _, own := range item.Copies {
		if own.InGroup {
			continue
		}

		ownRow := s.newRow(item, own)
		if s.Group != nil {
			ownRow.replicas += " (not replicated)"
		}

		rows = append(rows, ownRow)
	}

	if len(rows) == 0 {
		rows = append(rows, s.newRowWithoutCopy(item))
	}

	return rows
}

// newRow returns the row of one copy.
func (s survey) newRow(item Item, of Copy) row {
	r := row{name: item.Name, declaredBy: item.DeclaredBy, sizeBytes: of.SizeBytes, now: s.now}
	r.rowTraits = rowTraits{
		replicas:        of.Replica,
		state:           cmp.Or(string(of.State), unknownCell),
		recoveryModel:   cmp.Or(of.RecoveryModel, unknownCell),
		reason:          item.Reason,
		declarationKind: item.DeclaredBy,
		hasWarnings:     len(item.listWarnings()) > 0,
		isSizeKnown:     of.SizeBytes != nil,
		isBackupKnown:   of.LastBackup != nil,
	}

	if item.object != nil {
		r.declarationKind = "their objects"
	}

	if of.LastBackup != nil {
		r.lastBackupAt = of.LastBackup.At
		r.backupNote = of.LastBackup.note()
	}

	return r
}

// newRowWithoutCopy returns the row of a database that no replica is known to have.
func (s survey) newRowWithoutCopy(item Item) row {
	r := s.newRow(item, Copy{Replica: unknownCell})
	if !slices.ContainsFunc(item.UnknownOn, func(replica string) bool { return !s.isWitness(replica) }) {
		r.isMissing = true
		r.replicas = ""
		r.state = "not found"
		r.recoveryModel = ""
	}

	return r
}

// chooseLeadingCopy returns the copy whose facts stand for a database in the group: the primary's, or else the first
// that is known.
func (s survey) chooseLeadingCopy(copies []Copy) Copy {
	lead := copies[0]
	for _, c := range copies {
		if s.hasListed(c.Replica) && (c.Replica == s.primary || !s.hasListed(lead.Replica)) {
			lead = c
		}
	}

	return lead
}

// describeOtherStates names the replicas on which a database of the group does not have the state of its leading copy,
// as in " (SUSPECT on demo-1, ? on demo-2)". It returns "" if there are none.
func (s survey) describeOtherStates(lead Copy, copies []Copy) string {
	if !s.hasListed(lead.Replica) {
		return ""
	}

	var others []string
	for _, c := range copies {
		if s.hasListed(c.Replica) && c.State != lead.State {
			others = append(others, cmp.Or(string(c.State), unknownCell)+" on "+c.Replica)
		}
	}

	for _, replica := range slices.DeleteFunc(s.silentReplicas(), s.isWitness) {
		others = append(others, unknownCell+" on "+replica)
	}

	if len(others) == 0 {
		return ""
	}

	return " (" + strings.Join(others, ", ") + ")"
}

// note returns what the table adds to the age of a backup, or "".
func (b LastBackup) note() string {
	isUnusable := b.Limit == backup.LimitNoFullBackup || b.Limit == backup.LimitNoCertificate

	switch {
	case b.Limit == backup.LimitExcluded:
		return " (excluded)"
	case b.Limit == backup.LimitCopy:
		return " (copy)"
	case isUnusable && !b.At.IsZero():
		return " (not restorable)"
	default:
		return ""
	}
}

// tabulate returns the cells of all rows of the items.
func tabulate(items []Item) [][]string {
	var table [][]string
	for _, r := range collectRows(items) {
		table = append(table, formatRows([]row{r}))
	}

	return table
}

// tabulateFolded is like tabulate, but gives equal rows one line if there are many rows.
func tabulateFolded(items []Item) [][]string {
	var table [][]string
	for _, alike := range backups.Fold(collectRows(items), row.isLike) {
		table = append(table, formatRows(alike))
	}

	return table
}

func collectRows(items []Item) []row {
	var rows []row
	for _, item := range items {
		rows = append(rows, item.rows...)
	}

	return rows
}

// isLike reports whether two rows may share a line.
func (r row) isLike(other row) bool {
	return r.rowTraits == other.rowTraits && backup.AreAlike(r.lastBackupAt, other.lastBackupAt, r.now)
}

// formatRows returns the cells of the line for one or more equal rows. It has their total size, and the oldest of their
// last backups.
func formatRows(rows []row) []string {
	var names []string
	var sizeBytes int64

	for _, r := range rows {
		names = append(names, r.name)
		if r.isSizeKnown {
			sizeBytes += *r.sizeBytes
		}
	}

	oldest := slices.MinFunc(rows, func(a, b row) int { return a.lastBackupAt.Compare(b.lastBackupAt) })
	declaredBy := oldest.declaredBy
	if len(rows) > 1 {
		declaredBy = oldest.declarationKind
	}

	return []string{
		humanize.Some(names, namesInFoldedRow), oldest.replicas, oldest.state, oldest.recoveryModel,
		oldest.formatSize(sizeBytes), oldest.formatLastBackup(), declaredBy, oldest.reason,
	}
}

func (r row) formatSize(totalBytes int64) string {
	switch {
	case r.isMissing:
		return ""
	case !r.isSizeKnown:
		return unknownCell
	default:
		return humanize.Size(totalBytes)
	}
}

func (r row) formatLastBackup() string {
	switch {
	case r.isMissing:
		return ""
	case !r.isBackupKnown:
		return unknownCell
	case r.lastBackupAt.IsZero():
		return "none" + r.backupNote
	default:
		return humanize.Age(max(0, r.now.Sub(r.lastBackupAt))) + " ago" + r.backupNote
	}
}
