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

// withStartFrom returns a context that asks an Azure listing to begin at query.StartAfter. Azure lists that key too,
// and can ignore the request, so the caller must still filter the results.
func withStartFrom(ctx context.Context, query store.Query) context.Context {
	if query.StartAfter == "" || !strings.HasPrefix(query.StartAfter, query.Prefix) {
		return ctx
	}

	return context.WithValue(ctx, startFromKey{}, query.StartAfter)
}

// startFromPolicy adds the parameter startFrom to a listing. azblob 1.8 has an option for it, but never sends that.
type startFromPolicy struct{}

// Do adds the parameter startFrom to a request whose context holds a start key, and sends the request on. It implements
// [policy.Policy].
func (startFromPolicy) Do(r *policy.Request) (*http.Response, error) {
	if key, isSet := r.Raw().Context().Value(startFromKey{}).(string); isSet {
		addStartFrom(r.Raw().URL, key)
	}

	return r.Next()
}

// addStartFrom adds the parameter startFrom to the URL of a listing's first page, so that Azure skips the keys before
// the given one.
func addStartFrom(u *url.URL, key string) {
	isLaterPage := u.Query().Has("marker")

	// OneLake has been seen to list nothing with it:
	// https://github.com/apache/arrow-rs-object-store/issues/695
	isOneLake := strings.HasSuffix(strings.ToLower(u.Hostname()), ".fabric.microsoft.com")

	if !isLaterPage && !isOneLake {
		u.RawQuery += "&startFrom=" + strings.ReplaceAll(url.QueryEscape(key), "+", "%20")
	}
}
