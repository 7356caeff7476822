// Package grove is the Go client for Grove, a replicated coordination service.
//
// [Connect] returns a [Client], which reads and writes znodes, watches them, and provides locks, leader election,
// service discovery, queues and barriers. The client fails over between replicas, executes requests in order, applies each
// write exactly once, and never reads an older state than it has already seen. All types are safe for concurrent use.
//
// # Contexts
//
// A context limits only the call that receives it. An object that the call returns, such as a [Lock], [Watcher] or
// [Session], lives until it or its client is closed. Close and Unlock take no context, so that they still clean up
// after Ctrl-C has canceled the program's context. They wait at most a few seconds, except that Close first
// waits for pipelined writes whose contexts have not ended.
//
// # Errors
//
// Test an error with [errors.Is] and a [Code], such as [ErrNoNode]. Use [errors.As] with an [*Error] for details.
package grove
