package advice

// Hold names why the operator changes nothing on a server, and the command that ends this.
type Hold struct {
	// State completes the sentence "the group is ...", and Ended the sentence "wait until it is ...".
	State, Ended string
	Command      string
}

// HoldOf returns the words for a server's hibernation, or else those for its pause.
func HoldOf(s Server, isHibernation bool) Hold {
	if isHibernation {
		return Hold{State: "hibernated", Ended: "woken", Command: s.Wake()}
	}

	return Hold{State: "paused", Ended: "resumed", Command: s.Resume()}
}
