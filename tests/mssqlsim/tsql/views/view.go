// Package views holds the catalog and management views over one [engine.Instance].
package views

import (
	"hash/fnv"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/sqltypes"
)

// value is one SQL value.
type value = sqltypes.Value

// Reader reads the instance for one session. It is only valid inside one call of Host.Do.
type Reader struct {
	In      *engine.Instance
	Now     time.Time // host time
	Session engine.SessionID
	// BackupName, if it is not empty, is the only name that the query wants of msdb.dbo.backupset.
	BackupName string
}

// Version returns the server's major version, and its full version as text.
func (rd *Reader) Version() (int, string) {
	text, _ := rd.In.Property("ProductVersion").(string)
	n := 0
	for i := 0; i < len(text) && text[i] >= '0' && text[i] <= '9'; i++ {
		n = n*10 + int(text[i]-'0')
	}

	return n, text
}

// DatabaseName returns the name of a database, "" if there is none.
func (rd *Reader) DatabaseName(id engine.DatabaseID) string {
	for _, d := range rd.In.Databases(rd.Now, rd.Session) {
		if d.DatabaseID == id {
			return d.Name
		}
	}

	return ""
}

// Column describes a column of a result set. Name is empty for an unnamed expression.
type Column struct {
	Name     string
	Type     sqltypes.Type
	Nullable bool
	Identity bool
	// Keyword is set if the column has the catalog's fixed collation instead of the server's.
	Keyword bool
	// CaseSensitive makes comparisons with the column tell upper from lower case.
	CaseSensitive bool
}

// View is a catalog or management view.
type View struct {
	Schema, Name string
	Columns      []Column
	// Read appends the view's rows to cells, one after the other, and tells how many columns each
	// has and how many rows there are. Columns that used does not mark are NULL, those behind the
	// last one that it marks are left out.
	Read func(rd *Reader, db engine.DatabaseID, used []bool, cells []value) (all []value, width, count int, err error)
	// home is the database that holds the view; 0 is every database.
	home engine.DatabaseID
	// Catalog views show the same as long as engine.Metadata is equal.
	Catalog bool
	// OpensDatabases is set if reading the view takes longer with each database.
	OpensDatabases bool
}

// ID returns the object id of the view: negative, as for SQL Server's system objects.
func (v *View) ID() int32 {
	h := fnv.New32a()
	h.Write([]byte(v.Schema + "." + v.Name))

	return -int32(h.Sum32()&0x3FFFFFFF) - 1
}

type viewMaker func(major int) *View

// newView defines a view over the rows that fetch returns. Columns of later versions of SQL Server are left out.
func newView[T any](
	schema, name string,
	fetch func(rd *Reader, db engine.DatabaseID) ([]T, error),
	cols ...col[T],
) viewMaker {
	return func(major int) *View {
		var columns []col[T]
		v := &View{
			Schema:         schema,
			Name:           name,
			OpensDatabases: strings.HasPrefix(name, "dm_hadr_database_replica_") || name == "database_recovery_status",
		}
		for _, c := range cols {
			if c.since > major {
				continue
			}

			columns = append(columns, c)
			v.Columns = append(v.Columns, Column{
				Name:     c.name,
				Type:     c.typ,
				Nullable: c.nullable,
				Keyword:  hasCatalogCollation(name, c.name, c.typ),
			})
		}

		v.Read = func(rd *Reader, db engine.DatabaseID, used []bool, cells []value) ([]value, int, int, error) {
			rows, err := fetch(rd, db)
			if err != nil {
				return cells, 0, 0, err
			}

			width := len(columns)
			for used != nil && width > 1 && !used[width-1] {
				width--
			}

			cells = slices.Grow(cells, len(rows)*width)
			for i := range rows {
				for j := range width {
					if used == nil || used[j] {
						cells = append(cells, columns[j].get(&rows[i]))
					} else {
						cells = append(cells, value{})
					}
				}
			}

			return cells, width, len(rows), nil
		}

		return v
	}
}

// hasCatalogCollation reports whether a column has the collation Latin1_General_CI_AS_KS_WS on every server. For
// database names that is not documented. It is assumed here, so that queries must work either way, except in
// the one view that is known to have the server's (FG 13).
func hasCatalogCollation(view, name string, t sqltypes.Type) bool {
	holdsKeyword := t.ID == sqltypes.Char || strings.HasSuffix(name, "_desc") || name == "permission_name"
	holdsDatabaseName := t.IsString() && strings.HasSuffix(name, "database_name") && name != "default_database_name"

	return holdsKeyword || (holdsDatabaseName && view != "availability_databases_cluster")
}

// asCatalogView marks a view that shows only metadata, so that it is not read again until that changes.
func asCatalogView(makeView viewMaker) viewMaker {
	return func(major int) *View {
		v := makeView(major)
		v.Catalog = true

		return v
	}
}

// Catalog is the views of one major version, by "schema.name" in lower case.
type Catalog map[string]*View

// catalogs are the views by major version.
var catalogs struct {
	mu sync.Mutex
	by map[int]Catalog
}

// ForVersion returns the views of a major version.
func ForVersion(major int) Catalog {
	catalogs.mu.Lock()
	defer catalogs.mu.Unlock()

	if m := catalogs.by[major]; m != nil {
		return m
	}

	m := Catalog{}
	for _, l := range [...][]viewMaker{
		groupViews(),
		serverViews(),
		securityViews(),
		objectViews(),
		informationViews(),
		backupViews(),
		spaceViews(),
		encryptionViews(),
		loadViews(),
		containerViews(),
		agentViews(),
	} {
		for _, makeView := range l {
			v := makeView(major)
			m[v.Schema+"."+v.Name] = v
		}
	}

	if catalogs.by == nil {
		catalogs.by = map[int]Catalog{}
	}

	catalogs.by[major] = m

	return m
}

// Find returns a view by lower-case schema and name, or nil if there is none.
func (c Catalog) Find(db engine.DatabaseID, schema, name string) *View {
	if schema == "" {
		schema = "dbo"
	}

	v := c[schema+"."+name]
	if v == nil || (v.home != 0 && v.home != db) {
		return nil
	}

	return v
}

// ByID returns a view by its object id, or nil if there is none.
func (c Catalog) ByID(id int32) *View {
	if id >= 0 {
		return nil
	}

	for _, v := range c {
		if v.ID() == id {
			return v
		}
	}

	return nil
}
