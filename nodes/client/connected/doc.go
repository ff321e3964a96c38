// Package connected is a Nacos 2.x client. Its instances live as long as its gRPC connection, which also carries
// pushes.
//
// It follows Nacos's Java client (common/remote/client/RpcClient, client/naming/remote/gprc):
//   - It tries the nodes in turn until one accepts it, and follows a node's redirect.
//   - It sends a health check after five idle seconds and leaves a node that does not answer.
//   - Every three seconds it redoes the registrations and subscriptions that a lost connection took with it. It never
//     redoes what was deregistered.
//   - With [Options.QuerySubscribed], it also queries its subscribed services periodically.
//
// Unlike the Java client, it retries a request only if it certainly was not sent. Checkers can therefore rely on a
// failed request having no effect.
//
// The workload uses it for 2.x clients. It builds on packages rpc and client and must not know how a node works.
package connected
