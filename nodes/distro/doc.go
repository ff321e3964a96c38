// Package distro replicates ephemeral clients from the node that serves them to all other nodes (AP; Nacos:
// core/distributed/distro and naming/consistency/ephemeral/distro/v2).
//
//   - Sync. A client is sent to every peer one second after its first change, so a burst costs one message. Clients due
//     within 100 ms share a message. The message holds the client's current state, or its removal, and its recent
//     deregistrations.
//   - Retry. A failed sync is retried every three seconds while the peer is a member.
//   - Verify. Every five seconds a node sends the revisions of the clients it is responsible for. The peer names those
//     that are missing or differ and gets them at once. It offers the sender the copies that were not mentioned, and
//     drops them once they have expired. Copies that would never expire are dropped without an offer.
//   - Detour. Syncs and verifications for a peer that does not answer go through another member that sees it.
//   - Lists. With Config.Lists (Nacos 1.x), verification compares the checksums of services' instance lists. A list
//     that differs is sent whole, and the peer drops its extra instances. Syncs are batched for a further second.
//   - Load. A starting node fetches a snapshot from its peers, page by page. If none answers, it tries again
//     after ever longer pauses, or as soon as a peer verifies.
//   - Kind. Before the first registration in a service, a node asks its peers for instances of the other kind.
//   - Confirm. Before a short lease ends, a node asks its peers whether they have taken a later heartbeat.
//   - Size. No message exceeds rpc.MaxMessage. A large client is sent in parts and reassembled.
//
// Start reading at target.go, which sends the syncs and verifications to one peer. receive.go handles them there,
// message.go defines them, and [Config] in distro.go has the delays.
//
// Every message states how long the client has been silent. A receiver with more recent information refuses it (see
// package registry). Nacos applies every message and so loses live instances when a partition heals; this package's
// defects reproduce that. A message's time in transit also counts as silence. To measure that time, a process repeats
// its first message to each peer, and any message that seems late or early (late.go). Durations from a peer whose clock
// drifts are converted to the receiver's clock (drift.go).
//
// Nacos 1.x syncs whole lists, where this package sends only the clients that have changed. A list cannot say when
// an absent instance was last heard from, so it drops live instances after a partition. It also sends n² instances for
// n registrations.
//
// The registry reports changes to this package, and package rpc carries its messages. It must not know how clients
// connect or which are alive.
package distro
