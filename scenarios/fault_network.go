package scenarios

import (
	"time"

	"muster/model/run"
)

// Isolate cuts nodes off from all other nodes. Clients still reach them.
func Isolate(roles ...Role) Fault { return Fault{Kind: run.KindIsolate, On: roles} }

// Zone cuts nodes off from all others, together with the clients that live beside them.
func Zone(roles ...Role) Fault { return Fault{Kind: run.KindZone, On: roles} }

// Partition splits the cluster into sides. Clients reach all of them, unless they stand on one.
func Partition(sides ...[]Role) Fault { return Fault{Kind: run.KindPartition, Sides: sides} }

// Side returns one side of a partition or a link.
func Side(roles ...Role) []Role { return roles }

// Bridge splits the cluster into halves that reach each other only by way of one node, which sees all.
func Bridge(role Role) Fault { return Fault{Kind: run.KindBridge, On: []Role{role}} }

// MajorityRing lays the nodes on a ring, in an order drawn from the seed, and leaves each only as many neighbours as
// make a majority.
func MajorityRing() Fault { return Fault{Kind: run.KindMajorityRing} }

// Cut stops what the first sends to the second; the way back stays open.
func Cut(from, to Role) Fault { return Fault{Kind: run.KindCut, Sides: [][]Role{{from}, {to}}} }

// Flapping makes a cut of any kind come and go: it is there for half of each period, beginning with its strike.
func Flapping(cut Fault, period time.Duration) Fault {
	cut.Period = period
	return cut
}

// Rejecting makes a cut of any kind answer with a reset, as a firewall or a closed port does. Other cuts swallow what
// they stop.
func Rejecting(cut Fault) Fault {
	cut.Rejects = true
	return cut
}

// ResetConnections ends all connections between two sides, at once. They can be made anew.
func ResetConnections(one, other []Role) Fault {
	return Fault{Kind: run.KindReset, Sides: [][]Role{one, other}}
}

// SlowLink delays everything between two, each way.
func SlowLink(one, other Role, delay time.Duration) Fault {
	return Fault{Kind: run.KindSlowLink, Sides: [][]Role{{one}, {other}}, Measures: Measures{Delay: delay}}
}

// Everywhere is for the sides of what befalls links: all links between the machines of a run, those of the clients too.
var Everywhere [][]Role

// Between is for the sides of what befalls links: those between two sides, each way.
func Between(one, other []Role) [][]Role { return [][]Role{one, other} }

// LongTail delays a share of the packets by so much on average.
func LongTail(links [][]Role, share float64, delay time.Duration) Fault {
	return Fault{Kind: run.KindLongTail, Sides: links, Measures: Measures{Share: share, Delay: delay}}
}

// NarrowLink lets so many bytes a second pass, each way.
func NarrowLink(links [][]Role, bytesPerSecond int64) Fault {
	return Fault{Kind: run.KindNarrowLink, Sides: links, Measures: Measures{Rate: bytesPerSecond}}
}

// CloggedLink holds everything back until the heal, which lets it through.
func CloggedLink(links [][]Role) Fault { return Fault{Kind: run.KindCloggedLink, Sides: links} }

// LossyLink loses a share of the packets.
func LossyLink(links [][]Role, share float64) Fault {
	return Fault{Kind: run.KindLossyLink, Sides: links, Measures: Measures{Share: share}}
}

// DuplicatingLink delivers a share of the datagrams twice. TCP throws duplicates away unseen.
func DuplicatingLink(links [][]Role, share float64) Fault {
	return Fault{Kind: run.KindDuplicatingLink, Sides: links, Measures: Measures{Share: share}}
}

// ReorderingLink delays a share of the datagrams so that later ones overtake them. TCP puts them in order unseen.
func ReorderingLink(links [][]Role, share float64) Fault {
	return Fault{Kind: run.KindReorderingLink, Sides: links, Measures: Measures{Share: share}}
}

// SilentResolver leaves machines' questions for the addresses of names unanswered. In scenarios with it, clients know
// nodes by name.
func SilentResolver(roles ...Role) Fault { return Fault{Kind: run.KindSilentResolver, On: roles} }

// FailingResolver answers machines' questions for the addresses of names with a failure (SERVFAIL).
func FailingResolver(roles ...Role) Fault { return Fault{Kind: run.KindFailingResolver, On: roles} }

// Heal undoes whatever the network suffers from.
func Heal() Fault { return Fault{Kind: run.KindHeal} }
