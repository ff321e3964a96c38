package measure

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/track"
	"muster/model"
	"muster/model/words"
)

// LostOverride is a value that an operator has set, and that lists contradicted although nobody had asked for another.
// A registry's design may allow that, so it is reported whatever the verdicts are.
//
//	operator   take a offline
//	n1 lists   a - - - - - - - a a a    lost
//	n3 lists   a a a a a - - - - - -    only late, which the impact change_delay measures
type LostOverride struct {
	// Kind is "offline state", "weight", "metadata", "health" or "protection threshold".
	Kind    string `json:"kind"`
	Service string `json:"service"`
	// Instance is empty for a protection threshold.
	Instance string `json:"instance,omitempty"`
	// Set is when the value was acknowledged, and Lost when a list first contradicted it.
	Set  float64 `json:"set_ms"`
	Lost float64 `json:"lost_ms"`
	// Holders are the nodes and subscribers whose lists contradicted it.
	Holders []string `json:"holders"`
	// Text says all that in a sentence without a full stop.
	Text string `json:"text"`
}

// lostOverrides returns the lost overrides in the order in which they were set.
func lostOverrides(in history.Input) (all []LostOverride) {
	for _, o := range overridesOf(in) {
		viewers := slices.Concat(track.Of(in, true)[o.id.Service], track.Of(in, false)[o.id.Service])
		if losses := o.lossesIn(viewers); len(losses) > 0 {
			all = append(all, o.describe(losses))
		}
	}
	return all
}

// loss is what one holder's lists showed of an override.
type loss struct {
	holder string
	// agreed is set if a list agreed with the override before first.
	agreed bool
	// first is the first list that contradicted it after that, and text says how. first is nil if there was none.
	first *facts.View
	text  string
	// restored is when a list agreed again for good, or 0.
	restored time.Duration
}

// lossesIn returns the holders that have lost an override, the earliest first. One that never had it counts only if
// none had it.
func (o *override) lossesIn(viewers []track.Viewer) (losses []loss) {
	tookEffect := false
	for _, v := range viewers {
		l := o.follow(v.Name, v.ListsOf(o.id.Key))
		tookEffect = tookEffect || l.agreed
		if l.first != nil {
			losses = append(losses, l)
		}
	}
	losses = slices.DeleteFunc(losses, func(l loss) bool { return tookEffect && !l.agreed })
	slices.SortFunc(losses, func(a, b loss) int {
		return cmp.Or(cmp.Compare(a.first.Answered, b.first.Answered), cmp.Compare(a.holder, b.holder))
	})
	return losses
}

// follow compares an override with the lists of one holder, which are in order.
func (o *override) follow(holder string, lists []*facts.View) loss {
	l := loss{holder: holder}
	start := sort.Search(len(lists), func(i int) bool { return lists[i].Answered > o.during.From })
	for _, v := range lists[start:] {
		if v.Answered >= o.during.To {
			break
		}
		text, known := o.contradiction(v)
		isSpreading := v.Asked < o.during.From+usualDelay
		switch {
		case !known, text != "" && isSpreading:
		case text == "" && !l.agreed:
			l = loss{holder: holder, agreed: true}
		case text == "" && l.first != nil:
			l.restored = cmp.Or(l.restored, v.Answered)
		case text != "":
			l.first = cmp.Or(l.first, v)
			l.text = cmp.Or(l.text, text)
			l.restored = 0
		}
	}
	return l
}

// describe sums up the losses of an override. There must be one.
func (o *override) describe(losses []loss) LostOverride {
	first := losses[0]
	lost := LostOverride{
		Kind: o.kind, Service: o.id.Service.Name, Set: milliseconds(o.during.From),
		Lost: milliseconds(first.first.Answered),
	}
	subject := "the service " + lost.Service
	if o.id.Key != (model.InstanceKey{}) {
		lost.Instance = o.id.Key.String()
		address := model.Instance{IP: o.id.Key.IP, Port: o.id.Key.Port}.Address()
		subject = address + textIf(o.owner != "", " of "+o.owner)
	}
	var restored time.Duration
	for _, l := range losses {
		lost.Holders = append(lost.Holders, l.holder)
		restored = max(restored, cmp.Or(l.restored, o.during.To))
	}
	lost.Holders = words.SortedNames(lost.Holders)
	text := first.text
	if o.kind == kindOffline && first.agreed {
		text += " again"
	}
	until := "the end"
	if restored != facts.Never {
		until = words.Tenths(restored)
	}
	lost.Text = fmt.Sprintf("%s, %s at %s, %s from %s until %s, at %s", subject, o.set, words.Tenths(o.during.From),
		text, words.Tenths(first.first.Answered), until, words.SomeOf(lost.Holders))
	return lost
}
