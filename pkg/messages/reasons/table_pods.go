package reasons

// pods explains what keeps the pod options from taking effect, and the rotation of the operator's password.
func pods() []Entry {
	status := []string{"kubectl mssql status NAME"}
	return []Entry{
		{
			"MSSQL1060", "PodRefused", "New pod would be rejected",
			"The API server rejected a dry run of the new pod, for example because of a quota, Pod Security or a missing RuntimeClass. The operator keeps the running pods.", status,
			[]string{"Correct the spec or the policy that the message names. The rollout then continues by itself."},
		},
		{
			"MSSQL1061", "ObjectMissing", "ConfigMap or PVC missing",
			"A ConfigMap, one of its keys, or a PVC in envFrom or additionalVolumes does not exist. The operator keeps the running pods, and creates no new ones.", status,
			[]string{"Create the object, or remove it from the spec."},
		},
		{
			"MSSQL1062", "RotationRefused", "Password not rotated",
			"The operator did not change the password of its login, and the old one stays valid. The message names the cause.", status,
			[]string{"Follow the message, then run the command again: kubectl mssql rotate password NAME"},
		},
	}
}
