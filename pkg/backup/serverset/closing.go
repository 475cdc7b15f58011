package serverset

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// Closing says that the server is closed for a cutover, and which backups hold its last commits.
type Closing struct {
	ID   string `json:"id"`
	Ends []End  `json:"ends"`
}

// End is where the last backup of a database ends.
type End struct {
	Database string    `json:"database"`
	Family   string    `json:"family"`
	Epoch    int64     `json:"epoch,omitempty"`
	Fork     string    `json:"fork"`
	LSN      chain.LSN `json:"lsn"`
}

// EndOf returns the position in the log at which a backup set ends.
func EndOf(s chain.Set) End {
	return End{Database: s.Database, Family: s.Family, Epoch: s.Epoch, Fork: s.LastFork, LSN: s.LastLSN}
}

// IsReachedBy reports whether a database that was restored up to lastRestored has reached this position in the log.
func (e End) IsReachedBy(lastRestored chain.Set) bool {
	isSameDatabase := lastRestored.Database == e.Database && strings.EqualFold(lastRestored.Family, e.Family)
	hasReachedEnd := lastRestored.Epoch >= e.Epoch && !lastRestored.LastLSN.Less(e.LSN)

	return isSameDatabase && strings.EqualFold(lastRestored.LastFork, e.Fork) && hasReachedEnd
}
