package story

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker/story/claim"
	"muster/model/run"
	"muster/model/words"
)

const (
	// maxDelays is how many delays of one fault a story lists. It summarizes more.
	maxDelays = 3
	// delaysAfter is how long after a violation's first evidence a delay still belongs to the story. That evidence is
	// often the call of an operation that the delay then affects.
	delaysAfter = 3 * time.Second
)

// describeDelays describes the delays that the numbered fault caused: each in a sentence, or else all in one clause.
func describeDelays(delays []run.Delay, fault int) (each []Sentence, summary []clause) {
	delays = slices.DeleteFunc(slices.Clone(delays), func(d run.Delay) bool { return d.Fault != fault })
	if len(delays) <= maxDelays {
		for _, d := range delays {
			each = append(each, sentence(d.T, "", stating(claim.Delayed{Delay: d}, citeDelay(d))))
		}
		return each, nil
	}
	longest := slices.MaxFunc(delays, func(a, b run.Delay) int { return cmp.Compare(a.For, b.For) })
	return nil, []clause{plain(
		fmt.Sprintf("That caused %s at %s, of up to %s.",
			words.Counted(len(delays), "delay"), words.Counted(len(run.DelaysBySite(delays)),
				"site"), longest.Length()),
		"the longest: "+citeDelay(longest),
	)}
}

// citeDelay cites the record of a delay.
func citeDelay(d run.Delay) string {
	return fmt.Sprintf("%s at %s: goroutine %d of %s waited %v in %s at %s",
		run.DelaysFile, words.Seconds(d.T), d.Goroutine, d.Machine, d.For, d.Function, d.Site())
}
