package life

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/lapse"
	"muster/checker/internal/track"
	"muster/model"
	"muster/model/words"
)

// Instance is an instance that a client has written, or that a viewer has listed.
type Instance struct {
	ID facts.InstanceID
	// Provider is the machine of the application that it stands for, if there is one. Its calls are not recorded.
	Provider string
	viewers  []track.Viewer
}

// Name returns the name that screens give the instance.
func (i Instance) Name() string { return shortName(i.ID.Key.String()) }

func shortName(key string) string { return strings.TrimSuffix(key, "#"+model.DefaultCluster) }

// maxNames is how many instances an error lists: those around the unknown name in sorted order.
const maxNames = 10

// Find returns the instances with a name, sorted. The name is an address with or without its port and its cluster, or
// the name of a client or a provider.
func (x Index) Find(name string) (found []Instance, _ error) {
	var known []string
	for _, i := range x.instances() {
		key := i.ID.Key
		address := model.Instance{IP: key.IP, Port: key.Port}.Address()
		if slices.Contains(append(x.clientsOf(i.ID), key.String(), address, key.IP), name) || x.isAt(i, name) {
			found = append(found, i)
		}
		known = append(known, i.Name())
	}
	if len(found) > 0 {
		return found, nil
	}
	if len(known) == 0 {
		return nil, errors.New("the run has no instances: no client registered one, and no node listed one")
	}
	known = slices.Compact(slices.Sorted(slices.Values(known)))
	at, _ := slices.BinarySearch(known, name)
	first := max(0, min(at-maxNames/2, len(known)-maxNames))
	near := words.SortedNames(known[first:min(first+maxNames, len(known))])
	if others := len(known) - len(near); others > 0 {
		near = append(near, words.Counted(others, "other"))
	}
	return nil, fmt.Errorf("unknown instance %q; the run has %s", name, words.ListOf(near))
}

// isAt reports whether an address, with or without a port, is that of an instance's provider.
func (x Index) isAt(i Instance, address string) bool {
	host, _, _ := net.SplitHostPort(address) // empty without a port
	for _, m := range x.in.Run.Machines {
		if m.Name == i.Provider && m.Address == cmp.Or(host, address) {
			return true
		}
	}
	return false
}

// instances returns all instances of the run, sorted.
func (x Index) instances() (all []Instance) {
	viewersOf := map[facts.InstanceID][]track.Viewer{}
	add := func(viewers track.Viewers, written map[facts.InstanceID]bool) {
		for service, some := range viewers {
			for _, v := range some {
				for _, key := range history.ListedKeys(slices.Concat(v.Lists, v.FromLeader)) {
					written[facts.InstanceID{Service: service, Key: key}] = true
				}
			}
		}
		for id := range written {
			viewersOf[id] = append(viewersOf[id], viewers[id.Service]...)
		}
	}
	for _, ephemeral := range []bool{true, false} {
		written := map[facts.InstanceID]bool{}
		for id, calls := range x.calls {
			if calls[0].Invoked.Ephemeral == ephemeral {
				written[id] = true
			}
		}
		add(track.Of(x.in, ephemeral), written)
	}
	if x.in.HasApplications() {
		providers := map[facts.InstanceID]bool{}
		for id := range lapse.OfLists(x.in).Owners {
			providers[id] = true
		}
		add(lapse.OfLists(x.in).Viewers, providers)
	}
	for _, id := range facts.SortedKeys(viewersOf, facts.CompareIDs) {
		all = append(all, Instance{ID: id, Provider: x.providerOf(id), viewers: viewersOf[id]})
	}
	return all
}

// providerOf returns the machine of the provider that an instance stands for, or "".
func (x Index) providerOf(id facts.InstanceID) string {
	if name, _, _ := strings.Cut(id.Key.IP, ":"); x.in.Run.HasApplication(name) {
		return name
	}
	return ""
}
