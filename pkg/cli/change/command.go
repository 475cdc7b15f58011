package change

// Command returns the command line of another verb, for a hint.
func (c *Call) Command(verb string, args ...string) string {
	return c.Factory.Program().Command(verb, args...)
}
