package scenarios_test

import (
	"cmp"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/account"
	"muster/model"
	"muster/model/run"
)

// records holds a run's records for the recounts, which share no code with the
// checkers. It knows neither changes of membership nor updates of persistent instances.
type records struct {
	checker.Input
	operations []model.Operation
	lists      []heldList
	writes     map[namedInstance][]model.Operation
	silences   map[string][][2]time.Duration
}

type namedInstance struct {
	service   model.Service
	key       model.InstanceKey
	ephemeral bool
}

// heldList is a list that a node answered, or that a subscriber held.
type heldList struct {
	holder, client  string
	service         model.Service
	asked, answered time.Duration
	instances       []model.Instance
}

func readRecords(t *testing.T, folder run.Folder) *records {
	in, _, err := checker.ReadInput(folder)
	require.NoError(t, err)
	in.Bounds = in.Bounds.OrDefaults()
	r := &records{
		Input: in, operations: in.History.Operations(), writes: map[namedInstance][]model.Operation{},
		silences: map[string][][2]time.Duration{},
	}
	for o := range model.WithRepeats(r.operations) {
		switch sent := o.Invoked; {
		case sent.Instance != nil:
			key := sent.Instance.Key()
			key.Cluster = cmp.Or(key.Cluster, model.DefaultCluster)
			id := namedInstance{sent.Service, key, sent.Ephemeral}
			r.writes[id] = append(r.writes[id], o)
		case (sent.Call == model.Query && !sent.Read.NeedsLeader() || sent.Call == model.Observe) && succeeded(o):
			r.lists = append(r.lists, heldList{
				cmp.Or(o.Completed.Node, sent.Node), sent.Client, sent.Service, sent.T, o.Completed.T,
				o.Completed.Instances,
			})
		}
	}
	all := in.History.Records
	for i, e := range all {
		next := func(call model.Call) time.Duration {
			for _, later := range all[i+1:] {
				isOfService := call != model.Pushed || later.Service == e.Service
				if later.Client == e.Client && later.Call == call && isOfService {
					return later.T
				}
			}
			return in.Run.Lasted
		}
		switch e.Call {
		case model.ClientSilent:
			r.silences[e.Client] = append(r.silences[e.Client], [2]time.Duration{e.T, next(model.ClientResumed)})
		case model.Pushed:
			until := next(model.Pushed)
			for at := e.T; at < until; at += 500 * time.Millisecond {
				r.lists = append(r.lists, heldList{e.Client, e.Client, e.Service, at, at, e.Instances})
			}
			r.lists = append(r.lists, heldList{e.Client, e.Client, e.Service, until - 1, until - 1, e.Instances})
		}
	}
	slices.SortStableFunc(r.lists, func(a, b heldList) int { return cmp.Compare(a.answered, b.answered) })
	return r
}

func succeeded(o model.Operation) bool { return o.Completed.Phase == model.OK }

func (l heldList) find(key model.InstanceKey) *model.Instance {
	if at := slices.IndexFunc(l.instances, func(i model.Instance) bool { return i.Key() == key }); at >= 0 {
		return &l.instances[at]
	}
	return nil
}

// deregistered is an instance that is listed after its deregistration. Its lapses are dead ones.
const deregistered account.Kind = "deregistered"

func kindOf(flaw account.Kind) account.Kind {
	switch flaw {
	case deregistered:
		return account.Dead
	case maybeStale:
		return account.Stale
	}
	return flaw
}

// presence returns what is wrong with the presence or the health of an ephemeral instance in a list, and since when. It
// allows no delay.
func (r *records) presence(id namedInstance, l heldList) (_ account.Kind, since time.Duration) {
	// last is the last acknowledged registration or deregistration, and sign the client's last sign of life.
	// opposite is the first later attempt to undo last.
	var last, sign, opposite model.Operation
	for _, w := range r.writes[id] {
		call := w.Invoked.Call
		switch isDone := succeeded(w) && w.Completed.T < l.asked; {
		case w.Invoked.T >= l.answered, call == model.Update, call == model.Heartbeat && !isDone:
		case call == model.Register && w.Completed.Phase == model.Fail:
		case call == model.Heartbeat:
			sign = w
		case isDone:
			last = w
			sign = w
			opposite = model.Operation{}
		case call != last.Invoked.Call && opposite.Invoked.Call == "":
			opposite = w
		}
	}
	mayReturn := opposite.Invoked.Call == model.Register
	if mayReturn {
		sign = opposite
	}
	silence := slices.IndexFunc(r.silences[sign.Invoked.Client], func(s [2]time.Duration) bool {
		return s[0] <= l.asked && sign.Invoked.T < s[1]
	})
	isSilent := silence >= 0
	shown := l.find(id.key)
	isLeaving := opposite.Invoked.Call == model.Deregister
	switch {
	case !id.ephemeral:
	case shown != nil && isSilent:
		return account.Dead, r.silences[sign.Invoked.Client][silence][0]
	case mayReturn:
	case shown != nil && isLeaving:
		return deregistered, opposite.Invoked.T
	case shown != nil && last.Invoked.Call == model.Deregister:
		return deregistered, last.Completed.T
	case last.Invoked.Call != model.Register, isSilent, isLeaving:
	case shown == nil:
		return account.Missing, last.Completed.T
	case !shown.Healthy:
		return account.Unhealthy, last.Completed.T
	}
	return "", 0
}

// staleness reports whether a list shows a state of an instance that an acknowledged write has replaced, and
// since when.
func (r *records) staleness(id namedInstance, l heldList) (_ account.Kind, since time.Duration) {
	shown := l.find(id.key)
	if shown == nil && id.ephemeral {
		return "", 0
	}
	// written is when the shown state was last written. A write without an answer may take effect at any time.
	var written time.Duration
	how := account.Stale
	for _, w := range r.writes[id] {
		explains := hasValuesOf(shown, w) || shown == nil && w.Invoked.Call == model.Deregister
		switch {
		case !explains || w.Invoked.T > l.answered || w.Invoked.Call == model.Heartbeat:
		case succeeded(w) || id.ephemeral:
			written = max(written, w.Completed.T)
		case w.Completed.Phase != model.Fail:
			written, how = max(written, w.Invoked.T), maybeStale
		}
	}
	since = l.asked
	for _, w := range r.writes[id] {
		if succeeded(w) && w.Invoked.Call != model.Heartbeat && w.Invoked.T >= written {
			since = min(since, w.Completed.T)
		}
	}
	if since == l.asked {
		return "", 0
	}
	return how, since
}

// maybeStale is for a state that is stale unless a write without an answer has taken effect late.
const maybeStale account.Kind = "maybe stale"

func hasValuesOf(shown *model.Instance, write model.Operation) bool {
	written := write.Invoked.Instance
	switch {
	case written == nil || write.Invoked.Call == model.Deregister:
		return false
	case shown == nil: // lists hide a disabled instance
		return !written.Enabled
	}
	return shown.Weight == written.Weight && maps.Equal(shown.Metadata, written.Metadata)
}

// wrongStretch is a series of lists of one holder in which an instance was wrong in one way.
type wrongStretch struct {
	id       namedInstance
	holder   string
	how      account.Kind
	from, to time.Duration
	// behind is the greatest age of a change that one of the lists lacked.
	behind time.Duration
	// isUnsure is set for old values of an ephemeral instance: an update may outlast a later registration.
	isUnsure bool
}

// stretches returns all wrong stretches.
func (r *records) stretches() (all []wrongStretch) {
	type place struct {
		service model.Service
		holder  string
	}
	held := map[place][]heldList{}
	for _, l := range r.lists {
		held[place{l.service, l.holder}] = append(held[place{l.service, l.holder}], l)
	}
	for id := range r.writes {
		for at, lists := range held {
			if at.service != id.service {
				continue
			}
			for _, s := range r.follow(id, lists, r.presence) {
				// A steady death harms only if it expires late, and a steady subscriber may have left.
				s.isUnsure = id.service.IsSteady() && (kindOf(s.how) == account.Dead || model.IsSteady(s.holder))
				all = append(all, s)
			}
			for _, s := range r.follow(id, lists, r.staleness) {
				s.isUnsure = s.isUnsure || id.ephemeral
				all = append(all, s)
			}
		}
	}
	return all
}

// follow returns the stretches of an instance in one holder's lists. A stretch begins with the write that the first
// wrong list lacks, if the list before it is older, and ends with the next list or the next opposite write.
func (r *records) follow(
	id namedInstance, lists []heldList, flawIn func(namedInstance, heldList) (account.Kind, time.Duration),
) (all []wrongStretch) {
	isOpen := false
	for i, l := range lists {
		how, since := flawIn(id, l)
		isNear := i > 0 && l.asked-lists[i-1].answered <= r.Bounds.Sync
		if isOpen && isNear {
			all[len(all)-1].to = l.answered
		}
		isOpen = isOpen && isNear && kindOf(how) == kindOf(all[len(all)-1].how)
		if how == "" {
			continue
		}
		if !isOpen {
			all = append(all, wrongStretch{id: id, holder: l.holder, how: how, from: l.answered, to: l.answered})
		}
		s := &all[len(all)-1]
		if !isOpen && isNear && (kindOf(how) == account.Dead || lists[i-1].asked < since) {
			s.from = since
		}
		s.isUnsure = s.isUnsure || how == maybeStale
		s.behind = max(s.behind, l.asked-since)
		isOpen = true
	}
	return all
}
