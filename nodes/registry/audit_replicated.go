package registry

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"reflect"

	"github.com/antithesishq/antithesis-sdk-go/assert"

	"muster/model"
	"muster/nodes/internal/checks"
)

// This file asserts that commands take effect, and that snapshots keep them. All members may make the same mistake, so
// comparing them with each other does not show it.

// assertApplied asserts that the state shows what a successful command has set. The caller holds mu.
func (r *Registry) assertApplied(c Command) {
	if !checks.On {
		return
	}
	if r.appliedCommands++; !r.shows(c) {
		assert.Unreachable("a command has succeeded without its effect",
			checks.Harm(map[string]any{"kind": c.Kind, "service": c.Service.String()}, "an acknowledged write is lost"))
	}
}

func (r *Registry) shows(c Command) bool {
	metadata, described := r.serviceMetadata[c.Service]
	var stored *publication
	if i := c.Instance; i != nil {
		if owner := r.clients[r.InstanceClient(c.Service, i.IP, i.Port, i.Cluster, false)]; owner != nil {
			stored = owner.publications.of(c.Service)
		}
	}
	switch c.Kind {
	case RegisterPersistent:
		return stored != nil && digestStart.content(&stored.Published) == digestStart.content(c.Instance)
	case DeregisterPersistent:
		return stored == nil
	case SetHealth:
		return stored == nil || stored.Healthy == c.Instance.Healthy
	case SetInstanceMetadata:
		return reflect.DeepEqual(r.instanceMetadata[c.Service][c.MetadataID], *c.InstanceMetadata)
	case CreateService, UpdateService:
		metadata.Clusters = c.ServiceMetadata.Clusters
		return reflect.DeepEqual(metadata, *c.ServiceMetadata)
	case SetCluster:
		for name, cluster := range c.ServiceMetadata.Clusters {
			described = described && reflect.DeepEqual(metadata.Clusters[name], cluster)
		}
		return described
	case DeleteService:
		return !described && r.instanceMetadata[c.Service] == nil
	case SetSwitches:
		return reflect.DeepEqual(r.switches, *c.Switches)
	}
	return true
}

// assertUnlisted asserts that an instance whose metadata expire is not listed. s may be nil. The caller holds mu.
func (r *Registry) assertUnlisted(s *service, metadataID string) {
	if !checks.On || s == nil {
		return
	}
	for _, h := range r.computeView(s).Hosts {
		if h.metadataID() == metadataID {
			assert.Unreachable("the operator's metadata of a listed instance expire",
				checks.Harm(map[string]any{"service": s.key.String(), "instance": metadataID},
					"an operator's change is undone, so an offline instance gets calls again"))
		}
	}
}

// snapshotAudit restores a snapshot into an empty registry, and compares the two. It then restores an empty snapshot
// there, which must leave nothing. That is expensive, so it skips more audits the larger the state is, and checks each
// state once.
type snapshotAudit struct{ commandCount, skippedAudits, bytes int64 }

func (a *snapshotAudit) audit(r *Registry) {
	const minSkipped, bytesPerAudit = 2, 8 << 10
	commands := r.commandCount()
	if commands == a.commandCount || a.skippedAudits < minSkipped+a.bytes/bytesPerAudit {
		a.skippedAudits++
		return
	}
	*a = snapshotAudit{commandCount: commands}
	restored := New(Options{Profile: r.options.Profile})
	realBytes := r.snapshotBytes.Load()
	err := r.copyTo(restored)
	a.bytes = r.snapshotBytes.Swap(realBytes) // Admit must not depend on whether the build has assertions
	if err == nil {
		err = New(Options{Profile: r.options.Profile}).copyTo(restored)
	}
	if err != nil {
		assert.Unreachable("a snapshot does not restore the replicated state",
			checks.Harm(map[string]any{"error": err.Error()},
				"a node that restarts or catches up lists wrong persistent data"))
	}
}

// copyTo restores a snapshot into another registry. It fails if their replicated states then differ.
func (r *Registry) copyTo(other *Registry) error {
	commands := r.commandCount()
	snapshot, err := r.SnapshotPersistent()
	if err != nil {
		return err
	}
	if err := other.RestorePersistent(bytes.NewReader(snapshot)); err != nil {
		return err
	}
	if !maps.Equal(r.replicatedState(), other.replicatedState()) && r.commandCount() == commands {
		return errors.New("the restored state differs")
	}
	other.Audit()
	return nil
}

func (r *Registry) commandCount() int64 {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.appliedCommands
}

// entry names a part of the replicated state.
type entry struct {
	service model.Service
	name    string
}

// replicatedState returns the digests of all parts of the replicated state, without using a snapshot's code.
func (r *Registry) replicatedState() map[entry]digest {
	r.mu.RLock()
	defer r.mu.RUnlock()
	of := func(value any) digest {
		text, _ := json.Marshal(value) // the snapshot reports that error
		return digestStart.text(string(text))
	}
	all := map[entry]digest{{name: "switches"}: of(r.switches), {name: "namespaces"}: of(r.namespaces)}
	for id, c := range r.clients {
		if !c.isEphemeral {
			all[entry{name: id}] = c.contentDigest
		}
	}
	for key, metadata := range r.serviceMetadata {
		all[entry{key, "settings"}] = of(metadata)
	}
	for key, covers := range r.instanceMetadata {
		all[entry{key, "overrides"}] = of(covers)
	}
	return all
}
