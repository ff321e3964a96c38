package story

import (
	"fmt"
	"slices"
	"time"

	"muster/checker/story/claim"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// This file has the sentences that only a run with applications needs. In such a run, the lists are those of the
// providers and consumers, and all calls are those of muster's own clients.

func (in Input) hasApplications() bool { return len(in.Run.Applications()) > 0 }

// applicationNames returns the machines of the providers and consumers.
func (in Input) applicationNames() (names []string) {
	for _, m := range in.Run.Applications() {
		names = append(names, m.Name)
	}
	return names
}

// ofOwnClients makes a clause say that it is about muster's own clients, if it could be about applications too.
func (in Input) ofOwnClients(c clause) clause {
	if !in.hasApplications() {
		return c
	}
	return stating(claim.OfOwnClients{Claim: c.claim}, c.shown)
}

// closingChange finds the start and the end of the last provider, if that began after the other providers and after
// the plan. They are no steps of the plan, so only the history has them.
func closingChange(in Input) (c claim.ClosingChange, found bool) {
	var started []string
	for _, r := range in.History.Records {
		switch {
		case r.Call == model.ProviderStarted && !slices.Contains(started, r.Client):
			started, c = append(started, r.Client), claim.ClosingChange{Provider: r.Client, Started: r.T}
		case r.Call == model.ProgramStopped && r.Client == c.Provider && c.Killed == 0:
			c.Killed = r.T
		}
	}
	providers := slices.DeleteFunc(in.Run.Applications(), func(m run.Machine) bool {
		return m.Role != run.RoleProvider
	})
	if len(started) < 2 || len(started) < len(providers) {
		return c, false
	}
	withOthers := slices.ContainsFunc(in.History.Records, func(r model.Record) bool {
		isStart := r.Call == model.ProviderStarted || r.Call == model.ConsumerStarted
		return isStart && r.Client != c.Provider && r.T >= c.Started
	})
	duringPlan := slices.ContainsFunc(in.Plan.Injections, func(s run.Injection) bool {
		return s.Skipped == "" && s.At >= c.Started
	})
	return c, !withOthers && !duringPlan
}

func stateClosingChange(c claim.ClosingChange) clause {
	shown := fmt.Sprintf("the history: %s of %s at %s", model.ProviderStarted, c.Provider, words.Seconds(c.Started))
	if c.Killed > 0 {
		shown += fmt.Sprintf(", and %s at %s", model.ProgramStopped, words.Seconds(c.Killed))
	}
	return stating(c, shown)
}

// describeClosingChange returns the sentence about the last provider, if the run came so far.
func describeClosingChange(in Input) []Sentence {
	if in.Request != nil {
		return describeHandover(in)
	}
	c, found := closingChange(in)
	if !found {
		return nil
	}
	return []Sentence{sentence(c.Started, "", stateClosingChange(c))}
}

// blameOf says what an incident of the applications was, and who is at fault.
func blameOf(i verdict.Incident) []clause {
	mismatch := claim.Mismatch{
		Machines: i.Viewers, Did: i.What, During: span{From: i.Evidence.T, To: i.To}, ToTheEnd: i.Kind == verdict.Stuck,
	}
	i.Blocked = ""
	if i.What == "" { // its evidence says all
		return []clause{plain(i.Harm(), quoteEvidence(i.Evidence)), plain(i.Blame(), citeIncident(i.Evidence.T))}
	}
	return []clause{stating(mismatch, quoteEvidence(i.Evidence)), plain(i.Blame(), citeIncident(i.Evidence.T))}
}

// describeBlame adds the lists and the blocked goroutines to blameOf. The evidence has the time at which the mismatch
// began, but the lists of the moment at which it had lasted too long.
func describeBlame(i verdict.Incident) []clause {
	shown := citeIncident(i.Evidence.T)
	clauses := blameOf(i)
	if i.What != "" {
		clauses = slices.Insert(clauses, 1, plain("When the limit was reached, "+i.Evidence.Text+".", shown))
	}
	for _, line := range i.Output {
		clauses = append(clauses, plain(line, shown))
	}
	if i.Blocked != "" {
		clauses = append(clauses, plain(i.Blocked, "application_blockage in "+run.RunFile))
	}
	return clauses
}

func citeIncident(at time.Duration) string {
	return fmt.Sprintf("the incident at %s in %s", words.Seconds(at), run.VerdictsFile)
}

// ownerOf returns the client of an instance. A provider's instance has its own name, which may include a former port.
func (in Input) ownerOf(id instanceID) string {
	if in.hasApplications() {
		return id.Key.IP
	}
	return in.Lists.Owners[id]
}
