package scope

import (
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// RestoreAdvice says how a resource of which no copy is left gets its data back. The command creates another resource
// beside it, so that running it destroys nothing.
func RestoreAdvice(s desired.Server) string {
	more := "Other ways, such as a retained PersistentVolume or an empty start: " +
		advice.Explain(v1alpha1.ReasonVolumeLost)
	if !s.Spec.Backup.Managed() || s.Spec.Backup.Store == nil {
		return "The operator has taken no backups of it; restore your own into a new server. " + more
	}

	// The flag is not part of the command, because the plugin of 0.3.0 does not know it.
	return "Restore a backup: " + restoreCommand(s) + "\nTo back it up to the same store, add --backup-same-store. " +
		more
}

func restoreCommand(s desired.Server) string {
	// A group's name has at most 13 characters, and an instance's 50.
	kind := "instance"

	longest := 50
	shown := s.Status().Backup
	if s.Group != nil {
		kind = "ag"
		longest = 13
	}

	const suffix = "-new"
	name := strings.TrimRight(s.Name[:min(len(s.Name), longest-len(suffix))], "-") + suffix
	if name == s.Name {
		name = strings.TrimSuffix(name, suffix) + "-two"
	}

	var b strings.Builder
	b.WriteString(advice.For(s.Namespace, name).Create(kind))
	flag := func(name, value string) {
		if value != "" {
			fmt.Fprintf(&b, " --%s %s", name, value)
		}
	}

	if s.Group.Contained() != "" {
		b.WriteString(" --contained")
	}

	flag("edition", string(s.Spec.Edition))
	flag("image", s.Spec.Image)

	for _, v := range s.Spec.Storage.AllVolumes() {
		flag(v.Kind.SizeFlag(), v.Size.String())
	}

	store := s.Spec.Backup.Store
	switch {
	case store.S3 != nil:
		flag("restore-from", strings.TrimRight("s3://"+store.S3.Bucket+"/"+strings.Trim(store.S3.Prefix, "/"), "/"))
		flag("restore-endpoint", store.S3.Endpoint)
		flag("restore-region", store.S3.Region)
		flag("restore-addressing-style", store.S3.AddressingStyle)
	case store.Azure != nil:
		flag("restore-from", strings.TrimRight(
			strings.TrimRight(store.Azure.ContainerURL, "/")+"/"+strings.Trim(store.Azure.Prefix, "/"), "/",
		))
	}

	secret, ca := store.References()
	if secret != nil {
		flag("restore-secret", secret.Name)
	}

	if ca != nil {
		flag("restore-ca-configmap", ca.Name+"/"+ca.Key)
	}

	if shown != nil && shown.Archive != "" && shown.LastFullTime != nil {
		flag("restore-archive", shown.Archive)
	} else {
		flag("restore-server", s.Name)
	}

	if s.Spec.Backup.RecoveryPublicKey == "" {
		flag("recovery-key-secret", v1alpha1.RecoverySecretName(s.Name))
	}

	return b.String()
}
