package cloud

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"iter"
	"net/http"
	"strings"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/streaming"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/blob"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/blockblob"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

type azure struct{ client *container.Client }

func newAzure(l backup.Azure, c backup.Credentials, transport http.RoundTripper, id *identity) (*azure, error) {
	const field, example = "store.azure.containerURL", "https://account.blob.core.windows.net/container"

	u, err := parseAddress(l.ContainerURL, field, example)
	if err != nil {
		return nil, err
	}

	// An emulator has the account in the path, before the container.
	if u.Path == "" || (strings.Contains(u.Host, ".blob.") && strings.Count(u.Path, "/") > 1) {
		return nil, invalid(field+" does not end with the name of a container",
			"write "+field+" like "+example+", and folders in prefix")
	}

	o := &container.ClientOptions{}
	o.Retry.RetryDelay = 200 * time.Millisecond
	o.PerCallPolicies = append(o.PerCallPolicies, startFromPolicy{})

	o.Transport = &http.Client{
		Transport:     transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	a := &azure{}
	if c.SASToken != "" {
		u.RawQuery = c.SASToken
		a.client, err = container.NewClientWithNoCredential(u.String(), o)

		return a, err
	}

	if u.Scheme != "https" {
		return nil, invalid("a cloud identity cannot be used without TLS", "write "+field+" with https://")
	}

	token, err := id.azure()
	if err != nil {
		return nil, err
	}

	a.client, err = container.NewClient(u.String(), token, o)

	return a, err
}

func (a *azure) put(ctx context.Context, key string, body *part) error {
	_, err := a.client.NewBlockBlobClient(key).Upload(ctx, streaming.NopCloser(body),
		&blockblob.UploadOptions{TransactionalValidation: blob.TransferValidationTypeMD5(body.md5)})

	return err
}

func (a *azure) get(ctx context.Context, key string, offset, end int64) (content, error) {
	r, err := a.client.NewBlobClient(key).DownloadStream(ctx, &blob.DownloadStreamOptions{
		Range: blob.HTTPRange{Offset: offset, Count: max(end-offset, 0)},
	})

	return content{
		ReadCloser: r.Body,
		length:     value(r.ContentLength),
		etag:       string(value(r.ETag)),
		span:       value(r.ContentRange),
	}, err
}

func (a *azure) stat(ctx context.Context, key string) (store.Object, error) {
	r, err := a.client.NewBlobClient(key).GetProperties(ctx, nil)

	return store.Object{
		Size:      value(r.ContentLength),
		Modified:  value(r.LastModified),
		Cold:      value(r.AccessTier) == string(blob.AccessTierArchive),
		Versioned: r.VersionID != nil,
	}, err
}

func (a *azure) remove(ctx context.Context, key string) error {
	_, err := a.client.NewBlobClient(key).Delete(ctx, nil)
	return err
}

func (a *azure) list(ctx context.Context, q store.Query) iter.Seq2[store.Object, error] {
	if q.Folders {
		pager := a.client.NewListBlobsHierarchyPager("/", &container.ListBlobsHierarchyOptions{Prefix: &q.Prefix})

		return pages(ctx, pager, func(page container.ListBlobsHierarchyResponse) (found []store.Object) {
			for _, p := range value(page.Segment).BlobPrefixes {
				found = append(found, store.Object{Key: value(p.Name)})
			}

			return found
		})
	}

	pager := a.client.NewListBlobsFlatPager(&container.ListBlobsFlatOptions{Prefix: &q.Prefix})

	return pages(withStartFrom(ctx, q), pager, func(page container.ListBlobsFlatResponse) (found []store.Object) {
		for _, b := range value(page.Segment).BlobItems {
			// An account with a hierarchical namespace lists its folders too.
			if p := value(b.Properties); value(p.ResourceType) != "directory" {
				found = append(found, store.Object{
					Key:      value(b.Name),
					Size:     value(p.ContentLength),
					Modified: value(p.LastModified),
					Cold:     value(p.AccessTier) == blob.AccessTierArchive,
				})
			}
		}

		return found
	})
}

func pages[P any](
	ctx context.Context,
	pager *runtime.Pager[P],
	objects func(P) []store.Object,
) iter.Seq2[store.Object, error] {
	return func(yield func(store.Object, error) bool) {
		for pager.More() {
			page, err := pager.NextPage(ctx)
			if err != nil {
				yield(store.Object{}, err)
				return
			}

			for _, o := range objects(page) {
				if !yield(o, nil) {
					return
				}
			}
		}
	}
}

// abortUploads has nothing to do: Azure discards uncommitted blocks after a week.
func (a *azure) abortUploads(context.Context, string, time.Time) (int, error) { return 0, nil }

// begin returns what keeps the blocks of two uploads apart. All block IDs of a blob must have the same length.
func (a *azure) begin(context.Context, string) (string, error) { return rand.Text()[:12], nil }

func (a *azure) putPart(ctx context.Context, key, id string, number int, body *part) (string, error) {
	block := base64.StdEncoding.EncodeToString(fmt.Appendf(nil, "%s%06d", id, number))
	_, err := a.client.NewBlockBlobClient(key).StageBlock(ctx, block, streaming.NopCloser(body),
		&blockblob.StageBlockOptions{TransactionalValidation: blob.TransferValidationTypeMD5(body.md5)})

	return block, err
}

func (a *azure) finish(ctx context.Context, key, _ string, blocks []string) error {
	_, err := a.client.NewBlockBlobClient(key).CommitBlockList(ctx, blocks, nil)
	return err
}

func (a *azure) abort(context.Context, string, string) error { return nil }

func value[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}

	return v
}
