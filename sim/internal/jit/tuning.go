package jit

import (
	"cmp"
	"slices"
)

// A module that runs for long is translated again, with a measured layout. Between two runs an instance has no frames,
// so it can change to another translation. It asks for one after each turn, which is runsPerTurn of its runs.
//
// A measurement lasts from the module's turn n to turn 2n, and the next begins at turn n*backoff. A process that
// restores the code also waits for that turn.
const (
	runsPerTurn      = 256
	firstMeasurement = 128
	backoff          = 8
	// About minCounted + n/turnsPerCounted of its n turns run counting code.
	minCounted, turnsPerCounted = 24, 32
)

// nextTurn returns the translation for an instance's next turn. If there is no room for another translation, the
// current one stays.
func (m *Module) nextTurn() *translation {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.turns++
	if m.turns == m.measureAt {
		m.counting, _ = m.newTranslation(counting)
		m.current.saved = 0 // see nextAttempt
	}
	switch counted := minCounted + m.measureAt/turnsPerCounted; {
	case m.counting == nil:
	case m.turns == 2*m.measureAt:
		if t, err := m.translateMeasured(); err == nil {
			m.current = t
		}
		m.counting, m.measureAt = nil, m.measureAt*backoff
	case m.turns%(m.measureAt/counted) == 0:
		return m.counting
	}
	return m.current
}

// nextAttempt returns the turn at which a later process should begin to measure. If this process ends during a
// measurement, others of its length must not pay for the same in vain.
func (m *Module) nextAttempt() uint64 {
	if m.counting != nil {
		return 2 * m.measureAt
	}
	return m.measureAt
}

// translateMeasured translates all functions that have run, now rather than on demand, because Save does not keep the
// counts. The busiest come first, so that they share pages and cache lines.
func (m *Module) translateMeasured() (*translation, error) {
	t, err := m.newTranslation(measured)
	if err != nil {
		return nil, err
	}
	var used []int
	busiest := make([]uint64, len(m.functions))
	for index, f := range m.functions {
		if f.taken != nil {
			busiest[index] = slices.Max(f.taken)
		}
		if f.taken != nil || m.current.functions[index].translated() {
			used = append(used, index)
		}
	}
	slices.SortStableFunc(used, func(a, b int) int { return cmp.Compare(busiest[b], busiest[a]) })
	for _, index := range used {
		if err := t.translate(index); err != nil {
			return nil, err
		}
	}
	return t, nil
}
