package clients

import (
	"context"
	"slices"

	"muster/model"
	"muster/nodes/client"
)

// Most lists repeat those of the round before. So a poll also asks for the digests of the next hundred lists or so, and
// only those that differ from the last answer are polled. Every list is still seen in every round.
//
//	poll of a, with the digests of b c d e    the history has a's list, and that b, d and e are unchanged
//	poll of c                                 the history has c's list

// observeByDigests is like observeEach, for a node that may have digests.
func (o *observer) observeByDigests(ctx context.Context, due []model.Service, ephemeral bool) bool {
	// Each service of the load comes first in its turn, so that right digests cannot hide wrong answers. Those of the
	// roll calls stay last, because figures leave out their polls, and a failed first poll is all of its round.
	ofLoad := slices.IndexFunc(due, func(s model.Service) bool { return model.OfRollCall("", s) })
	if ofLoad < 0 {
		ofLoad = len(due)
	}
	first := o.rounds % max(ofLoad, 1)
	for due = slices.Concat(due[first:ofLoad], due[:first], due[ofLoad:]); len(due) > 0; {
		if !o.hasDigests {
			return o.observeEach(ctx, due, ephemeral)
		}
		changed, rest, answer := o.poll(ctx, due[0], ephemeral, due[1:])
		for ; len(changed) > 0 && !isSilent(ctx, answer); changed = changed[1:] {
			_, _, answer = o.poll(ctx, changed[0], ephemeral, nil)
		}
		if isSilent(ctx, answer) {
			return false
		}
		due = rest
	}
	return true
}

// poll lists a service, and asks for the digests of others. It returns those of them that have changed, and the rest
// for which it has got none.
func (o *observer) poll(
	ctx context.Context, service model.Service, ephemeral bool, others []model.Service,
) (changed, rest []model.Service, _ client.Answer) {
	complete := o.Invoke(o.Preferred, model.Record{Call: model.Observe, Service: service, Ephemeral: ephemeral})
	list, digests, answer := o.HTTP.ListWithDigests(ctx, client.Only(o.Preferred), service, others)
	results := model.Record{Instances: list}
	for i, digest := range digests {
		if last, known := o.digests[listOf{others[i], ephemeral}]; known && last == digest {
			results.Unchanged = append(results.Unchanged, others[i])
		} else {
			changed = append(changed, others[i])
		}
	}
	complete(results, answer)
	if answer.Outcome == model.OK {
		o.digests[listOf{service, ephemeral}] = model.Digest(list)
		o.hasDigests = len(digests) > 0 || len(others) == 0
	} else {
		clear(o.digests) // readers of the history need not keep a node's lists across its failures
	}
	return changed, others[len(digests):], answer
}

// listOf identifies what an observer polls.
type listOf struct {
	service   model.Service
	ephemeral bool
}
