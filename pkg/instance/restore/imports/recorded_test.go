//go:build linux

package imports

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/foreign"
)

// recorded turns the folder of make test-real-data into the rows that the driver would return.
type recorded struct {
	*testing.T
	dir string
}

func (r recorded) must(err error) {
	r.Helper()

	if err != nil {
		r.Fatal(err)
	}
}

// content returns a file. UTF-16 is converted to UTF-8.
func (r recorded) content(name string) []byte {
	b, err := os.ReadFile(filepath.Join(r.dir, name))
	r.must(err)

	if wide, ok := bytes.CutPrefix(b, []byte("\xff\xfe")); ok {
		units := make([]uint16, len(wide)/2)
		r.must(binary.Read(bytes.NewReader(wide), binary.LittleEndian, units))

		return []byte(string(utf16.Decode(units)))
	}

	return b
}

// record has the text of an object's members under their names in lower case. An LSN does not fit a float.
type record map[string]string

func (rec *record) UnmarshalJSON(b []byte) error {
	var members map[string]any
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()

	err := d.Decode(&members)
	*rec = record{}
	for name, value := range members {
		if value != nil {
			(*rec)[strings.ToLower(name)] = fmt.Sprint(value)
		}
	}

	return err
}

// UnmarshalXML reads an object of PowerShell's Export-Clixml.
func (rec *record) UnmarshalXML(d *xml.Decoder, start xml.StartElement) error {
	var object struct {
		Parts []struct {
			Members []struct {
				N        string `xml:",attr"`
				Text     string `xml:",chardata"`
				ToString string
			} `xml:",any"`
		} `xml:",any"`
	}

	err := d.DecodeElement(&object, &start)
	*rec = record{}
	for _, part := range object.Parts {
		for _, m := range part.Members {
			(*rec)[strings.ToLower(m.N)] = cmp.Or(m.ToString, m.Text)
		}
	}

	return err
}

// row gives each column of RESTORE HEADERONLY its type: decimals are bytes of text, and GUIDs are in the
// order of the wire.
func (r recorded) row(rec record) columns {
	row := columns{}
	add := func(names string, convert func(string) (any, error)) {
		for name := range strings.FieldsSeq(names) {
			if text := rec[strings.ToLower(name)]; text != "" {
				value, err := convert(text)
				r.must(err)
				row[name] = value
			}
		}
	}
	add("DatabaseName ServerName", func(s string) (any, error) { return s, nil })
	add("FirstLSN LastLSN CheckpointLSN ForkPointLSN BackupSize", func(s string) (any, error) { return []byte(s), nil })
	add("Position BackupType SoftwareVersionMajor CompressedBackupSize", func(s string) (any, error) {
		return strconv.ParseInt(s, 10, 64)
	})
	add("IsCopyOnly", func(s string) (any, error) { return strconv.ParseBool(s) })
	add("BackupSetGUID FamilyGUID BindingID RecoveryForkID FirstRecoveryForkID DifferentialBaseGUID",
		func(s string) (any, error) {
			b, err := hex.DecodeString(strings.ReplaceAll(s, "-", ""))
			if err != nil || len(b) != 16 {
				return nil, fmt.Errorf("%q is not a GUID", s)
			}

			slices.Reverse(b[:4])
			slices.Reverse(b[4:6])
			slices.Reverse(b[6:8])

			return b, nil
		})
	add("BackupStartDate BackupFinishDate", func(s string) (any, error) {
		var ms int64
		if _, err := fmt.Sscanf(s, "/Date(%d)/", &ms); err == nil {
			return time.UnixMilli(ms).UTC(), nil
		}

		return time.Parse("2006-01-02T15:04:05", s)
	})

	return row
}

// history reads one of dbatools. A constant stands for the family and for forks that were not recorded, and a
// differential gets the full backup whose checkpoint it names.
func (r recorded) history(name string) (files []foreign.File) {
	var all struct{ Obj []record }
	if b := r.content("dbatools/" + name); strings.HasSuffix(name, ".xml") {
		r.must(xml.Unmarshal(b, &all))
	} else {
		r.must(json.Unmarshal(b, &all.Obj))
	}

	const constant = "00000000-0000-0000-0000-000000000001"

	fulls := map[string]string{}
	for _, rec := range all.Obj {
		if rec["type"] == "Database" {
			fulls[rec["checkpointlsn"]] = rec["backupsetid"]
		}
	}

	for i, rec := range all.Obj {
		for column, value := range map[string]string{
			"databasename":         rec["database"],
			"servername":           rec["sqlinstance"],
			"backupsetguid":        rec["backupsetid"],
			"backupstartdate":      rec["start"],
			"backupfinishdate":     rec["end"],
			"familyguid":           constant,
			"differentialbaseguid": fulls[rec["databasebackuplsn"]],
			"recoveryforkid":       cmp.Or(rec["lastrecoveryforkguid"], constant),
			"firstrecoveryforkid":  cmp.Or(rec["lastrecoveryforkguid"], constant),
			"backuptype": map[string]string{
				"Database":              "1",
				"Transaction Log":       "2",
				"Database Differential": "5",
			}[rec["type"]],
		} {
			rec[column] = cmp.Or(rec[column], value)
		}

		files = append(files, readAs(r.T, fmt.Sprint(rec["type"], " ", i), 1, unstriped, r.row(rec)))
	}

	return files
}

// headers reads the files of headers.json whose paths have a part. That stands for the server's name,
// which was not recorded.
func (r recorded) headers(part string) (files []foreign.File) {
	var all []struct {
		File                                     string
		Bytes, FamilyCount, FamilySequenceNumber int64
		Sets                                     [1]record
	}
	r.must(json.Unmarshal(r.content("headers.json"), &all))

	for _, f := range all {
		if rec := f.Sets[0]; strings.Contains(f.File, part) {
			rec["servername"], rec["compressedbackupsize"] = part, rec["backupsize"]
			files = append(files, readAs(r.T, f.File, f.Bytes, columns{
				"FamilyCount":          f.FamilyCount,
				"FamilySequenceNumber": f.FamilySequenceNumber,
			}, r.row(rec)))
		}
	}

	if len(files) == 0 {
		r.Fatalf("headers.json has no file with %s", part)
	}

	return files
}
