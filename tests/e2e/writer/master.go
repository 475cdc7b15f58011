package main

import (
	"context"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"sync"
)

// masterSessions runs batches in master. SQL Server leaves such sessions open when its replica goes offline.
type masterSessions struct {
	settings settings

	mu   sync.Mutex
	kept *sql.DB
}

// ServeHTTP answers with the one value of the batch's result, or with its error.
func (m *masterSessions) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), m.settings.timeout)
	defer cancel()

	answer, err := m.run(ctx, r.PathValue("batch"), r.PathValue("session") == "kept")
	if err != nil {
		answer = err.Error()
	}

	_ = json.NewEncoder(w).Encode(answer)
}

func (m *masterSessions) run(ctx context.Context, hexBatch string, keepsSession bool) (value string, err error) {
	batch, err := hex.DecodeString(hexBatch)
	if err != nil {
		return "", err
	}

	inMaster := m.settings
	inMaster.database = "master"

	var db *sql.DB
	if keepsSession {
		m.mu.Lock()
		defer m.mu.Unlock()

		db = m.kept
	}

	if db == nil {
		if db, err = inMaster.open("uri"); err != nil {
			return "", err
		}
	}

	if keepsSession {
		m.kept = db
	} else {
		defer db.Close()
	}

	err = db.QueryRowContext(ctx, string(batch)).Scan(&value)

	return value, err
}
