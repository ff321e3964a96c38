package measure

import (
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/model"
)

// flawRule returns what is wrong with one instance in a list.
type flawRule func(*facts.View) facts.Flaw

// finder returns a function that returns an instance's entry in a list, or nil. It first tries the place of the last
// entry, because consecutive lists rarely differ.
func finder(key model.InstanceKey) func(*facts.View) *model.Instance {
	var last []model.Instance
	at := 0
	return func(v *facts.View) *model.Instance {
		isInPlace := at < len(v.Listed) && v.Listed[at].Key() == key
		if !history.SharedList(v.Listed, last) && !isInPlace {
			if at = v.Next(key, at); at >= len(v.Listed) {
				at = v.Next(key, 0)
			}
		}
		last = v.Listed
		if at >= len(v.Listed) {
			return nil
		}
		return &v.Listed[at]
	}
}

// againstLife compares the presence and the health of an ephemeral instance with its life.
func againstLife(l allowed.Life, id facts.InstanceID) flawRule {
	find := finder(id.Key)
	return func(v *facts.View) facts.Flaw {
		switch listed := find(v); {
		case listed == nil && facts.Within(l.LivePeriods, v.Asked, v.Answered):
			return facts.FlawMissing
		case listed == nil:
		case !listed.Healthy && facts.Within(l.HealthyPeriods, v.Asked, v.Answered):
			return facts.FlawUnhealthy
		case facts.Within(l.GonePeriods, v.Asked, v.Answered):
			return facts.FlawLingering
		case facts.Within(l.DeadPeriods, v.Asked, v.Answered):
			return facts.FlawDead
		}
		return facts.FlawNone
	}
}

// periodOfLife returns the period that makes a flawed list wrong. The flaw decides which, because a client is still
// live between its last heartbeat and its death.
func periodOfLife(l allowed.Life, id facts.InstanceID) func(*facts.View) facts.Span {
	flawIn := againstLife(l, id)
	return func(v *facts.View) facts.Span {
		periods := l.LivePeriods
		switch flawIn(v) {
		case facts.FlawNone:
			return v.During()
		case facts.FlawUnhealthy:
			periods = l.HealthyPeriods
		case facts.FlawLingering:
			periods = l.GonePeriods
		case facts.FlawDead:
			periods = l.DeadPeriods
		}
		return facts.Span{From: v.Asked, To: v.Asked}.Among(periods)[0]
	}
}

// againstValues finds the lists that show an ephemeral instance in a state that an acknowledged write has replaced.
func againstValues(m *allowed.Model, i *allowed.Instance) flawRule {
	return func(v *facts.View) facts.Flaw {
		listed := v.Entry(i.ID.Key)
		if listed == nil {
			return facts.FlawNone
		}
		if at, replaced := m.FirstMissed(i, listed, v.Answered); !replaced || at >= v.Asked {
			return facts.FlawNone
		}
		return facts.FlawOutdated
	}
}

// againstWrites compares a persistent instance with the writes that were acknowledged a time before its list was
// requested. A linearizable read gets no such allowance.
func againstWrites(m *allowed.Model, i *allowed.Instance, allowance time.Duration) flawRule {
	find := finder(i.ID.Key)
	return func(v *facts.View) facts.Flaw {
		horizon, listed := v.Asked-allowance, find(v)
		if v.Linearizable() {
			horizon = v.Asked
		}
		switch {
		case m.Written(i, horizon, v.Answered).Admit(listed):
			return facts.FlawNone
		case listed == nil:
			return facts.FlawLost
		}
		if last := i.Required(horizon); last != nil && last.Call == model.Deregister {
			return facts.FlawUndeleted
		}
		return facts.FlawOutdated
	}
}

// sinceMissedWrite returns the period from the first acknowledged write that a wrong list fails to show. If nobody
// wrote what the list shows, the period begins with the list.
func sinceMissedWrite(m *allowed.Model, i *allowed.Instance) func(*facts.View) facts.Span {
	return func(v *facts.View) facts.Span {
		// Unlike a finder, Entry always chooses the same of two copies.
		if at, found := m.FirstMissed(i, v.Entry(i.ID.Key), v.Answered); found {
			return facts.Span{From: at, To: facts.Never}
		}
		return facts.Span{From: v.Answered, To: facts.Never}
	}
}
