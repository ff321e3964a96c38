package distro

import (
	"sync"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"

	"muster/nodes/registry"
)

// room is the largest Config.SyncBytes. JSON escaping can multiply it by six, which must still fit rpc.MaxMessage.
const room = 1 << 20

// maxLags is the number of DistroDataRequest.LagMillis that fill a message.
const maxLags = room / len("180000,")

// sizeOf estimates the JSON size of an instance, in bytes.
func sizeOf(p registry.ServicePublished) int {
	size := 256 + serialSize + len(p.Service.Namespace) + len(p.Service.Group) + len(p.Service.Name) +
		len(p.IP) + len(p.Cluster) + len(p.InstanceID) + len(p.App)
	for name, value := range p.Metadata {
		size += len(name) + len(value) + len(`"":"",`)
	}
	return size
}

func sizeOfClient(data registry.ClientData) int {
	size := 128 + len(data.ID)
	for _, p := range data.Published {
		size += sizeOf(p)
	}
	return size
}

// serialSize is the largest JSON size of a registry.Serial, in bytes.
const serialSize = len(`"serial":18446744073709551615,`)

// sizeOfMention estimates the JSON size of a Mention or List, in bytes.
func sizeOfMention(name string) int { return 96 + len(name) }

// mentionable returns how many of the names fit into one message.
func (c Config) mentionable(names []string) (count int) {
	for size := 0; count < min(c.VerifyClients, len(names)); count++ {
		if size += sizeOfMention(names[count]); size > c.SyncBytes && count > 0 {
			break
		}
	}
	return count
}

// part returns one part of a large client, counted from 0, and whether more follow. A part out of range is empty.
func (c Config) part(data registry.ClientData, number int) (piece registry.ClientData, more bool) {
	all := data.Published
	for at := 0; ; at++ {
		count, size := 0, 0
		for count < len(all) && (count == 0 || size+sizeOf(all[count]) <= c.SyncBytes) {
			size += sizeOf(all[count])
			count++
		}
		if at == number || len(all) == 0 {
			data.Published = all[:count]
			return data, count < len(all)
		}
		all = all[count:]
	}
}

// assembly reassembles clients sent in parts. A peer sends one client at a time.
type assembly struct {
	mu         sync.Mutex
	unfinished map[string]*partial
}

// partial holds the parts received so far.
type partial struct {
	data  registry.ClientData
	parts int
	// at is when the last part arrived.
	at time.Time
}

// add adds a part and returns the client once it is complete. It discards the client if a part is out of sequence or
// has another revision.
func (a *assembly) add(
	peer string, piece registry.ClientData, number int, more bool,
) (whole registry.ClientData, complete bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	p := a.unfinished[peer]
	delete(a.unfinished, peer)
	switch {
	case number == 0:
		p = &partial{data: piece}
	case p == nil || p.parts != number || p.data.ID != piece.ID || p.data.Revision != piece.Revision:
		return registry.ClientData{}, false
	default:
		assert.Reachable("a client arrives in parts", nil)
		p.data.Published = append(p.data.Published, piece.Published...)
		p.data.Silent = piece.Silent
	}
	if !more {
		return p.data, true
	}
	p.parts, p.at = p.parts+1, time.Now()
	if a.unfinished == nil {
		a.unfinished = map[string]*partial{}
	}
	a.unfinished[peer] = p
	return registry.ClientData{}, false
}

// forget drops a former peer's unfinished client.
func (a *assembly) forget(peer string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.unfinished, peer)
}

// expire drops a peer's unfinished client if its last part arrived before a time.
func (a *assembly) expire(peer string, before time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if p := a.unfinished[peer]; p != nil && p.at.Before(before) {
		delete(a.unfinished, peer)
	}
}

// awaits reports whether a peer has an unfinished client.
func (a *assembly) awaits(peer string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.unfinished[peer] != nil
}
