package exercise

import (
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
)

// version is a state of an instance that no node can have known before a certain time.
type version struct {
	isPersistent bool
	// sent is when a client first sent it.
	sent time.Duration
	// carriers holds when each node first got a call that may have told it of the version. "" is an unknown node.
	carriers []contact
	// sightings holds when each node first listed it.
	sightings []contact
}

type contact struct {
	node string
	at   time.Duration
}

// withFirst adds a contact unless its node has one.
func withFirst(all []contact, c contact) []contact {
	if slices.ContainsFunc(all, func(earlier contact) bool { return earlier.node == c.node }) {
		return all
	}
	return append(all, c)
}

// originsBy returns the nodes that clients may have told of the version by a time.
func (v *version) originsBy(at time.Duration) (nodes []string) {
	for _, c := range v.carriers {
		if c.at <= at {
			nodes = append(nodes, c.node)
		}
	}
	return nodes
}

func (v *version) wasListed(node string, before time.Duration) bool {
	return slices.ContainsFunc(v.sightings, func(c contact) bool { return c.node == node && c.at < before })
}

// versionKey identifies a version. muster's clients put a unique value into the metadata of each write.
type versionKey struct {
	id       facts.InstanceID
	metadata string
}

func keyOf(service model.Service, i model.Instance) versionKey {
	return versionKey{facts.InstanceID{Service: service, Key: history.InCluster(i).Key()}, fmt.Sprint(i.Metadata)}
}

// newVersions returns the versions that were first sent within a period, in order, with what happened to them until its
// end. A call counts as a carrier even if it failed. So does any heartbeat, because a client may repeat its instance in
// one.
func newVersions(in history.Input, during facts.Span) (all []*version) {
	byKey := map[versionKey]*version{} // nil for an older one
	latest := map[facts.InstanceID]*version{}
	for _, o := range in.Operations() {
		if o.Invoked.Instance == nil || o.Invoked.T >= during.To {
			continue
		}
		key := keyOf(o.Invoked.Service, *o.Invoked.Instance)
		isWrite := o.Invoked.Call == model.Register || o.Invoked.Call == model.Update
		v, isKnown := byKey[key]
		if isWrite && !isKnown {
			if o.Invoked.T >= during.From {
				v = &version{isPersistent: !o.Invoked.Ephemeral, sent: o.Invoked.T}
				all = append(all, v)
			}
			byKey[key] = v
		}
		if isWrite {
			latest[key.id] = v
		} else if o.Invoked.Call == model.Heartbeat && v == nil {
			v = latest[key.id]
		}
		if v != nil {
			v.carriers = withFirst(v.carriers, contact{o.Invoked.Node, o.Invoked.T})
			v.carriers = withFirst(v.carriers, contact{history.NodeOf(o), o.Invoked.T})
		}
	}
	addSightings(in, byKey, during.To)
	// A version that a node listed before it was sent is not new. Its registry may ignore metadata.
	return slices.DeleteFunc(all, func(v *version) bool {
		return slices.ContainsFunc(v.sightings, func(c contact) bool { return c.at < v.sent })
	})
}

// addSightings records which nodes listed the versions before a time.
func addSightings(in history.Input, versions map[versionKey]*version, until time.Duration) {
	nodes := in.Run.Nodes()
	for _, list := range slices.Concat(in.Record(true).Views, in.Record(false).Views) {
		if list.Answered >= until || !slices.Contains(nodes, list.Node) {
			continue
		}
		for _, instance := range list.Listed {
			if v := versions[keyOf(list.Service, instance)]; v != nil {
				v.sightings = withFirst(v.sightings, contact{list.Node, list.Answered})
			}
		}
	}
}
