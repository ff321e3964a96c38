package applications

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"muster/checker/verdict"
)

// Kind is a way in which discovery does not work.
type Kind string

// The kinds of mismatch.
const (
	// NoAnswer: the node Viewer runs, but does not answer.
	NoAnswer Kind = "no-answer"
	// Unlisted: no node lists a running provider. Diverged: the node Viewer does not, although another does.
	Unlisted Kind = "unlisted"
	Diverged Kind = "diverged"
	// Lingers: the node Viewer lists a provider that does not run, although another node has dropped it.
	Lingers Kind = "lingers"
	// NoList: the consumer Viewer has shown no list since its start, or fails to serve it.
	NoList Kind = "no-list"
	// Lacks: the consumer Viewer lacks a running provider that all nodes list. Keeps: it has a dead one that none does.
	Lacks Kind = "lacks"
	Keeps Kind = "keeps"
)

// OfConsumer reports whether the mismatch is in the list of a consumer.
func (k Kind) OfConsumer() bool { return k == NoList || k == Lacks || k == Keeps }

// Difference identifies a mismatch. Viewer and Provider are empty if its Kind has none.
type Difference struct {
	Kind             Kind
	Viewer, Provider string
}

// Machine returns the machine that shows the difference.
func (d Difference) Machine() string { return cmp.Or(d.Viewer, d.Provider) }

// Mismatch is a difference with the time at which it began.
type Mismatch struct {
	Difference
	Since time.Duration
}

// mismatches returns the present differences, in a fixed order.
func (s *State) mismatches() (all []Difference) {
	if !s.Polled {
		return nil
	}
	anyListed := false
	for _, name := range slices.Sorted(maps.Keys(s.Nodes)) {
		if s.Nodes[name].Error != "" {
			all = append(all, Difference{Kind: NoAnswer, Viewer: name})
		}
		anyListed = anyListed || len(s.Nodes[name].List) > 0
	}
	var comparable []string
	for _, name := range slices.Sorted(maps.Keys(s.Consumers)) {
		// Some libraries ignore an empty list on purpose, and keep their last one.
		switch c := s.Consumers[name]; {
		case !c.Runs() || !anyListed:
		case c.HasList:
			comparable = append(comparable, name)
		default:
			all = append(all, Difference{Kind: NoList, Viewer: name})
		}
	}
	for _, provider := range slices.Sorted(maps.Keys(s.Providers)) {
		all = append(all, s.mismatchesOf(provider, comparable)...)
		for _, port := range s.Providers[provider].Ports.Former {
			all = append(all, s.mismatchesOf(FormerInstance(provider, port), comparable)...)
		}
	}
	return all
}

// mismatchesOf returns the differences about one instance, at the nodes and at some consumers.
func (s *State) mismatchesOf(provider string, consumers []string) (all []Difference) {
	p, isCurrent := s.Providers[provider]
	p.Stopped = p.Stopped || !isCurrent
	with, without := s.Listing(provider)
	switch {
	case p.Runs() && len(with) == 0:
		return []Difference{{Kind: Unlisted, Provider: provider}}
	case p.Runs():
		for _, node := range without {
			all = append(all, Difference{Diverged, node, provider})
		}
	case len(without) > 0:
		for _, node := range with {
			all = append(all, Difference{Lingers, node, provider})
		}
	}
	for _, consumer := range consumers {
		switch has := slices.Contains(s.Consumers[consumer].List, provider); {
		case p.Runs() && len(without) == 0 && !has:
			all = append(all, Difference{Lacks, consumer, provider})
		case !p.Runs() && len(with) == 0 && has:
			all = append(all, Difference{Keeps, consumer, provider})
		}
	}
	return all
}

// RegistryFault returns a clause that says how the registry has been failing others than the applications until now. It
// returns "" if it has not.
func (s *State) RegistryFault(now time.Duration) string {
	isLastingDisagreement := func(m Mismatch) bool {
		disagree := m.Kind == Diverged || m.Kind == Lingers
		return disagree && now-m.Since > patience
	}
	switch {
	case s.Own.unlisted(now):
		return "it did not list muster's own clients either"
	case s.Own.subscriberIsBehind(now):
		return "muster's own subscriber was out of date too"
	case slices.ContainsFunc(s.Open, isLastingDisagreement):
		return "its nodes disagreed about the providers"
	}
	return ""
}

// Blame returns who is at fault for a difference that has lasted until now, and a clause that says why.
func (s *State) Blame(d Difference, now time.Duration) (party verdict.Party, because string) {
	isLastingSilence := func(m Mismatch) bool { return m.Kind == NoAnswer && now-m.Since > patience }
	switch {
	case d.Kind == NoAnswer:
		return verdict.Registry, "a node runs, but does not serve"
	case d.Kind == Diverged || d.Kind == Lingers:
		return verdict.Registry, "its nodes disagree"
	case slices.ContainsFunc(s.Open, isLastingSilence):
		return verdict.Registry, "one of its nodes did not answer muster either"
	case d.Kind == Unlisted && s.Own.unlisted(now):
		return verdict.Registry, "it did not list muster's own clients either"
	case d.Kind == Unlisted && s.Own.Polled:
		return verdict.ProviderLibrary, "the registry listed muster's own clients meanwhile"
	case d.Kind == Unlisted:
		return verdict.ProviderLibrary, "all nodes answered meanwhile"
	case s.Own.subscriberIsBehind(now):
		return verdict.Registry, "muster's own subscriber was out of date too"
	case d.Kind == Lacks:
		return verdict.ConsumerLibrary, "all nodes listed " + d.Provider + " meanwhile"
	case d.Kind == Keeps:
		return verdict.ConsumerLibrary, "no node listed " + d.Provider + " meanwhile"
	}
	return verdict.ConsumerLibrary, "the nodes listed providers meanwhile"
}
