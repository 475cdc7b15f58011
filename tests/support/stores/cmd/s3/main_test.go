package main

import (
	"net/http/httptest"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/cloud"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

func start(t *testing.T, dir, bucket, keyID, secret string) store.Store {
	t.Helper()

	handler, err := newHandler(dir, "backups", "id", "se/cr+et")
	if err != nil {
		t.Fatal(err)
	}

	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	l := backup.Location{S3: &backup.S3{Endpoint: server.URL, Bucket: bucket}}

	s, err := cloud.Open(l, backup.Credentials{AccessKeyID: keyID, SecretAccessKey: secret, For: l})
	if err != nil {
		t.Fatal(err)
	}

	return s
}

func TestConformance(t *testing.T) {
	storetest.Conformance(t, 16<<20+1, func(t *testing.T) store.Store {
		return start(t, t.TempDir(), "backups", "id", "se/cr+et")
	})
}

func TestObjectsSurviveARestartAndNeedTheKey(t *testing.T) {
	dir := t.TempDir()
	if err := start(t, dir, "backups", "id", "se/cr+et").Put(t.Context(), "a/b", []byte("kept")); err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		bucket, keyID, secret string
		want                  store.Reason
	}{
		{bucket: "backups", keyID: "id", secret: "se/cr+et", want: ""},
		{bucket: "backups", keyID: "other", secret: "se/cr+et", want: store.ReasonKey},
		{bucket: "backups", keyID: "id", secret: "other", want: store.ReasonKey},
		{bucket: "other", keyID: "id", secret: "se/cr+et", want: store.ReasonNoBucket},
	} {
		data, err := start(t, dir, c.bucket, c.keyID, c.secret).Get(t.Context(), "a/b", 4)
		if store.ReasonOf(err) != c.want || (err == nil && string(data) != "kept") {
			t.Errorf("%+v: %q, %v", c, data, err)
		}
	}
}
