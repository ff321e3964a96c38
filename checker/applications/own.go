package applications

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/model"
)

// patience is how long muster's own clients may be missing from the lists, or out of date, in a registry that works.
// They deregister now and then, and a subscriber may poll only every ten seconds.
const patience = 45 * time.Second

// OwnClients is what the history shows of muster's own ephemeral clients and subscribers. If the registry fails them
// too, the applications are not at fault.
type OwnClients struct {
	// Polled is set once a node has answered an observer of these clients. ListedAt is when one last listed any.
	Polled   bool
	ListedAt time.Duration
	// Service is that of the first subscriber, which is Subscriber. Held is the digest of its list.
	Service    model.Service
	Subscriber string
	Held       string
	// AgreedAt is when the subscriber last had the list of a node, or got a new one. Differs is set if it has not now.
	AgreedAt time.Duration
	Differs  bool
	// Answers holds the digest of each observer's last answer, by its name and the service.
	Answers map[string]string
}

func (o *OwnClients) apply(r model.Record) {
	isFirstSubscriber := o.Subscriber == "" || o.Subscriber == r.Client
	switch {
	case !r.Ephemeral:
	case r.Call == model.Pushed && isFirstSubscriber:
		if held := digest(r.Instances); o.Subscriber == "" || held != o.Held {
			o.Service, o.Subscriber, o.Held, o.AgreedAt = r.Service, r.Client, held, r.T
		}
	case r.Call == model.Observe && r.Phase == model.OK:
		o.Polled = true
		set(&o.Answers, r.Client+" "+r.Service.String(), digest(r.Instances))
		for _, service := range append([]model.Service{r.Service}, r.Unchanged...) {
			o.observe(service, o.Answers[r.Client+" "+service.String()], r.T)
		}
	}
}

// observe takes the digest of a node's list of a service.
func (o *OwnClients) observe(service model.Service, listed string, now time.Duration) {
	if listed != "" {
		o.ListedAt = now
	}
	if service != o.Service {
		return
	}
	if o.Differs = listed != o.Held; !o.Differs {
		o.AgreedAt = now
	}
}

// digest returns a text that is equal for lists with the same addresses, weights and metadata.
func digest(list []model.Instance) string {
	var entries []string
	for _, i := range list {
		entries = append(entries, fmt.Sprint(i.Address(), i.Weight, i.Metadata)) // fmt sorts maps
	}
	slices.Sort(entries)
	return strings.Join(entries, " ")
}

func (o *OwnClients) unlisted(now time.Duration) bool { return o.Polled && now-o.ListedAt > patience }

func (o *OwnClients) subscriberIsBehind(now time.Duration) bool {
	return o.Differs && now-o.AgreedAt > patience
}
