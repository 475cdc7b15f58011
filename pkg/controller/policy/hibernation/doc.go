// Package hibernation decides the next step in stopping all servers of a group or an instance, and in waking them
// (docs/adr/0095-hibernation.md). It neither reads nor writes objects. Start at Next.
package hibernation
