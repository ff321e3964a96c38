package history

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"reflect"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/model"
)

// SharedList reports whether two lists are one and the same, as are the samples of a push, and most lists that
// repeat the one before.
func SharedList(a, b []model.Instance) bool {
	if len(a) != len(b) {
		return false
	}
	return len(a) == 0 || &a[0] == &b[0]
}

// SameInstance reports whether two entries are equal in all that a list shows.
func SameInstance(a, b model.Instance) bool {
	return a.Key() == b.Key() && a.Weight == b.Weight && a.Healthy == b.Healthy && a.Enabled == b.Enabled &&
		a.Ephemeral == b.Ephemeral && SameMetadata(a.Metadata, b.Metadata)
}

// NewEntries yields the entries of a list that an earlier one lacks, or shows differently. It may yield others too if
// the lists are not sorted.
func NewEntries(list, earlier []model.Instance) iter.Seq[*model.Instance] {
	return func(yield func(*model.Instance) bool) {
		if SharedList(list, earlier) {
			return
		}
		rest := earlier
		for i := range list {
			entry := &list[i]
			for len(rest) > 0 && rest[0].Key().Compare(entry.Key()) < 0 {
				rest = rest[1:]
			}
			if len(rest) > 0 && SameInstance(rest[0], *entry) {
				rest = rest[1:]
			} else if !yield(entry) {
				return
			}
		}
	}
}

// ListedKeys returns all instances that any of the views lists, in a fixed order.
func ListedKeys(views []*facts.View) []model.InstanceKey {
	seen := map[model.InstanceKey]bool{}
	var before []model.Instance
	for _, v := range views {
		for entry := range NewEntries(v.Listed, before) {
			seen[entry.Key()] = true
		}
		before = v.Listed
	}
	return facts.SortedKeys(seen, model.InstanceKey.Compare)
}

// Look describes an instance's weight, metadata, health and enabled flag in a view. It returns "" if the instance is
// not listed.
func Look(v facts.View, key model.InstanceKey) string {
	instance, listed := v.Find(key)
	if !listed {
		return ""
	}
	texts := []string{model.NewListing([]model.Instance{instance}).Shows(key)}
	if !instance.Healthy {
		texts = append(texts, "unhealthy")
	}
	if !instance.Enabled {
		texts = append(texts, "disabled")
	}
	return strings.Join(texts, " ")
}

// LookAll is like Look, for a list of ephemeral instances. It also marks an instance that is persistent or listed
// twice.
func LookAll(v facts.View, key model.InstanceKey) string {
	text, first := Look(v, key), v.Next(key, 0)
	if first < len(v.Listed) && !v.Listed[first].Ephemeral {
		text += " persistent"
	}
	if v.Next(key, first+1) < len(v.Listed) {
		text += " twice"
	}
	return text
}

// InCluster fills in the default cluster where a request left it out, as the registry does, so that keys can be
// compared.
func InCluster(i model.Instance) model.Instance {
	i.Cluster = cmp.Or(i.Cluster, model.DefaultCluster)
	return i
}

// SameMetadata is like maps.Equal. It is fast in long histories, whose equal maps are usually the same map.
func SameMetadata(a, b map[string]string) bool {
	return reflect.ValueOf(a).UnsafePointer() == reflect.ValueOf(b).UnsafePointer() || maps.Equal(a, b)
}

// inClusters applies InCluster to a list without modifying it.
func inClusters(instances []model.Instance) []model.Instance {
	if !slices.ContainsFunc(instances, func(i model.Instance) bool { return i.Cluster == "" }) {
		return instances
	}
	filled := make([]model.Instance, len(instances))
	for at, i := range instances {
		filled[at] = InCluster(i)
	}
	return filled
}

// ListsAs phrases what a node shows of an instance. The empty string means that the instance is absent.
func ListsAs(key model.InstanceKey, shows string) string {
	if shows == "" {
		return "does not list " + key.String()
	}
	return fmt.Sprintf("lists %s with %s", key, shows)
}
