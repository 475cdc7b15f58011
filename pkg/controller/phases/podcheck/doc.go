// Package podcheck finds out whether a new pod could start, before a working one is stopped for it: whether the objects
// that the spec names exist and may be used, and whether the API server accepts the pod.
package podcheck
