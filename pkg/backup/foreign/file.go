package foreign

import (
	"math"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// File is what is known of one file.
type File struct {
	// Key finds the file, and Name is for people.
	Key, Name string
	Bytes     int64
	// Modified is zero where that is not known.
	Modified time.Time
	Hint     Hint
	// Unread is true while only the members above are known. Late is true if the file came after the first listing.
	Unread, Late bool
	// Problem completes a sentence about a file that has no backup, or one that cannot be read. Doubtful is true if it
	// may be a part of a backup, which can then be newer than all others.
	Problem  string
	Doubtful bool
	// Locked is the thumbprint of a certificate without which SQL Server shows none of the file's headers, or empty.
	Locked string
	// Stripe of Stripes is the file's place in its media set, counted from 1.
	Stripe, Stripes int
	Headers         []Header
}

// Header is one backup set in a file.
type Header struct {
	// Set has neither ID nor Files. Its times have the digits of the source's clock. Kind is empty for a backup of
	// single files or filegroups.
	chain.Set
	// Name is the NAME of the BACKUP statement, and Source the server that ran it.
	Name, Source string
	// Binding is the GUID of the database on that server.
	Binding string
	// Stored is the size of the set in all its stripes.
	Stored int64
	// Inexact is true if Stored cannot prove that a file is cut short: for a compressed backup or a snapshot, where its
	// meaning is not documented, and for a set that SQL Server has verified or needs a certificate for.
	Inexact bool
	// Offline is true for a log backup WITH NORECOVERY, which has closed the source.
	Offline bool
	// Contained and ReadOnly describe the database.
	Contained, ReadOnly bool
	// Containers are the folders of FILESTREAM or of memory-optimized tables, which a header does not tell apart.
	// Catalogs are those of full-text search.
	Containers, Catalogs []string
	// Refused says why SQL Server has not restored the set from this file.
	Refused string
}

// problemObstacle returns the problem of an unreadable file as an obstacle to the import, with the given remedy. If the
// file only lacks a certificate, the remedy is to add that certificate instead.
func (f *File) problemObstacle(remedy string) []backup.Obstacle {
	if f.Locked != "" {
		locked := newObstacle(backup.ObstacleCertificate, CertificateRemedy, "%s %s", f.Name, f.Problem)
		locked[0].Thumbprint = f.Locked

		return locked
	}

	return newObstacle(backup.ObstacleFile, remedy, "%s %s", f.Name, f.Problem)
}

// CertificateRemedy says how an import gets a certificate, also one that is running.
const CertificateRemedy = "export that certificate on the source with BACKUP CERTIFICATE, put it into a Secret, " +
	"and add that Secret with importFrom.additionalCertificateSecretRefs"

// A file is cut short if it lacks more than this of what its headers state. The stated size is not exact.
const (
	sizeToleranceDivisor = 10
	sizeToleranceBytes   = 64 << 10
)

// isCutShort reports whether a file is clearly smaller than its backup headers state. The stated size is not exact, so
// there is a tolerance.
func isCutShort(actualBytes, statedBytes int64) bool {
	return actualBytes < statedBytes-statedBytes/sizeToleranceDivisor-sizeToleranceBytes
}

// IsCutShort reports whether a file is too small to hold its backup sets up to the one at a position. It returns false
// for a file that is one of several stripes.
func (f *File) IsCutShort(position int) bool {
	return f.Stripes <= 1 && isCutShort(f.Bytes, f.statedBytes(position))
}

// statedBytes returns about how many bytes the sets up to a position take in this file, according to their headers.
func (f *File) statedBytes(position int) (total int64) {
	for i := range f.Headers {
		if f.Headers[i].Position <= position {
			total += f.Headers[i].Stored
		}
	}

	return total / int64(max(f.Stripes, 1))
}

// IsSizeExplained reports whether the known sets account for the file's size. If they do not, the file holds more sets.
// A small set can still go unnoticed behind a large one.
func (f *File) IsSizeExplained() bool {
	const slack = 256 << 10

	stated := f.statedBytes(math.MaxInt)
	if f.Stripes > 1 {
		stated += stated / 2 // stripes are not of one size
	}

	return f.Bytes <= stated+slack
}
