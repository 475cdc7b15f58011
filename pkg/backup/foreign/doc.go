// Package foreign turns the headers of another server's backup files into the manifests that package
// chain plans with. It says which files are left out, what keeps an import from starting, and when a copy
// that follows its source may be recovered.
// Only [List] sends requests. Names of files choose what is read, and headers decide what is restored.
//
// Begin reading at [NewCatalog], [Catalog.Choose] and [Database.Plan]. [Search.Step] chooses the files to read.
package foreign
