package model

import (
	"cmp"
	"errors"
	"strings"
	"time"

	"muster/model/secret"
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
	// host, such as ":8080/providers". Empty means "providers:", or with a Request that it shows none.
	List string `json:"list,omitempty"`
	// Request is what muster asks of each consumer. If it is nil, only lists are judged.
	Request *Request `json:"request,omitempty"`
	// Folder is where the relative paths in the commands begin.
	Folder string `json:"folder,omitempty"`
	// StartsWithin is how long a provider may take to be listed at first, and a consumer to show the right list. 0
	// means DefaultStartsWithin. Any other value also limits the restart of a consumer that gets requests.
	StartsWithin time.Duration `json:"starts_within_ns,omitempty"`
	// GracePeriod is how long a program may take to exit after SIGTERM, before it is killed. 0 means
	// DefaultGracePeriod.
	GracePeriod time.Duration `json:"grace_period_ns,omitempty"`
	// RestartOnExit starts a program again that has exited unexpectedly. Otherwise such an exit ends the run.
	RestartOnExit bool `json:"restart_on_exit,omitempty"`
}

// DefaultGracePeriod is that of Kubernetes.
const DefaultGracePeriod = 30 * time.Second

// DefaultStartsWithin allows for a JVM on a busy host.
const DefaultStartsWithin = 90 * time.Second

// The events of Applications. All have the phase Event. Providers appear by the names of their machines.
const (
	// ProviderStarted and ConsumerStarted: the program on the machine Client has been started.
	ProviderStarted Call = "provider-started"
	ConsumerStarted Call = "consumer-started"
	// ProgramStopped: the application or the node on the machine Client has ended, or was asked to. For an
	// application, Names holds the cause: the kind of fault, such as "terminate" or "kill", or StoppedByExit.
	ProgramStopped Call = "program-stopped"
	// ProgramExited: the process of the application Client has exited, after SIGTERM or unexpectedly. Body says how, as
	// in "exit status 1".
	ProgramExited Call = "program-exited"
	// ProgramKilled: the application Client was killed, because it still ran at the end of its grace period.
	ProgramKilled Call = "program-killed"
	// ProgramPaused and ProgramResumed: an application was suspended, and runs again.
	ProgramPaused  Call = "program-paused"
	ProgramResumed Call = "program-resumed"
	// NodeListed: a Node offered the providers in Names as healthy, or else failed with an Error.
	NodeListed Call = "node-listed"
	// ConsumerListed: the list of the consumer Client has the providers in Names. A Go test records every poll of a
	// consumer's URL, with a Status or an Error.
	ConsumerListed Call = "consumer-listed"
	// Requested: a Request to the consumer Client has ended. It began Took earlier, and has succeeded if Error is
	// empty. Status is 0 without a response, and Body is the beginning of a failure's response. Requests are recorded
	// from a consumer's start until a step stops it, so also after its own exit.
	Requested Call = "requested"
)

// StoppedByExit is the cause of a ProgramStopped that no step has asked for.
const StoppedByExit = "exit"

// Any reports whether there are applications.
func (a Applications) Any() bool { return a != Applications{} }

// WithDefaults fills in the fields that are zero, unless there are no applications.
func (a Applications) WithDefaults() Applications {
	if !a.Any() {
		return a
	}
	a.Providers = cmp.Or(a.Providers, 2)
	if a.ShowsList() {
		a.List = cmp.Or(a.List, "providers:")
	}
	if a.Consumer != "" || a.Provider == "" {
		a.Consumers = cmp.Or(a.Consumers, 1)
	}
	a.StartsWithin = cmp.Or(a.StartsWithin, DefaultStartsWithin)
	a.GracePeriod = cmp.Or(a.GracePeriod, DefaultGracePeriod)
	return a
}

// ShowsList reports whether the consumers are required to show their lists.
func (a Applications) ShowsList() bool { return a.Request == nil || a.List != "" }

// ListURL returns the URL at which a consumer on a host serves its list, or "" if it prints the list.
func (a Applications) ListURL(host string) string {
	if isWithoutHost(a.List) {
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
		wrong.add("list", "a URL in list must have no scheme and no host, as in :8080/providers; got %q",
			secret.Masked.URL(a.List))
	}
	if a.StartsWithin < 0 {
		wrong.add("starts_within", "starts_within must be above 0, got %v", a.StartsWithin)
	}
	if a.GracePeriod < 0 {
		wrong.add("grace_period", "grace_period must be above 0, got %v", a.GracePeriod)
	}
	if a.Request != nil {
		a.Request.validate(&wrong)
	}
	lacksCommand := a.Provider == "" || a.Consumer == ""
	if lacksCommand && a.Request != nil {
		wrong.add("request", "request needs a consumer that serves it and a provider to call; give both commands")
	}
	return errors.Join(wrong...)
}
