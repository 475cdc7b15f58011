package database

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/gitops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/sqlcmd"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/sqlcmd/initscript"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// annotationScriptOf marks a ConfigMap that the plugin has written, and holds the name of the database's object. A
// ConfigMap without it is never overwritten.
const annotationScriptOf = v1alpha1.Group + "/init-script-of"

// scriptFiles are the files of --init. Each becomes a ConfigMap.
type scriptFiles struct {
	paths    []string
	encoding string
	// texts are the contents of the files. readAndCheck sets them.
	texts []string
	// pathsWithPasswords are the files that seem to contain a password.
	pathsWithPasswords []string
}

func (f *scriptFiles) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&f.paths, "init", nil,
		"T-SQL script that runs once in the new database; more files can follow it, in their order")
	cmd.Flags().StringVar(&f.encoding, "encoding", "",
		"Encoding of scripts that are not UTF-8 and have no byte order mark, such as windows-1252")
}

// checkArgsBeforeScripts checks the first two arguments. Those after them are files, which readAndCheck checks.
func checkArgsBeforeScripts(cmd *cobra.Command, args []string) error {
	return arguments.Between(2, 2, "group or instance, database")(cmd, args[:min(len(args), 2)])
}

// readAndCheck reads the scripts of --init into f.texts, and checks them as the operator will. morePaths are further
// scripts among the command's arguments: the shell expands --init *.sql to one flag value and several arguments.
func (f *scriptFiles) readAndCheck(database string, morePaths []string) error {
	switch {
	case len(morePaths) > 0 && len(f.paths) != 1:
		return exit.Errorf(exit.Usage, "give the scripts after one --init, or each after its own",
			"expected 2 arguments (group or instance, database), got %d", 2+len(morePaths))
	case f.encoding != "" && len(f.paths) == 0:
		return exit.Errorf(exit.Usage, "", "--encoding needs --init")
	}

	f.paths = append(f.paths, morePaths...)
	if len(f.paths) > initscript.MaxScripts {
		return exit.Errorf(exit.Usage, "join some of them", "expected at most %d scripts, got %d",
			initscript.MaxScripts, len(f.paths))
	}

	totalBytes := 0
	for _, path := range f.paths {
		text, err := f.readText(path)
		if err != nil {
			return err
		}

		totalBytes += len(text)
		if len(text) > corev1.MaxSecretSize || totalBytes > initscript.MaxBytes {
			return tooLargeError(path)
		}

		script, err := initscript.Read(database, []byte(text))
		if refusal, ok := errors.AsType[*initscript.Refusal](err); ok && refusal.Detail != nil {
			err = fmt.Errorf("line %d: %w", refusal.Line, refusal.Detail)
		}

		if err != nil {
			return exit.With(exit.Usage, "nothing was changed", fmt.Errorf("cannot run %s: %w", path, err))
		}

		f.texts = append(f.texts, text)
		if slices.ContainsFunc(script.Batches, setsPassword) {
			f.pathsWithPasswords = append(f.pathsWithPasswords, path)
		}
	}

	return nil
}

func tooLargeError(path string) error {
	return exit.Errorf(exit.Usage, "split it at a GO, or import a backup instead",
		"cannot use %s: a script can have %s, as a ConfigMap can, and all scripts together %s",
		path, humanize.Size(1<<20), humanize.Size(initscript.MaxBytes))
}

// readText returns the content of a script, decoded to UTF-8.
func (f *scriptFiles) readText(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", exit.With(exit.Usage, "", fmt.Errorf("read the script: %w", err))
	}

	defer func() { _ = file.Close() }()

	content, err := io.ReadAll(io.LimitReader(file, initscript.MaxBytes+1))
	switch {
	case err != nil:
		return "", exit.With(exit.Usage, "", fmt.Errorf("read the script: %w", err))
	case len(content) > initscript.MaxBytes:
		return "", tooLargeError(path)
	}

	text, err := textfile.Decode(path, content, f.encoding)
	if errors.Is(err, textfile.ErrAmbiguous) {
		return "", exit.With(exit.Usage, textfile.AmbiguousHint, err)
	}

	return text, exit.With(exit.Usage, "save it as UTF-8, or name its encoding, such as --encoding windows-1252", err)
}

// setsPassword reports whether a batch contains WITH PASSWORD or BY PASSWORD.
func setsPassword(batch initscript.Batch) bool {
	var previous sqlcmd.Word
	for word := range sqlcmd.Words(batch.Text) {
		if word.Is("PASSWORD") && (previous.Is("WITH") || previous.Is("BY")) {
			return true
		}

		previous = word
	}

	return false
}

var invalidKeyCharacters = regexp.MustCompile(`[^-._a-zA-Z0-9]+|^\.+`)

// scriptRefs returns spec.initScripts for the object with that name.
func (f *scriptFiles) scriptRefs(objectName string) (refs []v1alpha1.InitScript) {
	for i, path := range f.paths {
		// Kubernetes limits keys and names to 253 characters, so %.200s and %.240s cut them.
		key := fmt.Sprintf("%.200s", invalidKeyCharacters.ReplaceAllString(filepath.Base(path), "_"))
		refs = append(refs, v1alpha1.InitScript{
			ConfigMapKeyRef: &v1alpha1.ScriptKey{Name: fmt.Sprintf("%.240s-init-%d", objectName, i+1), Key: key},
		})
	}

	return refs
}

// configMaps returns one ConfigMap for each script.
func (f *scriptFiles) configMaps(object *v1alpha1.SQLServerDatabase) (all []*corev1.ConfigMap) {
	for i, ref := range f.scriptRefs(object.Name) {
		all = append(all, &corev1.ConfigMap{
			TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"},
			ObjectMeta: metav1.ObjectMeta{
				Namespace:   object.Namespace,
				Name:        ref.ConfigMapKeyRef.Name,
				Annotations: map[string]string{annotationScriptOf: object.Name},
			},
			Data: map[string]string{ref.ConfigMapKeyRef.Key: f.texts[i]},
		})
	}

	return all
}

// addToPlan says in the plan where the scripts are written, and warns of GitOps and of passwords.
func (f *scriptFiles) addToPlan(plan *change.Plan, object *v1alpha1.SQLServerDatabase) {
	for i, ref := range f.scriptRefs(object.Name) {
		plan.Add("script", "%s is written to ConfigMap %s", f.paths[i], ref.ConfigMapKeyRef.Name)
	}

	if owner := gitops.OwnerOf(object); owner != nil && len(f.paths) > 0 {
		plan.Add("script",
			"if %s manages these ConfigMaps too, it can set the earlier scripts again: change them there first", owner)
	}

	if len(f.pathsWithPasswords) > 0 {
		plan.Add("warning",
			"a ConfigMap does not keep the password in %s secret; spec.initScripts can name a Secret instead",
			strings.Join(f.pathsWithPasswords, " and "))
	}
}

// writeConfigMaps creates or updates the ConfigMaps that hold the init scripts. It never overwrites a ConfigMap that
// the plugin has not written for this database.
func (f *scriptFiles) writeConfigMaps(
	ctx context.Context,
	call *change.Call,
	object *v1alpha1.SQLServerDatabase,
) error {
	if len(f.paths) == 0 {
		return nil
	}

	writer := call.Client
	if call.DryRun == change.DryRunServer {
		writer = client.NewDryRunClient(writer)
	}

	for _, desired := range f.configMaps(object) {
		var existing corev1.ConfigMap
		err := writer.Get(ctx, client.ObjectKeyFromObject(desired), &existing)
		switch {
		case apierrors.IsNotFound(err):
			err = writer.Create(ctx, desired)
		case err != nil: // The error is returned below.
		case existing.Annotations[annotationScriptOf] != object.Name:
			return exit.Errorf(exit.Conflict, "name it in spec.initScripts, or delete it",
				"cannot write ConfigMap %s: it exists and was not written by this command", desired.Name)
		default:
			existing.Data = desired.Data
			err = writer.Update(ctx, &existing)
		}

		if err != nil {
			return fmt.Errorf("write ConfigMap %s: %w", desired.Name, err)
		}
	}

	return nil
}
