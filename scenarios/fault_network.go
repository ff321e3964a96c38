package scenarios

import (
	"time"

	"muster/model/run"
)

// Isolate cuts nodes off from all other nodes. Clients still reach them.
func Isolate(roles ...Role) Fault { return Fault{Kind: run.KindIsolate, On: roles} }

// BlindBalancer is like Isolate, with clients behind a load balancer that keeps sending requests to the isolated nodes.
func BlindBalancer(roles ...Role) Fault { return Fault{Kind: run.KindBlindBalancer, On: roles} }

// Zone cuts nodes, together with the clients in their zones, off from all other machines.
func Zone(roles ...Role) Fault { return Fault{Kind: run.KindZone, On: roles} }

// Partition splits the cluster into sides. Clients reach all sides unless they are part of one.
func Partition(sides ...[]Role) Fault { return Fault{Kind: run.KindPartition, Sides: sides} }

// Side returns one side of a partition or a link.
func Side(roles ...Role) []Role { return roles }

// Bridge splits the cluster into halves, with one node that reaches both.
func Bridge(role Role) Fault { return Fault{Kind: run.KindBridge, On: []Role{role}} }

// MajorityRing arranges the nodes in a random ring. Each reaches just enough neighbours for a majority.
func MajorityRing() Fault { return Fault{Kind: run.KindMajorityRing} }

// Cut blocks the packets of one direction. The other stays open.
func Cut(from, to Role) Fault { return Fault{Kind: run.KindCut, Sides: [][]Role{{from}, {to}}} }

// HalfOpen limits a Cut to the TCP connections that its source opens or has opened, as a stateful firewall does.
func HalfOpen(cut Fault) Fault {
	cut.HalfOpen = true
	return cut
}

// Flapping makes any kind of cut intermittent. It is active for the first half of each period.
func Flapping(cut Fault, period time.Duration) Fault {
	cut.Period = period
	return cut
}

// Rejecting makes any kind of cut answer with resets, as a firewall does, instead of dropping packets.
func Rejecting(cut Fault) Fault {
	cut.Rejects = true
	return cut
}

// OnPort limits any kind of cut to the packets from or to one port, such as run.RaftPort.
func OnPort(cut Fault, port int) Fault {
	cut.Port = port
	return cut
}

// ResetConnections resets all connections between two sides. New ones can be opened at once.
func ResetConnections(one, other []Role) Fault {
	return Fault{Kind: run.KindReset, Sides: [][]Role{one, other}}
}

// SlowLink adds a delay between two roles, in both directions.
func SlowLink(one, other Role, delay time.Duration) Fault {
	return Fault{Kind: run.KindSlowLink, Sides: [][]Role{{one}, {other}}, Parameters: Parameters{Delay: delay}}
}

// Everywhere selects all links of a run, including the clients' links.
var Everywhere [][]Role

// Between selects the links between two sides, in both directions.
func Between(one, other []Role) [][]Role { return [][]Role{one, other} }

// LongTail delays a share of the packets. delay is the mean.
func LongTail(links [][]Role, share float64, delay time.Duration) Fault {
	return Fault{Kind: run.KindLongTail, Sides: links, Parameters: Parameters{Share: share, Delay: delay}}
}

// NarrowLink limits the bandwidth of links in each direction.
func NarrowLink(links [][]Role, bytesPerSecond int64) Fault {
	return Fault{Kind: run.KindNarrowLink, Sides: links, Parameters: Parameters{Rate: bytesPerSecond}}
}

// CloggedLink holds all packets and delivers them at the heal.
func CloggedLink(links [][]Role) Fault { return Fault{Kind: run.KindCloggedLink, Sides: links} }

// LossyLink loses a share of the packets.
func LossyLink(links [][]Role, share float64) Fault {
	return Fault{Kind: run.KindLossyLink, Sides: links, Parameters: Parameters{Share: share}}
}

// DuplicatingLink delivers a share of the datagrams twice. It does not affect TCP.
func DuplicatingLink(links [][]Role, share float64) Fault {
	return Fault{Kind: run.KindDuplicatingLink, Sides: links, Parameters: Parameters{Share: share}}
}

// ReorderingLink delays a share of the datagrams so that later ones overtake them. It does not affect TCP.
func ReorderingLink(links [][]Role, share float64) Fault {
	return Fault{Kind: run.KindReorderingLink, Sides: links, Parameters: Parameters{Share: share}}
}

// SilentResolver leaves the DNS queries of machines unanswered. In scenarios that use it, clients address nodes by
// name.
func SilentResolver(roles ...Role) Fault { return Fault{Kind: run.KindSilentResolver, On: roles} }

// FailingResolver answers the DNS queries of machines with SERVFAIL.
func FailingResolver(roles ...Role) Fault { return Fault{Kind: run.KindFailingResolver, On: roles} }

// StaleResolver answers the DNS queries of machines from the present records, whatever a later Move changes.
func StaleResolver(roles ...Role) Fault { return Fault{Kind: run.KindStaleResolver, On: roles} }

// Heal undoes all network faults.
func Heal() Fault { return Fault{Kind: run.KindHeal} }
