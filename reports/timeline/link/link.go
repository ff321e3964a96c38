// Package link makes the addresses that open the timeline of a run's page at a period. It draws nothing, so a Go test
// that prints a table needs no library for plots.
package link

import (
	"net/url"
	"strconv"
	"strings"
	"time"

	"muster/model"
)

// Focus is a period at which a link opens the timeline.
type Focus struct {
	// From and To are the ends of the period. If To is not after From, the focus is the moment From.
	From, To time.Duration
	// Viewers are the nodes, clients or applications whose lanes are marked.
	Viewers []string
	// Service has the format of [model.Service.String]. It may be empty.
	Service string
	// Address names an instance of Service, as host:port or in the format of [model.InstanceKey.String]. It may be
	// empty.
	Address string
	// Label is a short text that is shown above the lanes. If a fault or a violation begins at From, and its title
	// begins with the label, it is selected.
	Label string
}

// To returns the URL fragment, with its "#", that opens the timeline of a run's page at a focus.
func To(f Focus) string {
	seconds := func(t time.Duration) string { return strconv.FormatFloat(float64(t.Microseconds())/1e6, 'f', -1, 64) }
	query := url.Values{"start": {seconds(f.From)}, "end": {seconds(max(f.From, f.To))}}
	add := func(name, value string) {
		if value != "" {
			query.Add(name, value)
		}
	}
	for _, viewer := range f.Viewers {
		add("viewer", viewer)
	}
	add("service", strings.TrimPrefix(f.Service, model.DefaultNamespace+"/"+model.DefaultGroup+"/"))
	add("address", InstanceName(f.Address))
	add("label", f.Label)
	// A template would write a plus sign as an entity.
	return "#timeline?" + strings.ReplaceAll(query.Encode(), "+", "%20")
}

// InstanceName returns the timeline's name for an instance, which leaves out the default cluster.
func InstanceName(key string) string { return strings.TrimSuffix(key, "#"+model.DefaultCluster) }
