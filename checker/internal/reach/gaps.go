package reach

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/model"
)

// markGaps sets View.Resumes for each observer's view that follows the last one by more than two usual intervals, so
// that it has missed a round, unless the cluster was calm meanwhile.
func (g *Groups) markGaps(views []facts.View) {
	type observer struct {
		facts.Place
		client string
	}
	series := map[observer][]*facts.View{}
	for i := range views {
		if v := &views[i]; v.Call == model.Observe && !v.Pushed() {
			o := observer{facts.Place{Service: v.Service, Node: v.Node}, v.Client}
			series[o] = append(series[o], v)
		}
	}
	for _, all := range series {
		gaps := make([]time.Duration, len(all)-1)
		for i := range gaps {
			gaps[i] = all[i+1].Asked - all[i].Asked
		}
		slices.Sort(gaps)
		for i, v := range all[1:] {
			gap := facts.Span{From: all[i].Asked, To: v.Asked}
			usual := facts.Percentile(gaps, 50)
			if len(g.Load.Lulls) > 0 {
				usual = max(g.Load.ObserveIntervalAt(gap.From-g.Load.ObserveInterval), g.Load.ObserveIntervalAt(gap.To))
			}
			v.Resumes = gap.Length() > 2*usual && !g.Calm(gap)
		}
	}
}
