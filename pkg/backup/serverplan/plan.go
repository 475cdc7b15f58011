package serverplan

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Request asks for a plan.
type Request struct {
	backup.Recovery
	// Namespace and Name are those of the new server.
	Namespace, Name string
	// Contained is empty unless the new server is a contained group.
	Contained ag.Contained
	// IsBasicGroup is true if the new server is a group that holds one database.
	IsBasicGroup bool
	// Key is nil without the recovery key.
	Key serverset.Key
	// ServerHasKey is true if the new server will have a recovery key, even if Key is nil.
	ServerHasKey bool
	// ExistingCertificates has the thumbprints of the certificates that the new server has already.
	ExistingCertificates []string
	// OwnStore is the store that the new server will back up to, if that is another one.
	OwnStore store.Store
	// UploadedBy, if set, makes [Survey] take a later file without a manifest for an upload in progress.
	UploadedBy time.Time
	// NamedServerSet is, for a survey, the newest server set that the manifests of the restored backups name.
	NamedServerSet string
}

func (r *Request) lacksKey() bool { return r.Key == nil && !r.ServerHasKey }

// Plan is what a recovery does. It has no secret. The instance manager stores it as JSON.
type Plan struct {
	Archive string `json:"archive"`
	// IsOwnArchive is true if a server with the namespace and the name of the new one has written it.
	IsOwnArchive bool `json:"isOwnArchive,omitempty"`
	// Until is the common moment of the databases. One that cannot stop there has an earlier or a later one.
	Until time.Time `json:"until"`
	// Set is the key of the logins and jobs in the archive, or empty if it has none.
	Set string `json:"set,omitempty"`
	// Certificates has the thumbprints of those that the backups may need. Other sets than Set can have them.
	Certificates []string `json:"certificates,omitempty"`
	// Databases has the largest first.
	Databases []Database `json:"databases"`
	// Excluded are the databases that existed, and were excluded from backups or not online.
	Excluded []archive.Database `json:"excluded,omitempty"`
	// Lacks says what the restore lacks because objects in the store cannot be used. Notes begins with the same texts.
	Lacks []string `json:"lacks,omitempty"`
	Notes []string `json:"notes,omitempty"`
}

// Database is the plan for one database.
type Database struct {
	Name   string `json:"name"`
	Family string `json:"family,omitempty"`
	// Server is that of its sets.
	Server string `json:"server,omitempty"`
	// At is the moment to ask for, or zero for all that the backups have. Until is the moment that results.
	At    time.Time `json:"at,omitzero"`
	Until time.Time `json:"until,omitzero"`
	// Bytes is the size of its backups in the store, and FileBytes that of the restored files.
	Bytes     int64 `json:"bytes,omitempty"`
	FileBytes int64 `json:"fileBytes,omitempty"`
	// LogBytes is the part of FileBytes that the log files have.
	LogBytes int64 `json:"logBytes,omitempty"`
	// Outside is true if it was outside the group. Owner is the SID of a login, or empty.
	Outside bool   `json:"outside,omitempty"`
	Owner   string `json:"owner,omitempty"`
	// Encrypted is true if it needs a certificate.
	Encrypted bool `json:"encrypted,omitempty"`
	// EndsEncrypted is true if SQL Server has encrypted its last backup.
	EndsEncrypted bool `json:"endsEncrypted,omitempty"`
	// Failure says why it cannot be restored, or is empty.
	Failure string `json:"failure,omitempty"`
}

// Bytes returns the size of all backups, and that of all restored files.
func (p Plan) Bytes() (backups, files int64) {
	for _, d := range p.Databases {
		backups += d.Bytes
		files += d.FileBytes
	}

	return backups, files
}

// SourceEncrypts reports whether the source was encrypting its backups at the restored moment.
func (p Plan) SourceEncrypts() bool {
	return slices.ContainsFunc(p.Databases, func(d Database) bool { return d.EndsEncrypted })
}

// LogBytes is the part of the restored files that the log files have.
func (p Plan) LogBytes() (n int64) {
	for _, d := range p.Databases {
		n += d.LogBytes
	}

	return n
}

// Refusal is the error for a request that a person must correct.
type Refusal struct {
	backup.Obstacle
	// Newer is the archive of [backup.ObstacleNewerArchive].
	Newer string
	// Archives are those that the refusal of a rebuild is about. If one must be chosen, the likeliest is first.
	Archives []string
}

func (r *Refusal) Error() string { return r.String() }

func newRefusal(reason backup.ObstacleReason, message, remedy string) error {
	return &Refusal{Obstacle: backup.NewObstacle(reason, message, remedy)}
}

// Make plans the restore of a whole server from a store. It returns the plan, and the logins, jobs and certificates to
// restore. An error is a [*Refusal], which the user must correct, or a failure of the store.
func Make(ctx context.Context, from store.Store, request Request) (Plan, Objects, error) {
	// Choose the archive.
	all, err := listArchives(ctx, from)
	if err != nil {
		return Plan{}, Objects{}, err
	}

	chosen, err := chooseArchive(all, request)
	if err == nil && request.Backup != "" && request.Archive == "" {
		// The named backup selects the archive, as if the request had named that too.
		chosen, err = findArchiveWithBackup(ctx, from, all, chosen, request.Backup)
		request.Archive = chosen.ID
	}

	if err != nil {
		return Plan{}, Objects{}, err
	}

	// Refuse an archive that the user probably does not mean.
	unrelated, err := checkDescent(ctx, from, all, chosen, request)
	if err != nil {
		return Plan{}, Objects{}, err
	}

	var own []archive.Summary
	if request.OwnStore != nil {
		if own, err = listArchives(ctx, request.OwnStore); err != nil {
			return Plan{}, Objects{}, fmt.Errorf("cannot look for a newer archive in the store of spec.backup: %w", err)
		}
	}

	if err := checkNoNewerArchive(slices.Concat(all, own), chosen, unrelated, request); err != nil {
		return Plan{}, Objects{}, err
	}

	// Plan the server's objects, and then its databases.
	opened, err := archive.Open(ctx, from, chosen.ID)
	if err != nil {
		return Plan{}, Objects{}, err
	}

	p := planner{archive: opened, request: request, Plan: Plan{Archive: chosen.ID}}
	p.IsOwnArchive = opened.Info().Namespace == request.Namespace && opened.Info().Name == request.Name

	planDatabases := p.planFromNewestBackups
	if request.Backup != "" {
		if err := p.loadNamedBackup(ctx); err != nil {
			return Plan{}, Objects{}, err
		}

		planDatabases = p.planFromNamedBackup
	}

	if err := p.loadServerObjects(ctx); err != nil {
		return Plan{}, Objects{}, err
	}

	for _, c := range unrelated {
		p.addNote("a newer archive has other databases, which are not restored: %s", c)
	}

	if err := p.noteNewerServersWithoutBackups(ctx, from, all, chosen); err != nil {
		return Plan{}, Objects{}, err
	}

	if p.IsOwnArchive && request.Key != nil && len(p.objects.Objects) > 0 && len(p.objects.Secrets.Passwords) == 0 {
		p.addNote("the backups have no generated passwords, so a SQLServerLogin without its Secrets gets a new one")
	}

	p.noteContainment()

	if err := planDatabases(ctx); err != nil {
		return Plan{}, Objects{}, err
	}

	if err := p.refuseSecondDatabase(); err != nil {
		return Plan{}, Objects{}, err
	}

	return p.result(), p.objects, nil
}

// refuseSecondDatabase refuses a plan in which several databases would join a basic group.
func (p *planner) refuseSecondDatabase() error {
	why := p.whyTooManyDatabases()
	if why == "" {
		return nil
	}

	return newRefusal(backup.ObstacleVersion, why,
		"create a group for each of them, with --restore-database or spec.restoreFrom.databases, "+
			"and delete this one if it exists")
}

// whyTooManyDatabases says that several databases would join a basic group, or returns "".
func (p *planner) whyTooManyDatabases() string {
	var joining []string
	for _, database := range p.Databases {
		if !database.Outside {
			joining = append(joining, database.Name)
		}
	}

	if !p.request.IsBasicGroup || len(joining) < 2 {
		return ""
	}

	return "a group on Standard edition holds one database, and the restore has " + ListNames(joining)
}

// planner is the state of one call of [Make].
type planner struct {
	Plan
	archive     *archive.Archive
	request     Request
	objects     Objects
	namedBackup archive.Named
}

func (p *planner) addNote(format string, args ...any) {
	p.Notes = append(p.Notes, fmt.Sprintf(format, args...))
}

func (p *planner) addLack(format string, args ...any) {
	p.Lacks = append(p.Lacks, fmt.Sprintf(format, args...))
}

// result returns the plan, whose notes begin with what it lacks.
func (p *planner) result() Plan {
	plan := p.Plan
	plan.Notes = slices.Concat(p.Lacks, p.Notes)

	return plan
}

// ListNames lists the first names, and counts the others.
func ListNames(names []string) string { return humanize.Some(names, 10) }
