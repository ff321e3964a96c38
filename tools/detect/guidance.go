package main

import (
	"context"
	"fmt"
	"math"

	"muster/model/markdown"
	"muster/model/stats"
)

// guidance compares guided searches with unguided ones. Each pair of searches shares a seed.
func (d *detector) guidance(ctx context.Context, changes []change) error {
	fmt.Print(markdown.Header("change", "guided: found", "median CPU s:", "random: found", "median CPU s:"))
	var allGuided, allRandom []result
	for _, c := range changes {
		guided, random := make([]result, d.searches), make([]result, d.searches)
		err := c.while(func() (err error) {
			for i := range d.searches {
				seed := d.seed + uint64(c.index*d.searches+i)
				if guided[i], err = d.search(ctx, c, seed); err != nil {
					return err
				}
				if random[i], err = d.search(ctx, c, seed, "--unguided"); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		fmt.Print(d.guidanceRow("`"+c.name+"`", guided, random))
		allGuided, allRandom = append(allGuided, guided...), append(allRandom, random...)
	}
	fmt.Print(d.guidanceRow("all", allGuided, allRandom))
	return nil
}

// guidanceRow counts what each kind of search has found. For the median time, one that gave up counts as infinite.
func (d *detector) guidanceRow(name string, kinds ...[]result) string {
	cells := []any{name}
	for _, results := range kinds {
		found, seconds := 0, make([]float64, len(results))
		for i, r := range results {
			seconds[i] = math.Inf(1)
			if r.Failure != "" {
				found, seconds[i] = found+1, r.CPU.Seconds()
			}
		}
		median := "above " + wholeSeconds(d.limit)
		if value := stats.UpperMedian(seconds); !math.IsInf(value, 1) {
			median = fmt.Sprintf("%.1f", value)
		}
		cells = append(cells, fmt.Sprintf("%d of %d", found, len(results)), median)
	}
	return markdown.Row(cells...)
}
