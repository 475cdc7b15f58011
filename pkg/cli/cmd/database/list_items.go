package database

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// itemList collects the items of one server.
type itemList struct {
	survey
	items []Item
}

// buildItems returns the items of `database list`, sorted by name. It merges the replicas' inventories, the server's
// spec and status, and the SQLServerDatabase objects. If several of them give a reason for one database, the later one
// wins, except that an object does not replace the reason Stranded (the database is on secondaries only, outside the
// group).
func buildItems(s survey, objects []v1alpha1.SQLServerDatabase) []Item {
	l := &itemList{survey: s, items: []Item{}}
	l.addListedCopies()

	if s.Group != nil {
		l.addCopiesOfSilentReplicas()
		l.addGroupResource()
	} else if !s.hasListed(s.primary) {
		for _, name := range s.Instance.Status.InspectionCopies {
			l.itemFor(name).addCopy(Copy{Replica: s.primary})
		}
	}

	for i := range objects {
		l.itemFor(objects[i].DatabaseName()).addObject(&objects[i])
	}

	for _, database := range s.UnavailableDatabases() {
		item := l.itemFor(database.Name)
		item.Reason = database.Reason
		item.Message = database.Message()
	}

	for i := range l.items {
		l.completeItem(&l.items[i])
	}

	slices.SortFunc(l.items, func(a, b Item) int { return strings.Compare(a.Name, b.Name) })

	return slices.DeleteFunc(l.items, Item.isGone)
}

// itemFor returns the item of a database, and adds the item if it is missing. A name matches in any case, unless an
// item has exactly that name.
func (l *itemList) itemFor(name string) *Item {
	if !slices.ContainsFunc(l.items, func(item Item) bool { return item.Name == name }) {
		if i := slices.IndexFunc(l.items, func(item Item) bool { return strings.EqualFold(item.Name, name) }); i >= 0 {
			return &l.items[i]
		}
	}

	return l.itemWithExactName(name)
}

// itemWithExactName is like itemFor, for a name that a server has listed. With a case-sensitive collation, two of its
// databases can differ in case only.
func (l *itemList) itemWithExactName(name string) *Item {
	i := slices.IndexFunc(l.items, func(item Item) bool { return item.Name == name })
	if i < 0 {
		i = len(l.items)
		l.items = append(l.items, Item{Name: name, Replicas: []string{}, Copies: []Copy{}})
	}

	return &l.items[i]
}

// addListedCopies adds the databases of each replica that has listed them.
func (l *itemList) addListedCopies() {
	for _, replica := range l.ReplicaNames() {
		for _, database := range l.inventories[replica].Databases {
			l.itemWithExactName(database.Name).addCopy(Copy{
				Replica:       replica,
				InGroup:       database.InGroup,
				State:         database.State,
				RecoveryModel: database.RecoveryModel,
				SizeBytes:     database.SizeBytes,
			})
		}
	}
}

// addCopiesOfSilentReplicas adds what the primary's report and the group's status know of the other replicas.
func (l *itemList) addCopiesOfSilentReplicas() {
	for _, reported := range l.reports[l.primary].Report.Copies {
		// The report is older than the primary's inventory, so it can have a database that has left the group since.
		onPrimary, _ := l.findDatabase(l.primary, reported.Database)
		if l.hasListed(reported.Replica) || (l.hasListed(l.primary) && !onPrimary.InGroup) {
			continue
		}

		// Only a copy with a synchronization state is listed.
		if item := l.itemFor(reported.Database); reported.Sync != "" {
			item.addCopy(Copy{Replica: reported.Replica, InGroup: true})
		}
	}

	for _, entry := range l.Group.Status.Unreplicated {
		if l.hasListed(entry.Replica) {
			continue
		}

		for _, name := range entry.Databases {
			l.itemFor(name).addCopy(Copy{Replica: entry.Replica})
		}
	}
}

// addGroupResource adds the databases that the group declares, and the reasons of those that are outside it.
func (l *itemList) addGroupResource() {
	for _, database := range l.Group.Status.OutsideDatabases {
		item := l.itemFor(database.Name)
		item.Reason = database.Reason
		item.Message = database.Message
	}

	for _, database := range l.Group.Spec.Databases {
		l.itemFor(database.Name).DeclaredBy = "spec.databases"
	}

	if contained := ag.Contained(l.Group.Contained()); contained != "" {
		l.itemFor(contained.Master()).DeclaredBy = "spec.contained"
		l.itemFor(contained.MSDB()).DeclaredBy = "spec.contained"
	}
}

// completeItem sets the fields that follow from an item's copies.
func (l *itemList) completeItem(item *Item) {
	order := l.ReplicaNames()
	slices.SortStableFunc(item.Copies, func(a, b Copy) int {
		return slices.Index(order, a.Replica) - slices.Index(order, b.Replica)
	})

	isOfGroup := slices.ContainsFunc(item.Copies, func(c Copy) bool { return c.InGroup })

	for i, c := range item.Copies {
		item.Copies[i].LastBackup = l.findLastBackup(item.Name, c)

		// As in status.unreplicated, a copy that is being restored, or is a broken one of the group's database, has no
		// data of its own.
		isBroken := isOfGroup && l.hasListed(c.Replica) && c.State != ag.DatabaseOnline
		hasOwnData := c.State != ag.DatabaseRestoring && !isBroken

		if c.InGroup {
			item.Replicas = append(item.Replicas, c.Replica)
		} else if l.Group != nil && hasOwnData {
			item.OnlyOn = append(item.OnlyOn, c.Replica)
		}
	}

	item.UnknownOn = l.silentReplicas()
	item.rows = l.buildRows(*item)
}

func (item *Item) addCopy(c Copy) { item.Copies = append(item.Copies, c) }

// addObject adds what the database's SQLServerDatabase object says.
func (item *Item) addObject(object *v1alpha1.SQLServerDatabase) {
	item.object = object
	item.DeclaredBy = object.Name
	item.Differences = object.Status.Differences
	item.Import = status.ImportOf(object)

	ready := meta.FindStatusCondition(object.Status.Conditions, v1alpha1.ConditionReady)
	if ready != nil && ready.Status != "True" && item.Reason != v1alpha1.ReasonStranded {
		item.Reason = ready.Reason
		item.Message = ready.Message
	}
}

// isGone reports whether the database was dropped, and only an outdated status or an object that is being deleted
// still names it.
func (item Item) isGone() bool {
	isDeclared := item.DeclaredBy != "" && (item.object == nil || item.object.DeletionTimestamp == nil)

	return !isDeclared && len(item.Copies) == 0 && len(item.UnknownOn) == 0
}
