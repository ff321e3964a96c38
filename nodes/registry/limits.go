package registry

import (
	"cmp"
	"errors"
	"fmt"

	"muster/model"
)

// Limits bounds what untrusted clients can make a node store. Requests beyond a limit fail with ErrFull. Updates from
// peers and Raft count too, but are never refused. Zero values select the defaults. Nacos limits only the size of a
// request.
type Limits struct {
	// Bytes limits the estimated memory of services, instances, subscriptions and tombstones, and also the size of a
	// Raft snapshot. The default is 2 GiB, about two million instances.
	Bytes int64
	// ServicesPerConnection limits a connection's publications, and separately its subscriptions. The default is
	// 20,000.
	ServicesPerConnection int
	// SocketSubscriptions limits UDP subscriptions, whose addresses are unverified. The default is 200,000.
	SocketSubscriptions int
	// InstanceBytes limits one instance with its service's name. The default is 256 KiB. An instance must fit into one
	// peer message even after JSON escaping.
	InstanceBytes int64
	// CommandBytes limits an encoded Raft command. The default is 256 KiB.
	CommandBytes int
}

// DefaultBytes is the default of Limits.Bytes.
const DefaultBytes = 2 << 30

func (l Limits) orDefaults() Limits {
	l.Bytes = cmp.Or(l.Bytes, DefaultBytes)
	l.ServicesPerConnection = cmp.Or(l.ServicesPerConnection, 20_000)
	l.SocketSubscriptions = cmp.Or(l.SocketSubscriptions, 200_000)
	l.InstanceBytes = cmp.Or(l.InstanceBytes, 256<<10)
	l.CommandBytes = cmp.Or(l.CommandBytes, 256<<10)
	return l
}

// DescribeLimits returns the default limits other than Bytes as help text.
func DescribeLimits() string {
	l := Limits{}.orDefaults()
	return fmt.Sprintf("an instance may take %d KiB, including its service name; a Raft command may take %d KiB; a "+
		"connection may publish in %d services and subscribe to as many; %d UDP subscriptions, after which "+
		"clients only poll",
		l.InstanceBytes>>10, l.CommandBytes>>10, l.ServicesPerConnection, l.SocketSubscriptions)
}

// ErrFull means that a request exceeds the node's Limits.
var ErrFull = errors.New("this node's limit is reached")

// Estimated memory of each kind of object in bytes, excluding its strings. instanceSize includes the client.
// metadataSize is for one key-value pair or cluster name.
const (
	serviceSize        = 600
	instanceSize       = 800
	metadataSize       = 64
	subscriptionSize   = 400
	tombstoneSize      = 200
	moveSize           = 150
	deregistrationSize = 150
)

// sizeOfService estimates the memory of an empty service.
func sizeOfService(key model.Service) int64 {
	return int64(serviceSize + len(key.Namespace) + len(key.Group) + len(key.Name))
}

// sizeOfCluster estimates the memory of a cluster name.
func sizeOfCluster(name string) int64 { return int64(metadataSize + len(name)) }

// size estimates the memory of instances.
func size(instances ...Published) (bytes int64) {
	for i := range instances {
		bytes += instances[i].size()
	}
	return bytes
}

func (p *Published) size() int64 {
	bytes := instanceSize + len(p.IP) + len(p.Cluster) + len(p.InstanceID) + len(p.App)
	for name, value := range p.Metadata {
		bytes += metadataSize + len(name) + len(value)
	}
	return int64(bytes)
}

func (p *publication) size() (bytes int64) {
	if p == nil {
		return 0
	}
	for i := range p.count() {
		bytes += p.at(i).size()
	}
	return bytes
}

func (s Subscription) size() int64 {
	bytes := subscriptionSize + len(s.Service.Namespace) + len(s.Service.Group) + len(s.Service.Name)
	if s.Clusters != nil {
		bytes += len(*s.Clusters)
	}
	return int64(bytes)
}

// checkSize returns ErrFull if growing from before to now bytes exceeds the limit. Shrinking always fits.
func (r *Registry) checkSize(what string, now, before int64) error {
	if grows := now - before; grows > 0 && r.usedBytes+grows > r.limits.Bytes {
		return fmt.Errorf("%w: %s would bring client data to more than %d bytes", ErrFull, what, r.limits.Bytes)
	}
	return nil
}

// checkRoomToPublish returns ErrFull if the client may not publish the instances. c is nil for a new client.
func (r *Registry) checkRoomToPublish(c *client, key model.Service, instances []Published) error {
	var before *publication
	if c != nil {
		before = c.publications.of(key)
	}
	if before == nil && c != nil && c.connection != nil && len(c.publications) >= r.limits.ServicesPerConnection {
		return fmt.Errorf("%w: a connection may publish in at most %d services",
			ErrFull, r.limits.ServicesPerConnection)
	}
	name := int64(len(key.Namespace) + len(key.Group) + len(key.Name))
	for i := range instances {
		if takes := name + instances[i].size(); takes > r.limits.InstanceBytes {
			return fmt.Errorf("%w: an instance takes %d bytes, but at most %d are allowed",
				ErrFull, takes, r.limits.InstanceBytes)
		}
	}
	return r.checkSize("the instance", size(instances...)+r.overhead(key, instances, before), before.size())
}

// overhead estimates the memory of the service, clusters and moves that new instances add. It can outlast them.
func (r *Registry) overhead(key model.Service, instances []Published, before *publication) (bytes int64) {
	s := r.services[key]
	if s == nil {
		s = &service{}
		bytes = sizeOfService(key)
	}
	had := before.instanceKeys()
	for i := range instances {
		p := &instances[i]
		if !s.clusters[p.Cluster] {
			bytes += sizeOfCluster(p.Cluster)
		}
		if !had.has(p) {
			bytes += moveSize + int64(len(p.IP)+len(p.Cluster))
		}
	}
	return bytes
}

// checkRoomToSubscribe returns ErrFull if the client may not subscribe. c is nil for a new client.
func (r *Registry) checkRoomToSubscribe(c *client, sub Subscription, overUDP bool) error {
	var before int64
	again := false
	if c != nil {
		var old Subscription
		if old, again = c.subscriptions[sub.Service]; again {
			before = old.size()
		}
	}
	switch {
	case again:
	case overUDP && r.udpSubscriptions >= r.limits.SocketSubscriptions:
		return fmt.Errorf("%w: at most %d UDP subscriptions are allowed", ErrFull, r.limits.SocketSubscriptions)
	case !overUDP && len(c.subscriptions) >= r.limits.ServicesPerConnection:
		return fmt.Errorf("%w: a connection may subscribe to at most %d services",
			ErrFull, r.limits.ServicesPerConnection)
	}
	return r.checkSize("the subscription", sub.size(), before)
}

// Admit returns ErrFull if a client's command must not be proposed to Raft.
func (r *Registry) Admit(c Command, encoded []byte) error {
	if len(encoded) > r.limits.CommandBytes {
		return fmt.Errorf("%w: command %s of %s takes %d bytes, but at most %d are allowed",
			ErrFull, c.Kind, c.Service, len(encoded), r.limits.CommandBytes)
	}
	switch c.Kind {
	case RegisterPersistent, CreateService, UpdateService, SetCluster, SetInstanceMetadata, CreateNamespace:
		if size := r.snapshotBytes.Load(); size > r.limits.Bytes {
			return fmt.Errorf("%w: the replicated state took %d bytes in the last snapshot, but at most %d are allowed",
				ErrFull, size, r.limits.Bytes)
		}
	}
	r.mu.RLock()
	defer r.mu.RUnlock()
	if c.MakesService && r.services[c.Service] == nil {
		return r.checkSize("the service", sizeOfService(c.Service), 0)
	}
	if c.Kind != RegisterPersistent || c.Instance == nil {
		return nil
	}
	publisher := r.clients[r.InstanceClient(c.Service, c.Instance.IP, c.Instance.Port, c.Instance.Cluster, false)]
	return r.checkRoomToPublish(publisher, c.Service, []Published{*c.Instance})
}
