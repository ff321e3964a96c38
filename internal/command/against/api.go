package against

import "muster/internal/results/regression"

type api struct {
	requests int
	found    []int
}

func (c *comparison) apiDifferences() []regression.Difference { return nil }
func (c *comparison) askAPI() task                            { return task{} }
