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

// newAzure checks an Azure location, and returns a backend for it. Without a SAS token, it uses the pod's cloud
// identity.
func newAzure(
	location backup.Azure,
	credentials backup.Credentials,
	transport http.RoundTripper,
	id *identity,
) (*azure, error) {
	const field, example = "store.azure.containerURL", "https://account.blob.core.windows.net/container"

	containerURL, err := parseAddress(location.ContainerURL, field, example)
	if err != nil {
		return nil, err
	}

	// An emulator has the account in the path, before the container.
	hasFolders := strings.Contains(containerURL.Host, ".blob.") && strings.Count(containerURL.Path, "/") > 1
	if containerURL.Path == "" || hasFolders {
		return nil, newInvalidError(field+" does not end with the name of a container",
			"write "+field+" like "+example+", and folders in prefix")
	}

	options := &container.ClientOptions{}
	options.Retry.RetryDelay = 200 * time.Millisecond
	options.PerCallPolicies = append(options.PerCallPolicies, startFromPolicy{})

	options.Transport = &http.Client{
		Transport:     transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	a := &azure{}
	if credentials.SASToken != "" {
		containerURL.RawQuery = credentials.SASToken
		a.client, err = container.NewClientWithNoCredential(containerURL.String(), options)

		return a, err
	}

	if containerURL.Scheme != "https" {
		return nil, newInvalidError("a cloud identity cannot be used without TLS", "write "+field+" with https://")
	}

	token, err := id.azureCredential()
	if err != nil {
		return nil, err
	}

	a.client, err = container.NewClient(containerURL.String(), token, options)

	return a, err
}

func (a *azure) putObject(ctx context.Context, key string, body *partBody) error {
	_, err := a.client.NewBlockBlobClient(key).Upload(ctx, streaming.NopCloser(body),
		&blockblob.UploadOptions{TransactionalValidation: blob.TransferValidationTypeMD5(body.md5)})

	return err
}

// getObject requests the bytes of a blob from offset up to end, which is exclusive. An end of 0 means the end of the
// blob.
func (a *azure) getObject(ctx context.Context, key string, offset, end int64) (content, error) {
	response, err := a.client.NewBlobClient(key).DownloadStream(ctx, &blob.DownloadStreamOptions{
		Range: blob.HTTPRange{Offset: offset, Count: max(end-offset, 0)},
	})

	return content{
		ReadCloser:   response.Body,
		length:       valueOrZero(response.ContentLength),
		etag:         string(valueOrZero(response.ETag)),
		contentRange: valueOrZero(response.ContentRange),
	}, err
}

func (a *azure) statObject(ctx context.Context, key string) (store.Object, error) {
	properties, err := a.client.NewBlobClient(key).GetProperties(ctx, nil)

	return store.Object{
		Size:      valueOrZero(properties.ContentLength),
		Modified:  valueOrZero(properties.LastModified),
		Cold:      valueOrZero(properties.AccessTier) == string(blob.AccessTierArchive),
		Versioned: properties.VersionID != nil,
	}, err
}

func (a *azure) deleteObject(ctx context.Context, key string) error {
	_, err := a.client.NewBlobClient(key).Delete(ctx, nil)
	return err
}

// listObjects lists the folders or the blobs below the query's prefix, page by page.
func (a *azure) listObjects(ctx context.Context, query store.Query) iter.Seq2[store.Object, error] {
	if query.Folders {
		pager := a.client.NewListBlobsHierarchyPager("/", &container.ListBlobsHierarchyOptions{Prefix: &query.Prefix})

		return iteratePages(ctx, pager, func(page container.ListBlobsHierarchyResponse) (found []store.Object) {
			for _, p := range valueOrZero(page.Segment).BlobPrefixes {
				found = append(found, store.Object{Key: valueOrZero(p.Name)})
			}

			return found
		})
	}

	pager := a.client.NewListBlobsFlatPager(&container.ListBlobsFlatOptions{Prefix: &query.Prefix})

	return iteratePages(withStartFrom(ctx, query), pager,
		func(page container.ListBlobsFlatResponse) (found []store.Object) {
			for _, item := range valueOrZero(page.Segment).BlobItems {
				// An account with a hierarchical namespace lists its folders too.
				if p := valueOrZero(item.Properties); valueOrZero(p.ResourceType) != "directory" {
					found = append(found, store.Object{
						Key:      valueOrZero(item.Name),
						Size:     valueOrZero(p.ContentLength),
						Modified: valueOrZero(p.LastModified),
						Cold:     valueOrZero(p.AccessTier) == blob.AccessTierArchive,
					})
				}
			}

			return found
		})
}

// iteratePages yields the objects on all pages of an Azure listing. objectsOnPage extracts them from one page. An error
// is the last element.
func iteratePages[P any](
	ctx context.Context,
	pager *runtime.Pager[P],
	objectsOnPage func(P) []store.Object,
) iter.Seq2[store.Object, error] {
	return func(yield func(store.Object, error) bool) {
		for pager.More() {
			page, err := pager.NextPage(ctx)
			if err != nil {
				yield(store.Object{}, err)
				return
			}

			for _, o := range objectsOnPage(page) {
				if !yield(o, nil) {
					return
				}
			}
		}
	}
}

// abortUploads has nothing to do: Azure discards uncommitted blocks after a week.
func (a *azure) abortUploads(context.Context, string, time.Time) (int, error) { return 0, nil }

// beginUpload sends no request. It returns a random prefix for the block IDs, which keeps the blocks of two uploads
// apart. All block IDs of a blob must have the same length.
func (a *azure) beginUpload(context.Context, string) (string, error) { return rand.Text()[:12], nil }

// putPart uploads one part as an uncommitted block, and returns the ID of that block.
func (a *azure) putPart(ctx context.Context, key, id string, number int, body *partBody) (string, error) {
	block := base64.StdEncoding.EncodeToString(fmt.Appendf(nil, "%s%06d", id, number))
	_, err := a.client.NewBlockBlobClient(key).StageBlock(ctx, block, streaming.NopCloser(body),
		&blockblob.StageBlockOptions{TransactionalValidation: blob.TransferValidationTypeMD5(body.md5)})

	return block, err
}

func (a *azure) finishUpload(ctx context.Context, key, _ string, blocks []string) error {
	_, err := a.client.NewBlockBlobClient(key).CommitBlockList(ctx, blocks, nil)
	return err
}

// abortUpload has nothing to do, because Azure discards uncommitted blocks after a week.
func (a *azure) abortUpload(context.Context, string, string) error { return nil }

func valueOrZero[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}

	return v
}
