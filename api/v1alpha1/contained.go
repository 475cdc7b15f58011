package v1alpha1

// MachineKeySecretName returns the name of the Secret with the machine key and the password that all replicas of a
// contained availability group share.
func MachineKeySecretName(name string) string { return name + "-machine-key" }

// Keys of the Secret [MachineKeySecretName].
const (
	// MachineKeyEntry is the file with which SQL Server opens the service master key in the group's master.
	MachineKeyEntry = "key"
	// MachineKeyLoginEntry is the password with which the instance managers log in inside the group.
	MachineKeyLoginEntry = "password"
)

// Contained returns the name in SQL Server of a contained group, and "" for any other group.
func (g *SQLServerAvailabilityGroup) Contained() string {
	if g == nil || !g.Spec.Contained {
		return ""
	}

	return g.TSQLName()
}
