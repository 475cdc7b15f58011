// Package filekind tells from the first bytes of a file what it is, so that a file which is no SQL Server backup gets a
// sentence that says what to do. It names only what it recognizes: about all other files, SQL Server decides.
// The sources of its facts are in docs/contributing/sqlserver-facts.md.
package filekind

import (
	"bytes"
	"encoding/binary"
	"unicode/utf8"
)

// HeadBytes is how much of a file [Of] looks at.
const HeadBytes = 64 << 10

// Kind is what a file is.
type Kind int

// The kinds. Only a Backup and an Unknown file can be restored.
const (
	Unknown Kind = iota
	Backup
	Empty
	Bacpac
	Dacpac
	Zip
	Gzip
	SevenZip
	Archive
	DataFile
	GitLFS
	WebPage
	Script
	Text
	Sealed
)

// signatures are the bytes that files have at an offset. The first match counts.
var signatures = []struct {
	at    int
	bytes string
	kind  Kind
}{
	{at: 0, bytes: "TAPE", kind: Backup},
	{at: 0, bytes: "MSSQLBAK", kind: Backup},
	{at: 0, bytes: "PK\x03\x04", kind: Zip},
	{at: 0, bytes: "PK\x05\x06", kind: Zip},
	{at: 0, bytes: "PK\x07\x08", kind: Zip},
	{at: 0, bytes: "\x1f\x8b\x08", kind: Gzip},
	{at: 0, bytes: "7z\xbc\xaf\x27\x1c", kind: SevenZip},
	{at: 0, bytes: "Rar!\x1a\x07", kind: Archive},
	{at: 0, bytes: "\xfd7zXZ\x00", kind: Archive},
	{at: 0, bytes: "\x28\xb5\x2f\xfd", kind: Archive},
	{at: 4, bytes: "1AY&SY", kind: Archive},
	{at: 257, bytes: "ustar", kind: Archive},
	{at: 0, bytes: "\x01\x0f\x00\x00", kind: DataFile},
	{at: 0, bytes: "version https://git-lfs.github.com/spec/", kind: GitLFS},
	{at: 0, bytes: "age-encryption.org/", kind: Sealed},
}

// Of returns the kind of the file that begins with head, which is [HeadBytes] long or the whole file.
func Of(head []byte) Kind {
	if len(head) == 0 {
		return Empty
	}

	head = head[:min(len(head), HeadBytes)]
	for _, signature := range signatures {
		if len(head) < signature.at || !bytes.HasPrefix(head[signature.at:], []byte(signature.bytes)) {
			continue
		}

		if signature.kind == Zip {
			return kindOfZip(head)
		}

		return signature.kind
	}

	return kindOfText(head)
}

// kindOfZip tells a .bacpac or .dacpac package from an ordinary zip file, by the names of the first entries.
func kindOfZip(head []byte) Kind {
	has := func(name string) bool { return bytes.Contains(head, []byte(name)) }
	switch {
	case has(".BCP"):
		return Bacpac
	case has("model.xml"), has("DacMetadata.xml"):
		return Dacpac
	}

	return Zip
}

// kindOfText returns WebPage, Script or Text for a file in UTF-8 or UTF-16, and Unknown if it has control characters.
func kindOfText(head []byte) Kind {
	// Remove the byte order mark, and convert UTF-16 to UTF-8.
	text := bytes.TrimPrefix(head, []byte("\xef\xbb\xbf"))
	if rest, ok := bytes.CutPrefix(head, []byte("\xff\xfe")); ok {
		text = utf16ToUTF8(rest, binary.LittleEndian)
	} else if rest, ok := bytes.CutPrefix(head, []byte("\xfe\xff")); ok {
		text = utf16ToUTF8(rest, binary.BigEndian)
	}

	// A control character other than white space or Ctrl-Z means that the file is binary.
	for _, b := range text {
		if b < ' ' && bytes.IndexByte([]byte("\t\n\v\f\r\x1a"), b) < 0 {
			return Unknown
		}
	}

	text = bytes.ToLower(bytes.TrimSpace(text))
	for _, start := range []string{"<!doctype html", "<html", "<?xml"} {
		if bytes.HasPrefix(text, []byte(start)) {
			return WebPage
		}
	}

	for _, words := range []string{
		"create table", "create database", "insert into", "insert [", "use [", "set ansi_nulls",
	} {
		if bytes.Contains(text, []byte(words)) {
			return Script
		}
	}

	return Text
}

// utf16ToUTF8 converts UTF-16 to UTF-8. Characters outside the basic plane are lost.
func utf16ToUTF8(wide []byte, order binary.ByteOrder) (text []byte) {
	for ; len(wide) >= 2; wide = wide[2:] {
		text = utf8.AppendRune(text, rune(order.Uint16(wide)))
	}

	return text
}

// Problem completes a sentence about a file, such as "Sales.bak is empty; …", and says what to do. It is empty if the
// file may be a backup.
func (k Kind) Problem() string {
	const unpack = "; unpack it, and import the backup inside"
	const sqlPackage = "; load it with Microsoft's SqlPackage through a port-forward, " +
		"or take a backup with BACKUP DATABASE"

	return map[Kind]string{
		Empty:    "is empty; copy it again",
		Bacpac:   "is a .bacpac export, not a backup" + sqlPackage,
		Dacpac:   "is a .bacpac or .dacpac package, not a backup" + sqlPackage,
		Zip:      "is a .zip archive, not a backup" + unpack,
		Gzip:     "is a gzip file, not a backup" + unpack,
		SevenZip: "is a 7z archive, not a backup" + unpack,
		Archive:  "is a rar, tar, xz, bzip2 or zstd archive, not a backup" + unpack,
		DataFile: "is a database file (.mdf, .ndf or .ldf), not a backup; attach it to a server, " +
			"and take a backup with BACKUP DATABASE",
		GitLFS:  "is a Git LFS pointer, not a backup; fetch the real file with git lfs pull",
		WebPage: "is a web page or an XML document, not a backup; if a download saved it, download the backup again",
		Script:  "is a T-SQL script, not a backup; run it with the verb sql",
		Text:    "is a text file, not a backup; take a backup with BACKUP DATABASE",
		Sealed:  "is encrypted with age, as the backups of master and msdb are; the verb backup download decrypts those",
	}[k]
}
