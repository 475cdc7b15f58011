// Package screens tests what the plugin's screens say about a status that the operator has derived from a pass.
package screens
