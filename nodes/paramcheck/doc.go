// Package paramcheck validates request parameters with Nacos's rules and messages
// (common/paramcheck/DefaultParamChecker).
//
// The HTTP and gRPC APIs share it. It must not know how requests arrive.
package paramcheck
