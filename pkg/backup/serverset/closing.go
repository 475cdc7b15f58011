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

// EndOf returns the end of a set.
func EndOf(s chain.Set) End {
	return End{Database: s.Database, Family: s.Family, Epoch: s.Epoch, Fork: s.LastFork, LSN: s.LastLSN}
}

// IsReachedBy reports whether a database that was restored up to the set last has reached this end.
func (e End) IsReachedBy(last chain.Set) bool {
	isSameDatabase := last.Database == e.Database && strings.EqualFold(last.Family, e.Family)
	hasReachedEnd := last.Epoch >= e.Epoch && !last.LastLSN.Less(e.LSN)

	return isSameDatabase && strings.EqualFold(last.LastFork, e.Fork) && hasReachedEnd
}
