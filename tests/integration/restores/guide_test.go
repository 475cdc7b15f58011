//go:build linux

package restores

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math/big"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/backups/serverbackup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
)

// manifest has the members that RESTORE.txt names. The reader uses no code of the product.
type manifest struct {
	Database, Kind, SetGUID, BaseGUID, FirstLSN, LastLSN, LastFork, Encryptor string

	End, Finish time.Time
	Files       []struct {
		Key, SHA256 string
		Bytes       int
	}
}

func lsn(text string) *big.Int {
	n, _ := new(big.Int).SetString(text, 10)
	return n
}

// reader is a person with the files of an archive and another server.
type reader struct {
	t      *testing.T
	files  *storetest.Memory
	server *Rig
	// statements are those of the guide, in order.
	statements []string
}

func (r reader) manifests(folder string) (all []manifest) {
	for _, key := range r.files.Keys() {
		if strings.HasPrefix(key, ArchiveID+"/catalog/orders") && strings.Contains(key, "/"+folder+"/") {
			text, _ := r.files.Peek(key)
			var m manifest
			r.server.Must(json.Unmarshal(text, &m))

			if m.Database == "orders" {
				all = append(all, m)
			}
		}
	}

	return all
}

// copy puts the file of a backup where the server can read it.
func (r reader) copy(m manifest) string {
	data, _ := r.files.Peek(ArchiveID + "/" + m.Files[0].Key)
	if len(data) != m.Files[0].Bytes || fmt.Sprintf("%x", sha256.Sum256(data)) != m.Files[0].SHA256 {
		r.t.Errorf("%s is not what its manifest says", m.Files[0].Key)
	}

	path := r.t.TempDir() + "/backup"
	r.server.Must(os.WriteFile(path, data, 0o600))

	return path
}

func (r reader) restore(name string, at time.Time) {
	fill := func(statement int, m manifest) string {
		text := strings.NewReplacer("<new name>", name, "<T>",
			at.UTC().Format("2006-01-02T15:04:05.000")).Replace(r.statements[statement])

		return regexp.MustCompile(`<\w+ backup>`).ReplaceAllStringFunc(text, func(string) string { return r.copy(m) })
	}
	// Steps 1 and 2. All backups have one epoch and one fork, so step 3 sets none aside.
	logs := r.manifests("l")
	data := r.manifests("d")
	last := logs[slices.IndexFunc(logs, func(m manifest) bool { return !m.End.Before(at) })]

	// Step 4.
	data = slices.DeleteFunc(data, func(m manifest) bool { return m.Finish.After(at) })

	start := slices.MaxFunc(data, func(a, b manifest) int { return a.Finish.Compare(b.Finish) })
	full := start
	if start.Kind == "Differential" {
		full = data[slices.IndexFunc(data, func(m manifest) bool { return m.SetGUID == start.BaseGUID })]
	}

	var moves []string
	const move = "MOVE N'<logical name>' TO N'<new file>'"
	for i, row := range r.server.Run("%s", fill(0, full)) {
		moves = append(moves, strings.NewReplacer(
			"<logical name>", row.Text("LogicalName"), "<new file>", fmt.Sprintf("/var/opt/mssql/data/%s.%d", name, i),
		).Replace(move))
	}

	r.server.Run("%s", strings.Replace(fill(1, full), move, strings.Join(moves, ", "), 1))

	// Step 5.
	if start.Kind == "Differential" {
		r.server.Run("%s", fill(2, start))
	}

	// Step 6.
	for p := lsn(start.LastLSN); p.Cmp(lsn(last.LastLSN)) < 0; {
		next := logs[slices.IndexFunc(logs, func(m manifest) bool {
			return lsn(m.FirstLSN).Cmp(p) <= 0 && p.Cmp(lsn(m.LastLSN)) < 0
		})]
		if next.Finish.Before(at) {
			r.server.Run("%s", fill(3, next))
		} else {
			r.server.Run("%s", fill(4, next))
		}

		p = lsn(next.LastLSN)
	}

	// Step 7.
	r.server.Run("%s", fill(5, last))
}

func TestGuide_RestoresWithTheFilesAndTSQLAlone(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "..L.D..L.L.F.L")
	guide, _ := w.memory.Peek(ArchiveID + "/RESTORE.txt")

	other := &world{Rig: New(t, storetest.New()), t: t}
	r := reader{
		t:          t,
		files:      w.memory,
		server:     other.Rig,
		statements: regexp.MustCompile(`(?m)^ +RESTORE .*;$`).FindAllString(string(guide), -1),
	}
	if len(r.statements) != 6 {
		t.Fatalf("the guide has other statements than this test follows: %q", r.statements)
	}

	for row, at := range w.moments {
		name := fmt.Sprint("orders_", row)
		r.restore(name, at)
		other.has(name, row)
	}
}

func TestGuide_GetsTheCertificatesOutWithAgeJqAndOpenSSL(t *testing.T) {
	t.Parallel()

	for _, program := range []string{"age", "jq", "openssl"} {
		clients.Program(t, program, program)
	}

	key, _ := age.GenerateX25519Identity()
	files := storetest.New()
	source := New(t, files)
	other := New(t, storetest.New())
	source.Create("orders")
	source.Run("%s", tsql.CreateMasterKey("Fir5t-Passw0rd"))

	for row, kind := range []chain.Kind{chain.Full, chain.Log} { // with a rotation in between
		source.Certificate = fmt.Sprint("encryption_", row)
		source.Run("%s", tsql.CreateEncryptionCertificate(source.Certificate))
		source.Insert("orders", row)
		source.BackUp("orders", kind)
	}

	at := source.Insert("orders", 2)
	source.Insert("orders", 3)
	source.BackUp("orders", chain.Log)
	source.Must(serverbackup.NewSaver(source.Server, serverbackup.Deps{
		Epoch:           func() int64 { return 0 },
		LoginResourceOf: func(string) string { return "" },
		Restores:        func() (none ag.Restores) { return none },
	}).Save(t.Context(), spool.OwnStore{
		Remote: source.Remote,
		Policy: backup.Policy{Archive: ArchiveID, Recipient: key.Recipient().String()},
	}))

	dir := t.TempDir()
	source.Must(os.WriteFile(dir+"/recovery.key", []byte(key.String()+"\n"), 0o600))

	for _, name := range files.Keys() {
		if text, _ := files.Peek(name); strings.HasPrefix(name, ArchiveID+"/server/") {
			source.Must(os.WriteFile(dir+"/server.json", text, 0o600))
		}
	}

	guide, _ := files.Peek(ArchiveID + "/RESTORE.txt")

	steps := regexp.MustCompile(`(?m)^ {5}(jq|CREATE) .*$`).FindAllString(string(guide), -1)
	if len(steps) != 4 {
		t.Fatalf("the guide has other commands than this test follows: %q", steps)
	}

	shell := func(step int, thumbprint string) (string, error) {
		line := strings.NewReplacer(
			"<server file>", "server.json", "<key file>", "recovery.key", "<thumbprint>", thumbprint,
		).Replace(steps[step])
		cmd := exec.CommandContext(t.Context(), "sh", "-c", line)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()

		return string(out), err
	}
	if _, err := shell(0, "00"); err == nil {
		t.Error("step a succeeds for a certificate that the archive lacks")
	}

	r := reader{
		t:          t,
		files:      files,
		server:     other,
		statements: regexp.MustCompile(`(?m)^ +RESTORE .*;$`).FindAllString(string(guide), -1),
	}
	full := r.manifests("d")[0]
	if _, err := other.Try("RESTORE DATABASE early FROM DISK = " + tsql.Literal(r.copy(full))); err == nil ||
		!strings.Contains(err.Error(), "Cannot find server certificate") {
		t.Fatalf("a restore without the certificate: %v", err)
	}

	other.Run("%s", strings.Replace(steps[2], "<new password>", "Sec0nd-Passw0rd", 1))

	for _, m := range []manifest{full, r.manifests("l")[0]} {
		var printed [4]string
		for _, step := range []int{0, 1, 3} {
			var err error
			if printed[step], err = shell(step, m.Encryptor); err != nil {
				t.Fatalf("%s: %v: %s", steps[step], err, printed[step])
			}
		}

		if !strings.HasSuffix(strings.ReplaceAll(printed[1], ":", ""), "="+strings.ToUpper(m.Encryptor)+"\n") {
			t.Errorf("openssl prints %q for %s", printed[1], m.Encryptor)
		}

		other.Run("%s", printed[3])
	}

	r.restore("orders", at)

	if got := other.Rows("orders"); !slices.Equal(got, []int{0, 1, 2}) {
		t.Errorf("restored the rows %v", got)
	}
}
