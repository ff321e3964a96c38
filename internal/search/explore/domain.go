package explore

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"muster/checker/signature"
	"muster/internal/search"
)

// domain implements search.Domain.
type domain struct{}

func (domain) Summarize(e Entry) search.Summary[Case] {
	s := search.Summary[Case]{
		Case: e.Case, Features: e.Features, Failed: e.Failure != nil, Variable: len(e.Moments) > 0, Imported: e.Taken,
	}
	if !e.Trial { // trials are many, and would make their kinds of faults look well tried under every load
		s.Traits = traitsOf(e.Case)
	}
	return s
}

// SameFailure compares two failures by their causes if both have one, and otherwise by their text.
func (domain) SameFailure(a, b Entry) bool {
	f, other := a.Failure, b.Failure
	if f.ShowsBug != other.ShowsBug {
		return false
	}
	if f.Cause != "" && other.Cause != "" {
		return f.signature() == other.signature()
	}
	return f.Property == other.Property && f.Wording == other.Wording
}

func (f *Failure) signature() signature.Signature {
	return signature.Signature{Property: f.Property, Kind: f.Cause, Incident: f.Incident}
}

func (domain) CheckCase(c Case) error { return c.validate() }

func (domain) CheckEntry(e Entry) error {
	if err := e.validate(); err != nil {
		return err
	}
	for _, m := range slices.Concat(e.Moments, e.Delays) {
		if m.At < 0 || m.For < 0 || m.At > e.Until-search.JustAfter-m.For || m.Node < 1 ||
			m.Node > e.Scenario.Cluster.Nodes+e.Scenario.Cluster.Spares {
			return fmt.Errorf("invalid moment of node %d at %v; the node must be in the cluster and the time before %v",
				m.Node, m.At, e.Until)
		}
	}
	return nil
}

// validate returns an error for a case that a search could not vary.
func (c *Case) validate() error {
	s := c.Scenario
	if c.Special == applicationCase || c.Special == bugCase { // it is never varied
		return s.Validate()
	}
	if c.Allowed != nil {
		if err := c.validateAllowed(); err != nil {
			return err
		}
	}
	latest := c.startup() + c.stretched(10*time.Minute)
	isOverEarly := c.Until <= c.from() && !c.Trial // a trial may hit the first start
	stops := s.Load.Stop > s.Load.WarmUp || c.Trial
	switch {
	case isOverEarly || c.Until >= min(s.Lasts, latest):
		return fmt.Errorf("faults end at %v, but must end after %v, within the run and before %v",
			c.Until, c.from(), latest)
	case s.Cluster.Nodes < 1 || s.Cluster.Nodes > maxNodes:
		return fmt.Errorf("nodes must be 1 to %d, got %d", maxNodes, s.Cluster.Nodes)
	case s.Load.ObserveInterval <= 0 && !c.Fuzz, !stops:
		return errors.New("the load must have observers and a stop time")
	}
	return s.Validate()
}
