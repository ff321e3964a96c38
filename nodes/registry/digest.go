package registry

import (
	"maps"
	"math"
	"slices"
)

// digest is a running 64-bit FNV-1a hash. Unlike maphash, it is the same on every machine. It is inlined because it
// runs for every registration.
type digest uint64

const (
	digestStart digest = 14695981039346656037
	digestPrime digest = 1099511628211
)

// text adds a string, prefixed by its length to keep sequences unambiguous.
func (d digest) text(text string) digest {
	d = d.number(uint64(len(text)))
	for i := range len(text) {
		d = (d ^ digest(text[i])) * digestPrime
	}
	return d
}

// number adds a number, eight bytes at once.
func (d digest) number(n uint64) digest {
	d = (d ^ digest(n)) * digestPrime
	return d ^ d>>32
}

// flag adds a boolean.
func (d digest) flag(set bool) digest {
	if set {
		return d.number(1)
	}
	return d.number(0)
}

// content adds everything that a client published.
func (d digest) content(p *Published) digest {
	d = d.text(p.IP).number(uint64(p.Port)).text(p.Cluster).text(p.InstanceID)
	d = d.flag(p.Healthy).flag(p.Enabled).number(math.Float64bits(p.Weight)).text(p.App)
	d = d.number(uint64(len(p.Metadata)))
	if len(p.Metadata) == 0 {
		return d
	}
	for _, name := range slices.Sorted(maps.Keys(p.Metadata)) {
		d = d.text(name).text(p.Metadata[name])
	}
	return d
}

// finalize applies MurmurHash3's 64-bit finalizer, so that digests can be summed safely.
func (d digest) finalize() digest {
	d = (d ^ d>>33) * 0xff51afd7ed558ccd
	d = (d ^ d>>33) * 0xc4ceb9fe1a85ec53
	return d ^ d>>33
}

// content returns the digest of the publication's instances.
func (p *publication) content() digest {
	d := digestStart.text(p.service.Namespace).text(p.service.Group).text(p.service.Name)
	for i := range p.count() {
		d = d.content(p.at(i))
	}
	return d.finalize()
}

// contentRevision returns a hash of everything the client publishes. Unlike Nacos's DistroUtils.hash it includes
// health, so verification finds a copy with the wrong health. put and drop maintain it incrementally.
func (c *client) contentRevision() int64 {
	return int64(digestStart.text(c.id).number(uint64(c.contentDigest)) | 1)
}
