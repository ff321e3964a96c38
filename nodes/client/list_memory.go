package client

import (
	"slices"
	"sync"

	"muster/model"
	"muster/nodes/jsonscan"
)

// A list mostly repeats the hosts of the one before it. Comparing their text is several times as fast as decoding it.

// scannedHost is a host with its JSON text.
type scannedHost struct {
	text string
	host listedInstance
}

// The limits of lastLists, which keep its text below 4 MiB.
const (
	rememberedLists = 1024
	rememberedHosts = 8192 // of all lists together
	rememberedBytes = 512  // of one host
)

// lastLists holds the first hosts of the last lists of the first services. All clients share it, and it never
// changes a result.
var lastLists = listMemory{hosts: map[model.Service][]scannedHost{}}

type listMemory struct {
	mutex sync.Mutex
	hosts map[model.Service][]scannedHost
	// count is the number of hosts in all lists.
	count int
}

func (m *listMemory) load(service model.Service) []scannedHost {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return m.hosts[service]
}

func (m *listMemory) store(service model.Service, hosts []scannedHost) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	// Clients poll their services in turn, so a list that replaced another would be gone before its next use.
	old, known := m.hosts[service]
	if !known && len(m.hosts) == rememberedLists {
		return
	}
	if room := rememberedHosts - m.count + len(old); len(hosts) > room {
		hosts = slices.Clone(hosts[:room]) // which frees the others
	}
	m.hosts[service] = hosts
	m.count += len(hosts) - len(old)
}

// scanHosts reads a list of hosts, and takes those that are in before from there. It also returns the hosts to
// remember. Hosts share their Metadata with those.
func scanHosts(s *jsonscan.Scanner, before []scannedHost) (hosts []listedInstance, remember []scannedHost) {
	hosts = make([]listedInstance, 0, len(before))
	remember = make([]scannedHost, 0, len(before))
	for range s.List() {
		var next scannedHost
		if at := skipKnownHost(s, before); at >= 0 {
			next = before[at]
			before = before[at+1:]
		} else {
			text := s.Span(func() { next.host = scanHost(s) })
			if len(text) <= rememberedBytes && len(remember) < rememberedHosts {
				next.text = string(text)
			}
		}
		hosts = append(hosts, next.host)
		if next.text != "" && len(remember) < rememberedHosts {
			remember = append(remember, next)
		}
	}
	return hosts, remember
}

// skipKnownHost skips the next host if it is among the first ones of known. It returns its index there, or -1.
func skipKnownHost(s *jsonscan.Scanner, known []scannedHost) int {
	const maxChanged = 8 // hosts in a row
	for at, k := range known[:min(len(known), maxChanged+1)] {
		if s.SkipObject(k.text) {
			return at
		}
	}
	return -1
}
