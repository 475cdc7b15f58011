package directory

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/crypto/cryptobyte"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Service is the first part of each service principal name of SQL Server.
const Service = "MSSQLSvc/"

// entry is a key of a keytab without its value, which this package never keeps.
type entry struct {
	name, realm string
	version     uint32
	isAES       bool
}

// aesBytes has the length of a key for each AES encryption type that Active Directory uses.
var aesBytes = map[uint16]int{17: 16, 18: 32, 19: 16, 20: 32}

// readEntries parses a Kerberos keytab (MIT's format, version 2), which is a magic number followed by entries that each
// begin with their size. The error says how a file is damaged.
func readEntries(file cryptobyte.String) (all []entry, _ error) {
	if err := textualDamage(file); err != nil {
		return nil, err
	}

	if !bytes.HasPrefix(file, []byte(keytabMagic)) {
		return nil, errDamaged
	}

	file.Skip(len(keytabMagic))

	for !file.Empty() {
		// The magic here starts a second keytab. It cannot be the size of an entry, which would be over 80 MB.
		if bytes.HasPrefix(file, []byte(keytabMagic)) {
			return nil, errJoined
		}

		var size uint32
		if !file.ReadUint32(&size) {
			return nil, errDamaged
		}

		length := int(int32(size)) // negative for a deleted entry, and zero at the end
		if length == 0 {
			break
		}

		var record []byte
		if !file.ReadBytes(&record, max(length, -length)) {
			return nil, errDamaged
		}

		if length < 0 {
			continue
		}

		e, isWhole := readEntry(record)
		if !isWhole {
			return nil, errDamaged
		}

		all = append(all, e)
	}

	return all, nil
}

// readEntry parses one entry of a keytab: the principal, the key version, and the type of the key. It returns false if
// the record is cut short.
func readEntry(record cryptobyte.String) (_ entry, isWhole bool) {
	var realm, part, key cryptobyte.String
	var partCount, keyType uint16
	if !record.ReadUint16(&partCount) || !record.ReadUint16LengthPrefixed(&realm) {
		return entry{}, false
	}

	var name []string
	for range partCount {
		if !record.ReadUint16LengthPrefixed(&part) {
			return entry{}, false
		}

		name = append(name, string(part))
	}

	const typeAndTime = 8
	var shortVersion uint8

	hasVersion := record.Skip(typeAndTime) && record.ReadUint8(&shortVersion)
	if !hasVersion || !record.ReadUint16(&keyType) || !record.ReadUint16LengthPrefixed(&key) {
		return entry{}, false
	}

	var longVersion uint32
	record.ReadUint32(&longVersion) // An optional 32-bit version overrides the 8-bit one.

	return entry{
		name:    strings.Join(name, "/"),
		realm:   string(realm),
		version: cmp.Or(longVersion, uint32(shortVersion)),
		isAES:   len(key) > 0 && len(key) == aesBytes[keyType],
	}, true
}

// listPrincipals returns the principals of the entries as a short text.
func listPrincipals(all []entry) string {
	var names []string
	for _, e := range all {
		names = append(names, fmt.Sprintf("%.80q", e.name+"@"+e.realm))
	}

	slices.Sort(names)

	return humanize.Shorten(cmp.Or(humanize.Names(slices.Compact(names)), "none"), 250)
}

// ReadKeytab checks that SQL Server can use a keytab for an Active Directory account. It returns the account's newest
// key version, and the service principal names (MSSQLSvc/…) that have an AES key of that version.
//
// The error is worded to follow "the keytab …", and ends with the remedy.
func ReadKeytab(file []byte, realm, account string) (version int64, services []string, err error) {
	all, err := readEntries(file)
	if err != nil {
		return 0, nil, err
	}

	// The account needs an AES key in its newest version.
	accountKeys := slices.DeleteFunc(slices.Clone(all), func(e entry) bool {
		return e.name != account || e.realm != realm
	})
	if len(accountKeys) == 0 {
		return 0, nil, fmt.Errorf(
			"has no key of %s@%s (it has %s); add one with the realm in capitals, or spell account as the keytab does",
			account, realm, listPrincipals(all),
		)
	}

	newest := slices.MaxFunc(accountKeys, func(a, b entry) int { return cmp.Compare(a.version, b.version) }).version
	if !slices.Contains(accountKeys, entry{name: account, realm: realm, version: newest, isAES: true}) {
		return 0, nil, fmt.Errorf("has no AES key of %s in version %d; create it again with aes256-cts-hmac-sha1-96",
			account, newest)
	}

	services = servicesWithAESKey(all, realm, newest)

	if len(services) == 0 {
		return 0, nil, fmt.Errorf("has no AES key of a name %sHOST:PORT in version %d (it has %s); "+
			"add one for each name that clients use, with %s in exactly these letters and the realm in capitals",
			Service, newest, listPrincipals(all), Service)
	}

	return int64(newest), slices.Compact(slices.Sorted(slices.Values(services))), nil
}

// servicesWithAESKey returns the service principal names of SQL Server that have an AES key of this version in the
// realm.
func servicesWithAESKey(entries []entry, realm string, version uint32) []string {
	var services []string
	for _, e := range entries {
		isCurrentAESKey := e.realm == realm && e.version == version && e.isAES
		if strings.HasPrefix(e.name, Service) && isCurrentAESKey {
			services = append(services, strings.ToValidUTF8(e.name, "?"))
		}
	}

	return services
}
