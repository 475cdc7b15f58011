package foreign

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// maxFiles bounds a listing, and so the memory for headers.
const maxFiles = 100_000

// List returns the files below the folder path with their keys, names, sizes and times. If there are none, it takes
// path as the key of a single file.
func List(ctx context.Context, s store.Store, path string) (files []File, _ error) {
	path = strings.Trim(path, "/")
	prefix := strings.TrimPrefix(path+"/", "/")

	query := store.Query{Prefix: prefix}
	folders := map[string]bool{}
	for object, err := range s.List(ctx, query) {
		if err != nil {
			return nil, err
		}

		if len(files) == maxFiles {
			return nil, &store.Error{
				Reason:  store.ReasonTooLarge,
				Message: fmt.Sprintf("the source has more than %d files", maxFiles),
				Remedy:  "name a folder with fewer in importFrom.path",
			}
		}

		files = append(files, File{
			Key:      object.Key,
			Name:     strings.TrimPrefix(object.Key, prefix),
			Bytes:    object.Size,
			Modified: object.Modified,
		})

		folder := object.Key[:max(strings.LastIndex(object.Key, "/"), 0)]
		folders[folder] = true
	}

	if len(files) > 0 || path == "" {
		// Some tools and stores keep an empty object for each folder.
		return slices.DeleteFunc(files, func(f File) bool {
			return f.Bytes == 0 && folders[strings.TrimSuffix(f.Key, "/")]
		}), nil
	}

	object, err := s.Stat(ctx, path)
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}

	return []File{{
		Key:      path,
		Name:     path[strings.LastIndex(path, "/")+1:],
		Bytes:    object.Size,
		Modified: object.Modified,
	}}, err
}
