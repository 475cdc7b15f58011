package advice

// SalvageSteps is the section of the manual that shows how to save the commits that a forced failover has lost.
const SalvageSteps = "docs/troubleshooting/README.md#after-a-forced-failover"

// Rebuild returns the step that gives a replica a new volume.
func (s Server) Rebuild(replica string) Step {
	return Do("If you need nothing on "+replica+", rebuild it", s.Reinit(replica)).
		Losing("its volume is deleted, with the commits that only it has")
}

// ExplainSalvage says what to do about a database that a person has taken out of the group on a replica that may hold
// lost commits.
func (s Server) ExplainSalvage(replica, database string) Explanation {
	rebuild := s.Rebuild(replica)
	rebuild.Action = "When you have saved what you need, rebuild " + replica

	return Explanation{
		Sentence: "database " + database +
			" is outside the group here, and may have commits that a forced failover lost",
		Steps: []Step{Do("Save the rows that you need from "+replica+", as "+SalvageSteps+" shows", ""), rebuild},
	}
}

// CheckNetwork returns the step for replicas that cannot connect to each other's endpoint.
func CheckNetwork(port string) Step {
	return Do("Check the network and DNS between the pods: port "+port+" must be open both ways", "")
}
