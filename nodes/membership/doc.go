// Package membership holds one node's view of the cluster: its members, their health, and which is responsible for a
// tag.
//
// The member list can change at run time, through Set or a file that Follow watches.
//
// A node sends a report to one peer in turn every two seconds, and to all peers that are not UP every five (Nacos:
// MemberInfoReportTask). One failed report makes a peer SUSPICIOUS, and four in a row make it DOWN. Any report or
// response from it makes it UP. A timeout counts as a failure and resets the connection. Nacos ignores timeouts, so a
// silent peer stays UP for a while. If only one of two nodes reaches the other, both mark each other DOWN
// (half_open.go).
//
// Views can differ. In a partition, each side divides all responsibility among itself. After the loss of
// only some links, nodes that still reach each other disagree (views.go).
//
// Packages distro, liveness and httpapi ask who is responsible. This package must not know what for.
package membership
