package against

import (
	"cmp"
	"slices"
	"time"
)

// The shares of simulated time that the sources of cases get, while they last. A simulated second of a drawn case costs
// about three times as much as one of a trial, because it has more clients and brings generated requests.
const (
	changedPlacesShare = 16
	// The other places on disk get less than a family. Their stacks show the code that they try, while a message's ends
	// at the goroutine that sends it.
	familyShare, unchangedPlacesShare = 4, 1
	scenariosShare                    = 2
	drawnShare                        = 1
)

// queue is a source of cases, with its share of a comparison.
type queue struct {
	caseSource
	share int
	// started holds the cases that it has provided.
	started []*candidate
}

// usage returns the simulated time that the queue's cases have taken, for each of its shares.
func (q *queue) usage() (sum time.Duration) {
	for _, c := range q.started {
		sum += time.Duration(c.runs) * c.scenario.Lasts
	}
	return sum / time.Duration(q.share)
}

// mixed takes each case from the queue that has used the least of its share, and among equals from the first.
type mixed struct {
	queues []*queue
	// limit, if not 0, is the largest number of cases. The queues then take turns, because a case of any length counts.
	limit int
}

func (m *mixed) add(source caseSource, share int) {
	m.queues = append(m.queues, &queue{caseSource: source, share: share})
}

func (m *mixed) next(started, suspects []*candidate) *candidate {
	if m.limit > 0 && len(started) >= m.limit {
		return nil
	}
	for len(m.queues) > 0 {
		q := slices.MinFunc(m.queues, func(a, b *queue) int {
			if m.limit > 0 {
				return len(a.started) - len(b.started)
			}
			return cmp.Compare(a.usage(), b.usage())
		})
		if c := q.next(q.started, suspects); c != nil {
			q.started = append(q.started, c)
			return c
		}
		m.queues = slices.DeleteFunc(m.queues, func(other *queue) bool { return other == q })
	}
	return nil
}
