// Package managerapi is the protocol between an instance manager and its callers: the controller, the plugin with
// --direct, and the managers of the other replicas. It is JSON over HTTPS with certificates on both sides, signed by
// the availability group's own certificate authority. Begin reading at [Client] and [Server].
//
// The certificate's common name is the caller's name: a replica's name, or
// ControllerName. Host names and addresses are not checked, so that a manager
// can be asked by pod address when names do not resolve.
//
//	GET  /v1/status    → ag.ManagerStatus
//	GET  /v1/status?change=17 → ag.ChangePoll, held back while the number is 17
//	POST /v1/seal      SealRequest → SealAnswer         (controller only)
//	POST /v1/failsafe  FailsafeRequest → FailsafeAnswer (the named holder only)
//	POST /v1/seen      Seen → empty                     (replicas and controller)
package managerapi
