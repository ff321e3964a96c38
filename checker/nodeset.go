package checker

import (
	"iter"
	"math/bits"
)

// maxNodes is the size of the largest nodeSet. It is above the limit of scenarios.
const maxNodes = 128

// nodeSet is a set of nodes, by their index in cluster.nodes.
type nodeSet [maxNodes / 64]uint64

// setOf returns the set of one node.
func setOf(node int) (s nodeSet) {
	s[node/64] = 1 << (node % 64)
	return s
}

func (s nodeSet) has(node int) bool { return s[node/64]>>(node%64)&1 == 1 }

func (s nodeSet) union(t nodeSet) nodeSet { return nodeSet{s[0] | t[0], s[1] | t[1]} }

func (s nodeSet) intersection(t nodeSet) nodeSet { return nodeSet{s[0] & t[0], s[1] & t[1]} }

func (s nodeSet) minus(t nodeSet) nodeSet { return nodeSet{s[0] &^ t[0], s[1] &^ t[1]} }

func (s nodeSet) empty() bool { return s == nodeSet{} }

// contains reports whether t is a subset of s.
func (s nodeSet) contains(t nodeSet) bool { return t.minus(s).empty() }

func (s nodeSet) size() int { return bits.OnesCount64(s[0]) + bits.OnesCount64(s[1]) }

// set adds a node if in is true, and removes it otherwise.
func (s *nodeSet) set(node int, in bool) {
	*s = s.minus(setOf(node))
	if in {
		*s = s.union(setOf(node))
	}
}

// all yields the nodes in ascending order.
func (s nodeSet) all() iter.Seq[int] {
	return func(yield func(int) bool) {
		for i, word := range s {
			for ; word != 0; word &= word - 1 {
				if !yield(64*i + bits.TrailingZeros64(word)) {
					return
				}
			}
		}
	}
}
