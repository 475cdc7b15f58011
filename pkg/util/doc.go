// Package util has no code. Its folders are small libraries that each do one thing, such as reading a file format or
// formatting a size.
//
// They know nothing of the plugin, the operator or the instance manager.
package util
