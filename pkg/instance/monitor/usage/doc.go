// Package usage measures the file systems of a server's volumes, and estimates how fast they fill. Measuring needs
// neither SQL Server nor a write, so it also works on a full volume.
package usage
