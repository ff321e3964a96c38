package changes

import (
	"fmt"
	"maps"
	"strings"

	"muster/model"
	"muster/model/api"
)

// variation is an old and a new value of one field.
type variation[T any] struct {
	// field is named like its parameter in the HTTP API. name says how it changes.
	field, name string
	from, to    T
	// isLeftOut is set if the new value is the default, and the request must not have it.
	isLeftOut bool
}

// ofField returns the variations of a field whose usual value is not its default.
func ofField[T comparable](field string, usual, byDefault T, extremes ...T) []variation[T] {
	var zero T
	all := []variation[T]{
		{field: field, name: "default", from: usual, to: byDefault},
		{field: field, name: "left-out", from: usual, to: byDefault, isLeftOut: true},
	}
	switch zero {
	case byDefault:
	case usual:
		all = append(all, variation[T]{field: field, name: "zero", from: byDefault})
	default:
		all = append(all, variation[T]{field: field, name: "zero", from: usual})
	}
	return append(all, ofExtremes(field, usual, extremes...)...)
}

// ofExtremes returns the variations that take a field to its extremes.
func ofExtremes[T any](field string, usual T, extremes ...T) (all []variation[T]) {
	for i, extreme := range extremes {
		all = append(all, variation[T]{field: field, name: fmt.Sprint("extreme-", i+1), from: usual, to: extreme})
	}
	return all
}

// ofCollection returns the variations of a collection that can have three elements.
func ofCollection[E any](field string, three []E) []variation[[]E] {
	return []variation[[]E]{
		{field: field, name: "first-added", to: three[:1]},
		{field: field, name: "one-more", from: three[:2], to: three},
		{field: field, name: "front-removed", from: three, to: three[1:]},
		{field: field, name: "back-removed", from: three, to: three[:2]},
		{field: field, name: "emptied", from: three[:1]},
		{field: field, name: "same-again", from: three[:2], to: three[:2]},
	}
}

// within returns the variations of an object that differ from its usual value as those of a field say.
func within[O, T any](usual O, set func(*O, T), ofField []variation[T]) (all []variation[O]) {
	for _, v := range ofField {
		varied := variation[O]{field: v.field, name: v.name, from: usual, to: usual, isLeftOut: v.isLeftOut}
		set(&varied.from, v.from)
		set(&varied.to, v.to)
		all = append(all, varied)
	}
	return all
}

// usualMetadata returns metadata with two keys.
func usualMetadata() map[string]string { return map[string]string{"owner": "a", "zone": "a"} }

// ofMetadata returns the variations of metadata: as a collection of keys, and as the field of one key.
func ofMetadata(isBasic bool) []variation[map[string]string] {
	const field = "metadata"
	withKeys := func(metadata *map[string]string, keys []string) {
		*metadata = map[string]string{}
		for _, key := range keys {
			(*metadata)[key] = "a"
		}
	}
	withZone := func(metadata *map[string]string, zone string) {
		*metadata = maps.Clone(*metadata)
		(*metadata)["zone"] = zone
	}
	zones := []variation[string]{
		{field: field, name: "value-changed", from: "a", to: "b"},
		{field: field, name: "value-zero", from: "a"},
		{field: field, name: "value-escaped", from: "a", to: `b,c=d "grün" \ & + %41 北`},
	}
	if !isBasic { // Consul limits each value
		longest := strings.Repeat("x", api.MaxMetadata-api.MetadataLength(usualMetadata())+len("a"))
		zones = append(zones, variation[string]{field: field, name: "value-longest", from: "a", to: longest})
	}
	all := within(nil, withKeys, ofCollection(field, []string{"owner", "team", "zone"}))
	all = append(all, within(usualMetadata(), withZone, zones)...)
	return append(all, variation[map[string]string]{
		field: field, name: "left-out", from: usualMetadata(), to: map[string]string{}, isLeftOut: true,
	})
}

const (
	usualCluster = "east"
	usualPort    = 8080
	usualWeight  = 2.0
)

// usual returns an instance none of whose values is a default, as far as the registry allows. Nothing listens at its
// address, so a persistent one is unhealthy from the start.
func (w writer) usual() model.Instance {
	i := model.Instance{
		Port: usualPort, Cluster: usualCluster, Weight: usualWeight, Healthy: w.ephemeral || w.isBasic, Enabled: true,
		Ephemeral: w.ephemeral, Metadata: usualMetadata(),
	}
	if w.isBasic {
		i.Cluster = model.DefaultCluster
	}
	return i
}

// other returns the usual instance with other values.
func (w writer) other() model.Instance {
	i := w.usual()
	i.Weight++
	i.Metadata = map[string]string{"release": "other"}
	return i
}

// several returns three instances, of which the first is the usual one.
func (w writer) several() []model.Instance {
	all := []model.Instance{w.usual(), w.usual(), w.usual()}
	for i := range all {
		all[i].Port += 10 * i
	}
	return all
}

// values returns the variations of what an operator may override.
func (w writer) values() []variation[model.Instance] {
	all := within(w.usual(), func(i *model.Instance, weight float64) { i.Weight = weight },
		ofField(model.KeepsWeight, usualWeight, 1, api.MinWeight, api.MaxWeight))
	all = append(all, within(w.usual(), func(i *model.Instance, metadata map[string]string) { i.Metadata = metadata },
		ofMetadata(w.isBasic))...)
	if w.isBasic {
		return all
	}
	return append(all, within(w.usual(), func(i *model.Instance, enabled bool) { i.Enabled = enabled },
		ofField(model.KeepsEnabled, false, true))...)
}

// health returns the variations of the health that a registration states.
func (w writer) health() []variation[model.Instance] {
	if w.isBasic {
		return nil
	}
	return within(w.usual(), func(i *model.Instance, healthy bool) { i.Healthy = healthy },
		ofField("healthy", false, true))
}

// addresses returns the variations that lead to another instance.
func (w writer) addresses() []variation[model.Instance] {
	all := within(w.usual(), func(i *model.Instance, port int) { i.Port = port },
		ofExtremes("port", usualPort, 1, api.MaxPort))
	if w.isBasic {
		return all
	}
	// Nacos keeps one instance of an address in a service, whatever its cluster.
	inCluster := func(i *model.Instance, cluster string) {
		if i.Cluster = cluster; cluster != usualCluster {
			i.Port++
		}
	}
	clusters := ofExtremes("clusterName", usualCluster, strings.Repeat("x", api.MaxCluster))
	clusters = append(clusters, ofField("clusterName", usualCluster, model.DefaultCluster)[:2]...) // it has no zero
	all = append(all, within(w.usual(), inCluster, clusters)...)
	atIP := func(i *model.Instance, ip string) { i.IP = ip }
	return append(all, within(w.usual(), atIP, ofExtremes("ip", "", IPv6))...)
}

func usualSettings() model.ServiceSettings {
	return model.ServiceSettings{ProtectThreshold: 0.5, Metadata: usualMetadata()}
}

// settings returns the variations of a service's settings.
func settings() []variation[model.ServiceSettings] {
	usual := usualSettings()
	all := within(usual, func(s *model.ServiceSettings, threshold float64) { s.ProtectThreshold = threshold },
		ofField("protectThreshold", usual.ProtectThreshold, 0, 1))
	withMetadata := func(s *model.ServiceSettings, metadata map[string]string) { s.Metadata = metadata }
	return append(all, within(usual, withMetadata, ofMetadata(false))...)
}
