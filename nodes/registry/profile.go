package registry

import (
	"strconv"
	"strings"
	"time"

	"muster/model"
)

// Profile is a generation of Nacos. Its methods hold all differences in the state model.
type Profile string

// The profiles. The zero value stands for Nacos2.
const (
	// Nacos2 makes a whole service ephemeral or persistent, and clients own what they publish (naming/core/v2).
	Nacos2 Profile = "nacos2"
	// Nacos1 treats a service as a list of instances, each ephemeral or persistent (Nacos 1.x: naming/core).
	Nacos1 Profile = "nacos1"
)

// pushDelay returns the delay from a change to its push (Nacos 2.x: PushConfig, nacos.naming.push.pushTaskDelay; 1.x:
// PushService.onApplicationEvent).
func (p Profile) pushDelay() time.Duration {
	if p == Nacos1 {
		return time.Second
	}
	return ViewDelay
}

// lease returns how long a UDP subscription lasts after the last query (Nacos 2.x:
// EphemeralIpPortClientManager.isExpireClient; 1.x: PushService.PushClient.zombie).
func (p Profile) lease() time.Duration {
	if p == Nacos1 {
		return 10 * time.Second
	}
	return emptyClientAge
}

// expiresClients reports whether a silent client is removed as a whole. Nacos 1.x has no clients.
func (p Profile) expiresClients() bool { return p != Nacos1 }

// allowsMixedKinds reports whether a service may hold instances of both kinds.
func (p Profile) allowsMixedKinds() bool { return p == Nacos1 }

// clientID returns the id of the HTTP client that publishes an instance. Nacos 1.x has no clients, so each instance
// gets its own. Its kind and its conflicts are then independent of the others.
func (p Profile) clientID(key model.Service, ip string, port int, cluster string, ephemeral bool) string {
	if p != Nacos1 {
		return ClientID(ip, port, ephemeral)
	}
	return MetadataID(ip, port, cluster) + placeMark + key.Namespace + listMark + key.GroupedName() +
		kindMark + strconv.FormatBool(ephemeral)
}

// Separators in a nacos1 client id: before the namespace, the service name and the kind.
const (
	placeMark = "@"
	listMark  = "##"
	kindMark  = "#"
)

// tagOf returns the key that selects a client's responsible node: its address, or in Nacos 1.x the grouped service name
// (DistroMapper).
func (p Profile) tagOf(clientID string) string {
	if p == Nacos1 {
		id := clientID[:max(strings.LastIndex(clientID, kindMark), 0)]
		if at := strings.LastIndex(id, listMark); at >= 0 {
			return id[at+len(listMark):]
		}
	}
	return TagOf(clientID)
}

// showsAtOnce reports whether queries see a change before it is pushed.
func (p Profile) showsAtOnce() bool { return p == Nacos1 }

// pushesFirst reports whether a new subscriber gets an initial push.
func (p Profile) pushesFirst() bool { return p != Nacos1 }

// subscriberID returns the client id of a UDP subscriber. In Nacos 2.x a socket has one subscription per service. In
// 1.x it may have several (PushService.PushClient.toString).
func (p Profile) subscriberID(at Connection, sub Subscription) string {
	if p != Nacos1 {
		return ClientID(at.IP, at.Port, true)
	}
	clusters := ""
	if sub.Clusters != nil {
		clusters = *sub.Clusters
	}
	return strings.Join([]string{Tag(at.IP, at.Port), at.Agent, clusters}, "#") + "#true"
}

// subscriberRevision returns the revision of a client that only subscribes. Unless it is zero, the client is
// replicated.
func (p Profile) subscriberRevision(c *client) int64 {
	if p == Nacos1 {
		return 0
	}
	return c.contentRevision()
}
