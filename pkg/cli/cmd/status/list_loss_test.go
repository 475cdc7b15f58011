package status_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
)

// addBackedUpInstance adds an instance whose manager reports some databases. Without any, the manager does not respond.
func addBackedUpInstance(t *testing.T, a *clitest.API, name string, databases ...backup.Restorable) {
	t.Helper()

	instance := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Namespace: "team-0", Name: name}}
	instance.Spec.Edition = "Standard"
	instance.Spec.Backup = &v1alpha1.BackupSpec{Store: &v1alpha1.StoreSpec{S3: &v1alpha1.S3StoreSpec{Bucket: "sql"}}}
	instance.Status.Phase = v1alpha1.PhaseRunning
	instance.Status.Version = "16.0.4195.2"
	instance.Status.Volume = &v1alpha1.VolumeStatus{UsedPercent: new(int32(20))}
	instance.Status.Volumes = []v1alpha1.NamedVolumeStatus{
		{Name: v1alpha1.VolumeLog, VolumeStatus: v1alpha1.VolumeStatus{UsedPercent: new(int32(65))}},
	}
	a.Add(t, instance)

	if len(databases) > 0 {
		text, _ := json.Marshal(managerapi.Report{
			Replica:    name + "-0",
			Backups:    &backup.Summary{Mode: backup.ModeManaged, Known: true, Databases: len(databases)},
			Restorable: databases,
			Now:        serverTime,
		})
		a.Page(name+"-0", v1alpha1.PortProbes, managerapi.PathReport, string(text))
	}
}

// serverTime is ahead of every local clock, so that it is the one that counts.
var serverTime = time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC)

func savedAgo(name string, age time.Duration) backup.Restorable {
	return backup.Restorable{Database: name, SavedUntil: serverTime.Add(-age)}
}

func TestList_ShowsThePossibleLossAndTheFullestVolume(t *testing.T) {
	t.Parallel()

	var hundred []backup.Restorable
	for i := range 100 {
		hundred = append(hundred, savedAgo(fmt.Sprint("db", i), time.Duration(i)*time.Second))
	}

	a := fleet(t, 1)
	addBackedUpInstance(t, a, "many", hundred...)
	addBackedUpInstance(
		t,
		a,
		"partly",
		savedAgo("a", time.Hour+time.Second),
		backup.Restorable{Limit: backup.LimitExcluded},
	)
	addBackedUpInstance(t, a, "new", savedAgo("a", time.Second), backup.Restorable{Limit: backup.LimitNoFullBackup})
	addBackedUpInstance(t, a, "silent")

	simple := savedAgo("simple", time.Hour)
	simple.Limit = backup.LimitNoLogBackups
	addBackedUpInstance(t, a, "mixed", simple, savedAgo("a", time.Second), backup.Restorable{Limit: backup.LimitUnread})

	out, errOut, err := run(t, a, "-A", "-o", "wide")
	if err != nil {
		t.Fatal(err, errOut)
	}

	for name, want := range map[string]string{
		"sales":  "no backups ? ?",
		"many":   "- 1m39s log 65% 16.0.4195.2 Standard",
		"partly": "1h1m, 1 excluded",
		"new":    "all of 1 database",
		"mixed":  "1h, others 1s, 1 unknown",
		"silent": "- ? log 65%",
	} {
		_, rest, _ := strings.Cut(out, "team-0/"+name+" ")
		if row, _, _ := strings.Cut(rest, "\n"); !strings.Contains(strings.Join(strings.Fields(row), " "), want) {
			t.Errorf("the row of %s lacks %q:\n%s", name, want, out)
		}
	}

	asked := 0

	for _, request := range a.Requests() {
		if strings.HasPrefix(request.Resource, "pods/") && strings.Contains(request.Name, "many") {
			asked++
		}
	}

	if asked != 1 {
		t.Errorf("%d requests to the server with 100 databases", asked)
	}
}
