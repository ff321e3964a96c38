package scenarios

import "time"

// unevenDelays returns the delay of each link between two nodes or spares, as the seed chooses for Cluster.UnevenLinks.
// The pairs are far, near and in between in equal numbers, so that no seed leaves the links even.
func (d Deployment) unevenDelays() map[Link]time.Duration {
	c := d.Cluster
	if c.UnevenLinks == 0 {
		return nil
	}
	var pairs []Link
	for one := 1; one <= c.Nodes+c.Spares; one++ {
		for other := 1; other < one; other++ {
			pairs = append(pairs, Link{NodeName(one), NodeName(other)})
		}
	}
	random := seeding{seed: d.Seed}.stream("links") // without the name, because scenarios share their start
	random.Shuffle(len(pairs), func(i, j int) { pairs[i], pairs[j] = pairs[j], pairs[i] })
	choices := []time.Duration{c.UnevenLinks, c.UnevenLinks / 10, c.UnevenLinks * 2 / 5}
	delays := map[Link]time.Duration{}
	for i, pair := range pairs {
		delays[pair] = choices[i%len(choices)]
		delays[Link{pair.To, pair.From}] = delays[pair]
	}
	return delays
}
