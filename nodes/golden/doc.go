// Package golden holds recorded exchanges with real clusters, and the results of replaying them. They cover HTTP, gRPC
// calls, and pushes over gRPC and UDP. Package replay runs them.
//
// A recording is a list of cases, and a case is a sequence of steps. Most come from a Nacos 2.5.1 cluster of three.
// Files named nacos1-* come from 1.4.8. Files named auth-* come from 2.5.0 with the users in the file accounts. Two
// Markdown files list where muster's node differs on purpose. Addresses are substituted during a replay.
//
// # Strict and compatible
//
// A case matches strictly if everything is as recorded: statuses, content types, texts, all JSON fields but volatile
// ones, and which pushes arrive when.
//
// It is compatible if everything that a client acts on is as recorded:
//
//   - Whether a request succeeded (200), was forbidden (403) or failed (any other status). After a failure the Java, Go
//     and Python SDKs try the next server, whatever the status. After a 403 they log in again.
//   - The field code of a failure, but not its text. All gRPC error statuses are equivalent.
//   - The text of a 200: the Python SDK expects "ok" after a registration.
//   - The fields that SDKs read in /instance…, /service…, /operator/metrics, gRPC and pushes; see below.
//   - Every recorded field on other paths, because tools may read any.
//
// SDKs read these fields:
//
//   - Envelopes: code, data, resultCode, errorCode (301 makes a Java client reconnect), requestId (matches answers).
//   - Lists: name, groupName and clusters (the cache key), hosts, cacheMillis (the polling interval of 1.x),
//     lastRefTime (older lists are dropped), allIPs (an empty list is accepted), reachProtectionThreshold.
//   - Instances: instanceId, ip, port, weight, healthy, enabled, ephemeral, clusterName, serviceName or service,
//     metadata. Java clients detect changes and select instances by these.
//   - Heartbeats: code (20404 makes a client register again), clientBeatInterval, lightBeatEnabled.
//   - Services: count, doms, services, protectThreshold, selector with type and expression. Health: status.
//   - Connections: connectionId, serverIp, serverPort, namespace, serviceInfo, serviceNames. Abilities do not count:
//     servers before 2.3 have none.
//
// Clients ignore additional fields outside metadata, a missing field that was null, an integer written with a point,
// and the order of lists. They also ignore the content type, gzip, an early or repeated push, and a stream's final
// status.
//
// The package must not know how nodes work or where they run, and does not link gRPC.
package golden
