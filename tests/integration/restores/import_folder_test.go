//go:build linux

package restores

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/windows"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// eachReading runs a test with both answers of SQL Server about a backup that lacks its end.
func eachReading(t *testing.T, test func(t *testing.T, m *move, startHasHeader bool)) {
	t.Parallel()

	for _, has := range []bool{false, true} {
		t.Run(fmt.Sprint("StartHasHeader=", has), func(t *testing.T) {
			t.Parallel()
			test(t, newMove(t, windows.Options{}, func(r *engine.Readings) { r.StartHasHeader = has }), has)
		})
	}
}

// month fills a folder with weekly full, daily differential and log backups of five databases.
func (m *move) month(folder string, logsADay int) {
	names := []string{"Billing", "HR", "Shop", "Stock", "Web"}
	for _, name := range names {
		m.old.Create(name, "FULL")
	}

	for m.rows = 0; m.rows < 30*(logsADay+1); m.rows++ {
		offset := time.Duration(m.rows) * 24 * time.Hour / time.Duration(logsADay+1)
		m.old.Exec(fmt.Sprintf("EXEC mssqlsim.fault @kind = N'clock', @offset = N'%s'", offset))
		m.old.Insert("Shop", m.rows)
		kind := windows.Log

		word := "LOG"
		bytes := int64(8 << 10)
		if m.rows%(7*(logsADay+1)) == 0 {
			kind = windows.Full
			word = "FULL"
			bytes = 1100 << 10
		} else if m.rows%(logsADay+1) == 0 {
			kind = windows.Differential
			word = "DIFF"
			bytes = 100 << 10
		}

		for _, name := range names {
			file := fmt.Sprintf("%[1]s/%[2]s/SQL01_%[1]s_%[2]s_%[3]s.bak", name, word,
				time.Now().UTC().Add(offset+time.Hour).Format("20060102_150405"))
			m.old.BackUp(name, kind, file)
			m.old.Inflate(file, bytes)
			m.ship(folder, file)
		}
	}
}

func TestImport_OfAMonthOfFiveDatabases_DownloadsLittleAndNothingTwice(t *testing.T) {
	t.Parallel()
	m := newMove(t, windows.Options{})
	m.month("all", long.Pick(1, 5))

	for _, readAll := range long.Pick([]bool{false}, []bool{false, true}) {
		var mu sync.Mutex
		requests := 0
		files := map[string]bool{}
		bytes := 0
		m.memory.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
			mu.Lock()
			defer mu.Unlock()

			if content, _ := m.memory.Peek(key); op == storetest.OpDownload {
				requests, files[key], bytes = requests+1, true, bytes+len(content)
			}

			return nil
		}})
		task := importOf(fmt.Sprint("all", readAll))
		task.Source.Database = "Shop"
		task.Import.Path = "all"
		task.Import.ReadAll = readAll
		a := m.await(task, done)
		m.has(task.Name, m.rows-1)
		total := 5 * m.rows
		ratio := float64(bytes) / float64(a.Restore.TotalBytes)
		t.Logf("%d downloads of %d of %d files, %.2f times the restored bytes", requests, len(files), total, ratio)

		switch {
		case requests != len(files):
			t.Errorf("with readAll %v: %v downloads of %v files, want one for each", readAll, requests, len(files))
		case readAll && requests != total:
			t.Errorf("with readAll %v: %v downloads, want all %v files", readAll, requests, total)
		case !readAll && ratio > 1.2:
			t.Errorf("with readAll %v: downloaded %v times the restored bytes, want at most 1.2", readAll, ratio)
		}

		if !readAll {
			m.says(a, fmt.Sprintf("%d of %d files were not read", total-requests, total), "--read-all")
		}

		if left, _ := m.Disk.List(""); len(left) > 0 {
			t.Errorf("the spool has %v", left)
		}
	}
}

func TestImport_ReadsALargeLastBackupWithAnotherName_UnlessNamesAreTrusted(t *testing.T) {
	t.Parallel()
	m := newMove(t, windows.Options{})
	m.old.Create("Shop", "FULL")
	m.old.Create("HR", "FULL")

	for i, b := range []struct {
		database, named string
		kind            windows.Kind
	}{
		{database: "HR", named: "HR", kind: windows.Full},
		{database: "Shop", named: "Shop", kind: windows.Full},
		{database: "Shop", named: "HR", kind: windows.Log},
	} {
		file := b.named + time.Now().UTC().Add(time.Duration(i-1)*time.Hour).Format("_20060102_150405.bak")
		m.old.Insert("Shop", i)
		m.old.BackUp(b.database, b.kind, file)
		m.old.Inflate(file, 1<<20)
		m.ship("all", file)
	}

	for trust, rows := range map[bool]int{false: 2, true: 1} {
		task := importOf(fmt.Sprint("all", trust))
		task.Source.Database = "Shop"
		task.Import.Path = "all"
		task.Import.TrustNames = trust
		m.await(task, done)
		m.has(task.Name, rows)
	}
}

func TestImport_ACutoverWithDataLoss_ReadsALastBackupWithAnotherName(t *testing.T) {
	t.Parallel()

	m := newMove(t, windows.Options{})
	m.old.Create("Shop", "FULL")
	m.old.Create("HR", "FULL")

	backUp := func(row int, database, named string, kind windows.Kind) {
		file := named + time.Now().UTC().Add(time.Duration(row-1)*time.Hour).Format("_20060102_150405.bak")
		m.old.Insert("Shop", row)
		m.old.BackUp(database, kind, file)
		m.old.Inflate(file, 1<<20)
		m.ship("all", file)
	}
	backUp(0, "HR", "HR", windows.Full)
	backUp(1, "Shop", "Shop", windows.Full)

	task := importOf("all")
	task.Source.Database = "Shop"
	task.Import.Follow = true
	m.await(task, `"following":true`)

	backUp(2, "Shop", "HR", windows.Log)
	task.Import.Cutover = &ag.ImportCutover{BackupName: "cutover 1", AllowDataLoss: true}
	m.await(task, done)

	m.has(task.Name, 2)
}

func TestImport_RefusesAnUnreadableBackupThatWasCopiedFirst(t *testing.T) {
	t.Parallel()
	m := newMove(t, windows.Options{})
	m.backUp(windows.Full, "f")
	m.backUp(windows.Log, "1")
	m.backUp(windows.Log, "2")
	last := m.old.Read("2")
	m.memory.Poke("s/2", last[:len(last)-20])
	m.ship("s", "f", "1")
	m.says(m.await(importOf("s"), refused), "2 has a backup without a readable header")
	m.clean("s")
}

func TestImport_DoesNotFillTheVolumeToReadAHeader(t *testing.T) {
	t.Parallel()
	m := newMove(t, windows.Options{})
	m.backUp(windows.Full, "f")
	m.old.Inflate("f", 2<<20)
	m.ship("s", "f")
	m.Disk.Limit.Store(&spool.Space{Total: 100 << 20, Free: 11 << 20})

	if m.says(m.await(importOf("s"), refused), "no room for a file of 2.0MB", "--storage 1Gi"); m.downloads.Load() > 0 {
		t.Error("the file was downloaded")
	}
}
