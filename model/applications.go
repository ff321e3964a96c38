package model

import (
	"cmp"
	"errors"
	"strconv"
	"strings"
	"time"
)

// Applications are a team's own providers and consumers of one service. Each runs on a machine of its own, and knows
// nothing of muster. The zero value means that there are none.
type Applications struct {
	// Service is the service's name in the registry. On Nacos it may be NAMESPACE##GROUP@@NAME.
	Service string `json:"service,omitempty"`
	// Provider and Consumer are commands. If Provider is empty, muster's own client takes the place of each one that is
	// missing. A Provider without a Consumer runs alone.
	Provider string `json:"provider,omitempty"`
	Consumer string `json:"consumer,omitempty"`
	// Providers and Consumers count the copies that run from the start. 0 means the default.
	Providers int `json:"providers,omitempty"`
	Consumers int `json:"consumers,omitempty"`
	// List says where a consumer shows its list: after this text in a line of its output, or at a URL without the
	// host, such as ":8080/providers". Empty means "providers:".
	List string `json:"list,omitempty"`
	// Folder is where the relative paths in the commands begin.
	Folder string `json:"folder,omitempty"`
	// StartsWithin is how long a provider may take to be listed at first, and a consumer to show the right list. 0
	// means DefaultStartsWithin.
	StartsWithin time.Duration `json:"starts_within_ns,omitempty"`
}

// DefaultStartsWithin allows for a JVM on a busy host.
const DefaultStartsWithin = 90 * time.Second

// The events of Applications. All have the phase Event. Providers appear by the names of their machines.
const (
	// ProviderStarted and ConsumerStarted: the program on the machine Client has been started.
	ProviderStarted Call = "provider-started"
	ConsumerStarted Call = "consumer-started"
	// ProgramStopped: the application or the node on the machine Client has ended, or was asked to.
	ProgramStopped Call = "program-stopped"
	// ProgramPaused and ProgramResumed: an application was suspended, and runs again.
	ProgramPaused  Call = "program-paused"
	ProgramResumed Call = "program-resumed"
	// NodeListed: a Node offered the providers in Names as healthy, or else failed with an Error.
	NodeListed Call = "node-listed"
	// ConsumerListed: the list of the consumer Client has the providers in Names. A Go test records every poll of a
	// consumer's URL, with a Status or an Error.
	ConsumerListed Call = "consumer-listed"
)

// Any reports whether there are applications.
func (a Applications) Any() bool { return a != Applications{} }

// WithDefaults fills in the fields that are zero, unless there are no applications.
func (a Applications) WithDefaults() Applications {
	if !a.Any() {
		return a
	}
	a.Providers, a.List = cmp.Or(a.Providers, 2), cmp.Or(a.List, "providers:")
	if a.Consumer != "" || a.Provider == "" {
		a.Consumers = cmp.Or(a.Consumers, 1)
	}
	a.StartsWithin = cmp.Or(a.StartsWithin, DefaultStartsWithin)
	return a
}

// ListURL returns the URL at which a consumer on a host serves its list, or "" if it prints the list.
func (a Applications) ListURL(host string) string {
	port, _, _ := strings.Cut(a.List, "/")
	_, err := strconv.ParseUint(strings.TrimPrefix(port, ":"), 10, 16)
	if hasPort := strings.HasPrefix(port, ":") && err == nil; hasPort || strings.HasPrefix(a.List, "/") {
		return "http://" + host + a.List
	}
	return ""
}

// Scoped returns the service with its namespace and group.
func (a Applications) Scoped() Service {
	s := Service{Namespace: DefaultNamespace, Group: DefaultGroup, Name: a.Service}
	if namespace, rest, found := strings.Cut(s.Name, "##"); found {
		s.Namespace, s.Name = namespace, rest
	}
	if group, rest, found := strings.Cut(s.Name, "@@"); found {
		s.Group, s.Name = group, rest
	}
	return s
}

// Validate returns an error that joins a [FieldError] for each invalid field. It does not examine the commands.
func (a Applications) Validate() error {
	if !a.Any() {
		return nil
	}
	var wrong fieldErrors
	scoped := a.Scoped()
	switch {
	case a.Service == "":
		wrong.add("service", "service is missing; give the name under which the providers register")
	case scoped.Namespace == "" || scoped.Group == "" || strings.Trim(scoped.Name, "/. ") == "" ||
		strings.Contains(scoped.Namespace+scoped.Group, "/"):
		wrong.add("service", "service must be NAME, GROUP@@NAME or NAMESPACE##GROUP@@NAME, got %q", a.Service)
	}
	if a.Providers < 0 {
		wrong.add("providers", "providers must be at least 1, got %d", a.Providers)
	}
	switch {
	case a.Consumers < 0:
		wrong.add("consumers", "consumers must be at least 1, got %d", a.Consumers)
	case a.Consumers > 0 && a.Consumer == "" && a.Provider != "":
		wrong.add("consumers", "consumers is %d, but there is no consumer; give its command", a.Consumers)
	}
	switch {
	case a.List != "" && a.Consumer == "":
		wrong.add("list", "list says where a consumer shows its list, but there is no consumer; give its command")
	case strings.HasPrefix(a.List, "http://") || strings.HasPrefix(a.List, "https://"):
		wrong.add("list", "a URL in list must have no scheme and no host, as in :8080/providers; got %q", a.List)
	}
	if a.StartsWithin < 0 {
		wrong.add("starts_within", "starts_within must be above 0, got %v", a.StartsWithin)
	}
	return errors.Join(wrong...)
}
