// Package password rotates the password of the operator's login.
//
// One write puts a new password into the operator's Secret, and the old one beside it. Each instance manager sets the new one when
// the kubelet has updated its file. Meanwhile controller and plugin try both. The old one is removed when every server has the
// new one. The Secret records all of this, so a controller that is killed at any point continues from there.
package password
