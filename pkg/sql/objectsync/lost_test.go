package objectsync_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

func TestLost_NamesWhatLaterPrimariesDoNotExplain(t *testing.T) {
	t.Parallel()

	type jobList = objectsync.ObjectList[ag.Job]

	inEpoch := func(epoch int64) []objectsync.Ref {
		return []objectsync.Ref{{Name: "nightly", LowerCaseName: "nightly", Epoch: epoch}}
	}
	formerPrimary := objectsync.Record{Epoch: 3, WasPrimary: true}

	for name, x := range map[string]struct {
		record objectsync.Record
		list   jobList
		isLost bool
	}{
		"no record of a change":          {record: formerPrimary, isLost: true},
		"an earlier change":              {record: formerPrimary, list: jobList{Touched: inEpoch(3)}, isLost: true},
		"a later change":                 {record: formerPrimary, list: jobList{Touched: inEpoch(4)}},
		"a later change, under 0.7.0":    {record: formerPrimary, list: jobList{Changed: inEpoch(4)}},
		"a job that has always differed": {record: formerPrimary, list: jobList{LeftAlone: inEpoch(1)}},
		"a secondary":                    {record: objectsync.Record{Epoch: 3}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			x.list.Objects = []ag.Job{{Name: "nightly"}}
			here := []ag.Job{{Name: "nightly", Description: "new"}}

			if lost := objectsync.Jobs.Lost(x.list, 4, here, x.record, objectsync.Sync); (lost != nil) != x.isLost {
				t.Errorf("lost %q", lost)
			}
		})
	}
}

func TestWithLostChanges_KeepsMoreNamesThanFitOneNotice(t *testing.T) {
	t.Parallel()

	var names, noted []string
	for i := range 45 {
		names = append(names, fmt.Sprint("app", i))
	}

	for _, notice := range (objectsync.Record{}).WithLostChanges(time.Unix(0, 0), names).Notices {
		noted = append(noted, notice.Names...)
	}

	if !slices.Equal(noted, names) {
		t.Errorf("noted %q", noted)
	}
}
