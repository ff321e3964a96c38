package reach

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/model"
)

// markGaps sets View.Resumes for each observer's view that follows the last one by more than two usual intervals, so
// that it has missed a round, unless the cluster was calm meanwhile.
func (g *Groups) markGaps(views []*facts.View) {
	type observer struct {
		facts.Place
		client string
	}
	series := map[observer][]int{} // indices of views
	for i, v := range views {
		if v.Call == model.Observe && !v.Pushed() {
			o := observer{facts.Place{Service: v.Service, Node: v.Node}, v.Client}
			series[o] = append(series[o], i)
		}
	}
	for _, all := range series {
		gaps := make([]time.Duration, len(all)-1)
		for i := range gaps {
			gaps[i] = views[all[i+1]].Asked - views[all[i]].Asked
		}
		slices.Sort(gaps)
		for i, at := range all[1:] {
			gap := facts.Span{From: views[all[i]].Asked, To: views[at].Asked}
			usual := facts.Percentile(gaps, 50)
			if len(g.Load.Lulls) > 0 { // the observers of such a stored run listed this rarely during a lull
				usual = max(usual, 2*time.Second)
			}
			if resumes := gap.Length() > 2*usual && !g.Calm(gap); resumes != views[at].Resumes {
				views[at] = new(*views[at]) // an input with other groups may share the view
				views[at].Resumes = resumes
			}
		}
	}
}
