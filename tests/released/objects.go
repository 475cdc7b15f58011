package released

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"path"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"
)

// Object returns the first object with a kind and a name in a YAML file of the release.
// If the file has several states of an object, that is the newest. The name can be a pattern of [path.Match].
func Object[T any](r *Release, file, kind, name string) *T {
	r.t.Helper()

	documents := yaml.NewYAMLToJSONDecoder(bytes.NewReader(r.Read(file)))
	for {
		var document json.RawMessage

		err := documents.Decode(&document)
		if errors.Is(err, io.EOF) {
			r.t.Fatalf("%s/%s has no %s %s", r.Version, file, kind, name)
		}

		var header metav1.PartialObjectMetadata
		if err := errors.Join(err, json.Unmarshal(document, &header)); err != nil {
			r.t.Fatalf("%s/%s: %v", r.Version, file, err)
		}

		if matches, _ := path.Match(name, header.Name); !matches || header.Kind != kind {
			continue
		}

		object := new(T)
		if err := json.Unmarshal(document, object); err != nil {
			r.t.Fatalf("%s/%s: %s %s: %v", r.Version, file, kind, name, err)
		}

		return object
	}
}
