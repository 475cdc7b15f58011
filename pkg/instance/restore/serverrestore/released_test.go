//go:build linux

package serverrestore

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

func TestReleased_RecoveriesAndStandbysAreReadWhole(t *testing.T) {
	t.Parallel()
	released.CheckSince(t, "0.3.0", "recovery", func(_ *testing.T, r *released.Release) {
		r.Keep("keys/record.json.txt", released.Keys("record.json", record{}))
		r.Keep("keys/inside.json.txt", released.Keys("inside.json", containedObjects{}))

		for name, read := range map[string]func(spool.Disk) (any, error){
			"record.json": func(disk spool.Disk) (any, error) { return readRecord(disk) },
			"inside.json": func(disk spool.Disk) (any, error) {
				return (&Recoverer{
					deps: Deps{Site: &spool.Site{Ports: spool.Ports{Disk: disk}}},
				}).readContainedObjects()
			},
			"server.json": func(disk spool.Disk) (any, error) {
				text, err := disk.Read(setFile)
				if err != nil {
					return nil, err
				}

				return serverset.Decode(text)
			},
		} {
			for _, file := range r.Glob("volume/*/spool/recovery/" + name) {
				content, err := read(spool.Directory(r.Spool(file)))
				r.KeepRead(name, r.Read(file), content, err)
			}
		}
	})
}
