package cloud

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

func TestList_AzureSendsNoEarlierKeys(t *testing.T) {
	t.Parallel()

	var sent atomic.Int32

	address := serve(t, func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()

		fmt.Fprint(w, "<EnumerationResults><Blobs>")

		for _, key := range []string{"prod/l/1", "prod/l/2", "prod/l/3", "prod/l/4"} {
			if strings.HasPrefix(key, query.Get("prefix")) && key >= query.Get("startFrom") {
				sent.Add(1)
				fmt.Fprintf(w, "<Blob><Name>%s</Name></Blob>", key)
			}
		}

		fmt.Fprint(w, "</Blobs></EnumerationResults>")
	})

	credentials := inAzure(address)
	credentials.For.Azure.Prefix = "prod"

	query := store.Query{Prefix: "l/", StartAfter: "l/3"}

	var listed []string
	for o, err := range mustOpen(t, credentials, noEnv).List(t.Context(), query) {
		if err != nil {
			t.Fatal(err)
		}

		listed = append(listed, o.Key)
	}

	if !slices.Equal(listed, []string{"l/4"}) {
		t.Errorf("listed %q", listed)
	}

	if sent.Load() != 2 {
		t.Errorf("the service has sent %d keys, want the start and the one after it", sent.Load())
	}
}

func TestAddStartFrom_LeavesOutLaterPagesAndOneLake(t *testing.T) {
	t.Parallel()

	for _, u := range []url.URL{
		{Host: "onelake.blob.fabric.microsoft.com", RawQuery: "comp=list"},
		{Host: "account.blob.core.windows.net", RawQuery: "comp=list&marker=2"},
	} {
		addStartFrom(&u, "l/3")

		if u.Query().Has("startFrom") {
			t.Errorf("it is added to %s", &u)
		}
	}
}
