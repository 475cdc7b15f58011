package filekind

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"strings"
	"testing"
)

func zipped(names ...string) string {
	var b bytes.Buffer

	w := zip.NewWriter(&b)
	for _, name := range names {
		_, _ = w.Create(name)
	}

	_ = w.Close()

	return b.String()
}

func wide(bom, text string, order binary.AppendByteOrder) string {
	b := []byte(bom)
	for _, r := range text {
		b = order.AppendUint16(b, uint16(r))
	}

	return string(b)
}

func TestOf(t *testing.T) {
	t.Parallel()
	var gz, tarred bytes.Buffer
	_ = gzip.NewWriter(&gz).Close()

	_ = tar.NewWriter(&tarred).WriteHeader(&tar.Header{Name: "Sales.bak"})
	const script = "USE [Größe]\r\nGO\r\n"
	for name, c := range map[string]struct {
		head string
		want Kind
	}{
		"a backup":                    {head: "TAPE\x00\x00\x03\x00", want: Backup},
		"a compressed backup":         {head: "MSSQLBAK\x02\x00", want: Backup},
		"a backup that holds a zip":   {head: "TAPE\x00" + zipped("model.xml"), want: Backup},
		"another tool's backup":       {head: "\x00\x01LS\x00 create table", want: Unknown},
		"zeros":                       {head: strings.Repeat("\x00", 1024), want: Unknown},
		"nothing":                     {head: "", want: Empty},
		"a bacpac":                    {head: zipped("model.xml", "Data/dbo.t/TableData-000-00000.BCP"), want: Bacpac},
		"a package with a long model": {head: zipped("model.xml"), want: Dacpac},
		"a zip":                       {head: zipped("Sales.bak"), want: Zip},
		"an empty zip":                {head: zipped(), want: Zip},
		"gzip":                        {head: gz.String(), want: Gzip},
		"tar":                         {head: tarred.String(), want: Archive},
		"7z":                          {head: "7z\xbc\xaf\x27\x1c\x00\x04", want: SevenZip},
		"a data file":                 {head: "\x01\x0f\x00\x00\x08\x02", want: DataFile},
		"a pointer": {
			head: "version https://git-lfs.github.com/spec/v1\r\noid sha256:00\r\n",
			want: GitLFS,
		},
		"a login page":             {head: "\n\n<!DOCTYPE html>\n<html>", want: WebPage},
		"a script":                 {head: script, want: Script},
		"a script with a BOM":      {head: "\xef\xbb\xbf" + script, want: Script},
		"a script of SSMS":         {head: wide("\xff\xfe", script, binary.LittleEndian), want: Script},
		"a script, big-endian":     {head: wide("\xfe\xff", script, binary.BigEndian), want: Script},
		"a script in Windows-1252": {head: "-- Gr\xf6\xdfe\r\nCREATE TABLE t (v int)\x1a", want: Script},
		"a table":                  {head: "id;name\n1;a\n", want: Text},
	} {
		got := Of([]byte(c.head))
		if got != c.want || (got.Problem() == "") != (got == Backup || got == Unknown) {
			t.Errorf("%s: kind %d with %q, want %d", name, got, got.Problem(), c.want)
		}
	}
}

func TestCutShort_OnlyWhereTheFormatProvesIt(t *testing.T) {
	t.Parallel()

	valid := append([]byte("TAPE"), make([]byte, 1020)...)
	valid[50], valid[51] = 'T'^'P', 'A'^'E'
	for name, c := range map[string]struct {
		head, tail string
		size       int64
		want       bool
	}{
		"ends within a block": {head: string(valid), tail: "rows", size: 70001, want: true},
		"ends with a block":   {head: string(valid), tail: "rows", size: 70144, want: true},
		"is padded with zeros": {
			head: string(valid),
			tail: "SFMB" + strings.Repeat("\x00", TailBytes-4),
			size: 1 << 20,
			want: false,
		},
		"has a newline at its end": {head: string(valid), tail: "ESET…SFMB…\n", size: 70145, want: false},
		"has another checksum":     {head: "TAPE" + strings.Repeat("\x00", 60), tail: "rows", size: 70001, want: false},
		"is compressed":            {head: "MSSQLBAK" + string(valid), tail: "rows", size: 70001, want: false},
	} {
		if got := IsCutShort([]byte(c.head), []byte(c.tail), c.size); got != c.want {
			t.Errorf("a file that %s: %t", name, got)
		}
	}
}

func FuzzOf_NeverRefusesWhatBeginsLikeABackup(f *testing.F) {
	f.Add([]byte("\xff\xfeU"))
	f.Add([]byte(zipped("a")))
	f.Fuzz(func(t *testing.T, rest []byte) {
		Of(rest)

		for _, start := range []string{"TAPE", "MSSQLBAK"} {
			if kind := Of(append([]byte(start), rest...)); kind != Backup {
				t.Errorf("kind %d", kind)
			}
		}
	})
}
