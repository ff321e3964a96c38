package nacos

import "muster/registries"

// NodeRanges returns the ranges of the settings of muster's node. With any of their values the node keeps its promises,
// within the bounds that AssessNode gives.
func NodeRanges() []registries.Range {
	return []registries.Range{
		{Setting: syncDelay, Min: 1, Max: 1000},
		{Setting: syncRetry, Min: 300, Max: 3000},
		{Setting: verifyInterval, Min: 1000, Max: 5000},
		{Setting: loadRetry, Min: 1000, Max: 30_000},
		{Setting: syncClients, Min: 1, Max: 8, Size: true},
		{Setting: syncBytes, Min: 500, Max: 4000, Size: true},
		{Setting: verifyClients, Min: 1, Max: 8, Size: true},
		{Setting: reportEvery, Min: 500, Max: 2000, Unit: "ms"},
		{Setting: failuresAllowed, Min: 1, Max: 3},
		{Setting: pushDelay, Min: 10, Max: 500},
		{Setting: pushTimeout, Min: 300, Max: 5000},
		{Setting: pushRetry, Min: 100, Max: 1000},
		{Setting: pushQueue, Min: smallQueue, Max: 256, Size: true},
		// The checkers expect a leader to outlast a round trip of half a second, which a shorter timeout does not.
		{Setting: electionTimeout, Min: 1000, Max: 1600},
		{Setting: commitInterval, Min: 100, Max: 500, Unit: "ms"},
		{Setting: appendEntries, Min: 4, Max: 64, Size: true},
		{Setting: "cached-entries", Min: 1, Max: 256, Size: true},
		{Setting: "segment-bytes", Min: 1000, Max: 16_000, Size: true},
		// A copy must outlast the time in which its dead node is noticed, and the next one takes over.
		{Setting: clientExpiry, Min: 45_000, Max: 90_000},
		{Setting: emptyServiceAge, Min: 15_000, Max: 60_000, Common: true},
		{Setting: metadataAge, Min: 15_000, Max: 60_000, Common: true},
		{Setting: serviceChecks, Min: 5000, Max: 60_000},
	}
}
