package cloud

import (
	"context"
	"net/http"
	"net/url"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// startFromKey is the key of the context value that holds where a listing begins.
type startFromKey struct{}

// withStartFrom makes a listing begin at the key after which a query starts. That key itself is listed too, and a
// service can ignore it, so the caller still drops what it has not asked for.
func withStartFrom(ctx context.Context, q store.Query) context.Context {
	if q.StartAfter == "" || !strings.HasPrefix(q.StartAfter, q.Prefix) {
		return ctx
	}

	return context.WithValue(ctx, startFromKey{}, q.StartAfter)
}

// startFromPolicy adds the parameter startFrom to a listing. azblob 1.8 has an option for it, but never sends that.
type startFromPolicy struct{}

// Do implements [policy.Policy].
func (startFromPolicy) Do(r *policy.Request) (*http.Response, error) {
	if key, isSet := r.Raw().Context().Value(startFromKey{}).(string); isSet {
		addStartFrom(r.Raw().URL, key)
	}

	return r.Next()
}

func addStartFrom(u *url.URL, key string) {
	isLaterPage := u.Query().Has("marker")

	// OneLake has been seen to list nothing then: https://github.com/apache/arrow-rs-object-store/issues/695
	isOneLake := strings.HasSuffix(strings.ToLower(u.Hostname()), ".fabric.microsoft.com")

	if !isLaterPage && !isOneLake {
		u.RawQuery += "&startFrom=" + strings.ReplaceAll(url.QueryEscape(key), "+", "%20")
	}
}
