package podcheck

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// checkSidecars returns why the sidecars would get a token or files that are not for them, or would miss the error log.
// It returns nil if all is well. Their Secrets are checked with the other references.
func checkSidecars(server desired.Server) *scope.Problem {
	for _, volume := range server.Spec.AdditionalVolumes {
		if isMountedInSidecar(server.Spec, volume.Name) && projectsIdentity(volume) {
			return newProblem(v1alpha1.ReasonInvalidSpec,
				"the volume %s has a token or certificate of the pod, which a sidecar must not get. "+
					"Remove its mount from spec.sidecars", volume.Name)
		}
	}

	for _, sidecar := range server.Spec.Sidecars {
		for _, env := range sidecar.Env {
			if env.ValueFrom != nil && env.ValueFrom.FileKeyRef != nil {
				return newProblem(v1alpha1.ReasonInvalidSpec,
					"the variable %s of sidecar %s uses fileKeyRef, which could read the operator's volumes. "+
						"Use a Secret or a ConfigMap", env.Name, sidecar.Name)
			}
		}
	}

	if problem := checkSharedVolumes(server.Spec); problem != nil || !server.SharesLogs() {
		return problem
	}

	return checkLogFolder(server.Spec)
}

// privateLocations returns the places of files that a sidecar must not read.
func privateLocations() []config.Location {
	return append(config.Locations(), config.Location{
		Setting:  desired.SettingDumpDir,
		Variable: desired.VariableDumpDir,
	})
}

// checkSharedVolumes returns why a volume that both SQL Server and a sidecar mount would hold data, backups, keys or
// memory dumps, or nil.
func checkSharedVolumes(spec *v1alpha1.ServerSpec) *scope.Problem {
	for _, mount := range spec.AdditionalVolumeMounts {
		for _, location := range privateLocations() {
			field, place := placeInSpec(spec, location)
			if isInFolder(place, mount.MountPath) && isMountedInSidecar(spec, mount.Name) {
				return newProblem(v1alpha1.ReasonInvalidSpec,
					"%s puts files that a sidecar must not read on the volume %s. Remove its mount from spec.sidecars",
					field, mount.Name)
			}
		}
	}

	return nil
}

func isMountedInSidecar(spec *v1alpha1.ServerSpec, volume string) bool {
	return slices.ContainsFunc(spec.Sidecars, func(sidecar v1alpha1.Sidecar) bool {
		return slices.ContainsFunc(sidecar.VolumeMounts, func(m v1alpha1.SidecarMount) bool { return m.Name == volume })
	})
}

// projectsIdentity reports whether a volume has a credential of the pod's ServiceAccount. A token's audience makes no
// difference, because the operator does not know which ones the API server accepts.
func projectsIdentity(volume v1alpha1.AdditionalVolume) bool {
	return volume.Projected != nil &&
		slices.ContainsFunc(volume.Projected.Sources, func(source corev1.VolumeProjection) bool {
			return source.ServiceAccountToken != nil || source.PodCertificate != nil
		})
}

// checkLogFolder returns why the folder that sidecars see would lack the error log, or would hold data, backups, keys
// or memory dumps. It returns nil if neither is so.
func checkLogFolder(spec *v1alpha1.ServerSpec) *scope.Problem {
	errorLog := config.Location{Setting: "filelocation.errorlogfile", Variable: "MSSQL_ERROR_LOG_FILE"}
	if field, place := placeInSpec(spec, errorLog); place != "" && !isInFolder(place, desired.DirLogs) {
		return newProblem(v1alpha1.ReasonInvalidSpec,
			"%s moves the error log out of %s, which logsMountPath shows to a sidecar. Remove one of them",
			field, desired.DirLogs)
	}

	for _, location := range privateLocations() {
		hidesPlace := func(env corev1.EnvVar) bool { return env.Name == location.Variable && env.Value == "" }
		if slices.ContainsFunc(spec.AdditionalEnvVars, hidesPlace) {
			return newProblem(v1alpha1.ReasonInvalidSpec,
				"%s in spec.additionalEnvVars has no value of its own, so its files may be in %s, "+
					"which a sidecar sees. "+
					"Give it a value, or remove logsMountPath", location.Variable, desired.DirLogs)
		}

		if field, place := placeInSpec(spec, location); isInFolder(place, desired.DirLogs) {
			return newProblem(v1alpha1.ReasonInvalidSpec,
				"%s puts files that a sidecar must not read into %s. Name another folder, or remove logsMountPath",
				field, desired.DirLogs)
		}
	}

	return nil
}

// placeInSpec returns the path that the spec gives a location, or "", and the field that has it. A variable goes before
// a setting, as it does for SQL Server.
func placeInSpec(spec *v1alpha1.ServerSpec, location config.Location) (field, place string) {
	for _, env := range spec.AdditionalEnvVars {
		if env.Name == location.Variable && env.Value != "" {
			return env.Name + " in spec.additionalEnvVars", env.Value
		}
	}

	return location.Setting + " in spec.mssqlConf", spec.MSSQLConf[location.Setting]
}

// isInFolder reports whether a path is the folder, or lies in it. SQL Server ignores the case of
// paths, and also accepts them in the form of Windows.
func isInFolder(place, folder string) bool {
	place = strings.TrimPrefix(strings.ToLower(strings.TrimSpace(place)), "c:")
	place = path.Clean(strings.ReplaceAll(place, `\`, "/"))

	return strings.HasPrefix(place+"/", strings.ToLower(folder)+"/")
}

// listSidecarReferences lists the Secrets and ConfigMaps that the variables of sidecars name.
func listSidecarReferences(spec *v1alpha1.ServerSpec) []reference {
	var refs []reference

	for _, sidecar := range spec.Sidecars {
		add := func(kind, name, key string, optional *bool) {
			refs = append(refs, reference{
				field:     "the sidecar " + sidecar.Name,
				kind:      kind,
				name:      name,
				keys:      []string{key},
				optional:  optional != nil && *optional,
				inSidecar: true,
			})
		}

		for _, env := range sidecar.Env {
			if env.ValueFrom == nil {
				continue
			}

			if secret := env.ValueFrom.SecretKeyRef; secret != nil {
				add(kindSecret, secret.Name, secret.Key, secret.Optional)
			}

			if configMap := env.ValueFrom.ConfigMapKeyRef; configMap != nil {
				add(kindConfigMap, configMap.Name, configMap.Key, configMap.Optional)
			}
		}
	}

	return refs
}

// serverSecrets returns the names of the Secrets that the spec gives to SQL Server or to the instance manager. That of
// spec.monitoringLogin is not among them, because it is meant for monitoring agents.
func serverSecrets(server desired.Server) []string {
	spec := server.Spec
	saSecret, _ := spec.SAPasswordSecret(server.Name)
	names := []string{saSecret}

	add := func(ref *v1alpha1.SecretReference) {
		if ref != nil {
			names = append(names, ref.Name)
		}
	}
	addStore := func(store *v1alpha1.StoreSpec) {
		if store != nil && store.S3 != nil {
			add(store.S3.CredentialsSecretRef)
		}

		if store != nil && store.Azure != nil {
			add(store.Azure.CredentialsSecretRef)
		}
	}

	if spec.ProductKeySecretRef != nil {
		names = append(names, spec.ProductKeySecretRef.Name)
	}

	if spec.TLS != nil {
		names = append(names, spec.TLS.SecretName)
	}

	if spec.ActiveDirectory != nil {
		names = append(names, spec.ActiveDirectory.KeytabSecretRef.Name)
	}

	if spec.Encryption != nil {
		add(spec.Encryption.CertificateSecretRef)
	}

	if spec.Backup != nil {
		addStore(spec.Backup.Store)
		add(spec.Backup.RecoveryKeySecretRef)
	}

	if spec.RestoreFrom != nil {
		addStore(&spec.RestoreFrom.Store)
		add(spec.RestoreFrom.RecoveryKeySecretRef)
	}

	for i := range spec.Sources {
		addStore(&spec.Sources[i].StoreSpec)
	}

	return names
}
