package journal

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/productkey"
)

const (
	// maxText is the length in characters of the longest text in a journal.
	maxText = 200
	// hidden stands for a value that may hold a secret.
	hidden = "(not shown)"

	requestKey = "request"
)

// setting is one value that a person can set.
type setting struct {
	v1alpha1.JournalValue
	// path leads to the field that holds it, from the root of the object.
	path []string
}

// settings holds what a server was told to be or do, by a name for people, such as spec.image or "fence of demo-1".
type settings map[string]setting

func (s settings) values() map[string]v1alpha1.JournalValue {
	values := map[string]v1alpha1.JournalValue{}
	for key, one := range s {
		values[key] = one.JournalValue
	}

	return values
}

func kindOfSetting(key string) v1alpha1.JournalKind {
	switch {
	case strings.HasPrefix(key, "spec."):
		return v1alpha1.JournalSpec
	case key == requestKey:
		return v1alpha1.JournalRequest
	}

	return v1alpha1.JournalControl
}

// settingsOf returns the fields of a server's spec, and what its annotations ask for.
func settingsOf(view server.View) settings {
	all := settings{}
	uid, annotations := view.Meta().UID, view.Meta().Annotations

	document, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(view.Object()) // The API's types always convert.
	all.addField(uid, []string{"spec"}, document["spec"])

	add := func(key, annotation, text, identity string) {
		all[key] = setting{
			JournalValue: v1alpha1.JournalValue{Text: shorten(text), Digest: digest(uid, identity)},
			path:         []string{"metadata", "annotations", annotation},
		}
	}

	for _, fence := range view.Fences() {
		add("fence of "+fence.Replica, v1alpha1.AnnotationFenced, "on", "")
	}

	if _, isPaused := v1alpha1.Paused(annotations); isPaused {
		add("pause", v1alpha1.AnnotationPaused, "on", "")
	}

	if _, isRequested := v1alpha1.HibernationRequested(annotations); isRequested {
		add("hibernation", v1alpha1.AnnotationHibernated, "on", "")
	}

	if v1alpha1.Closed(annotations) != nil {
		add("closure for a cutover", v1alpha1.AnnotationClosed, "on", "")
	}

	if request := server.Request(view.Object()); request != nil {
		add(requestKey, v1alpha1.AnnotationRequest, requestName(string(request.Kind), request.Target), request.ID)
	}

	return all
}

// addField adds a field of the spec, or each of its members. A list is one value.
func (s settings) addField(uid types.UID, path []string, value any) {
	// Other tools keep tokens in annotations.
	isAnnotations := strings.HasSuffix(strings.ToLower(path[len(path)-1]), "annotations")

	if members, isMap := value.(map[string]any); isMap && !isAnnotations {
		for name, member := range members {
			s.addField(uid, slices.Concat(path, []string{name}), member)
		}

		return
	}

	if value == nil {
		return
	}

	added := setting{JournalValue: v1alpha1.JournalValue{Text: shorten(showable(value))}, path: path}
	if added.Text != fmt.Sprint(value) {
		whole, _ := json.Marshal(value) // It has come from JSON.
		added.Digest = digest(uid, string(whole))
	}

	s[strings.Join(path, ".")] = added
}

// showable returns the part of a value that cannot be a secret. Of a list of objects, such as environment variables or
// sidecars, that is their names.
func showable(value any) string {
	switch value := value.(type) {
	case map[string]any:
		return hidden
	case []any:
		var parts []string
		for _, item := range value {
			if object, isObject := item.(map[string]any); isObject {
				item = object["name"]
			}

			if item == nil {
				return fmt.Sprintf("list of %d", len(value))
			}

			parts = append(parts, showable(item))
		}

		return "[" + strings.Join(parts, ", ") + "]"
	}

	text := fmt.Sprint(value)
	if hasCredentials := strings.Contains(text, "://") && strings.ContainsAny(text, "?@"); hasCredentials {
		return hidden
	}

	return productkey.Redact(text)
}

// digest returns a checksum that tells two texts apart, or "" for no text. It is too short to confirm a guess.
func digest(salt types.UID, text string) string {
	if text == "" {
		return ""
	}

	sum := sha256.Sum256([]byte(string(salt) + text))

	return hex.EncodeToString(sum[:3])
}

func shorten(text string) string {
	if characters := []rune(text); len(characters) > maxText {
		return string(characters[:maxText-1]) + "…"
	}

	return text
}

// managerOf returns the entry of managedFields that has the field at path, or an empty one. If none names the field
// itself, it is part of a value that Kubernetes manages as a whole.
func managerOf(resource *metav1.ObjectMeta, path []string) metav1.ManagedFieldsEntry {
	for length := len(path); length > 0; length-- {
		for _, manager := range resource.ManagedFields {
			if manager.FieldsV1 != nil && hasField(manager.FieldsV1.GetRawBytes(), path[:length], length < len(path)) {
				return manager
			}
		}
	}

	return metav1.ManagedFieldsEntry{}
}

// hasField reports whether a field set, in the format of managedFields, has the field at path. With asWhole, the set
// must list nothing below it.
func hasField(fieldSet json.RawMessage, path []string, asWhole bool) bool {
	var members map[string]json.RawMessage
	if json.Unmarshal(fieldSet, &members) != nil {
		return false
	}

	if len(path) == 0 {
		return !asWhole || len(members) == 0
	}

	return hasField(members["f:"+path[0]], path[1:], asWhole)
}
