package machine

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/bits"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/sim/trace"
)

// Preemption selects where goroutines are delayed, and for how long. The zero value suits most programs.
//
// A site is a source line outside the standard library at which a goroutine synchronizes or makes a system call,
// directly or through the library. Each second, the seed marks some sites as slow. A goroutine that reaches a slow site
// may sleep there in simulated time, while the others run. The more often a site is reached, the smaller the share of
// its hits that is delayed, so that rare sites get as much attention as hot ones.
type Preemption struct {
	// Share is the share of the sites that is slow at a time, up to 1. With 0, it is drawn again each second.
	Share float64
	// Longest is the longest delay. With 0, it is 100 ms. Delays are log-uniform from 10 µs on.
	Longest time.Duration
	// Sites, if not empty, limits the delays to these sites; see CheckSite. If each names a line, they are all slow all
	// the time unless Share is set, and the run queue keeps its order.
	Sites []string
}

const (
	defaultLongest = 100 * time.Millisecond
	shortestDelay  = 10 * time.Microsecond
	// epochLasts is how long the same sites stay slow.
	epochLasts = time.Second
	// maxReports limits the hits of one site that are considered in an epoch.
	maxReports = 64
)

// Check returns an error for invalid settings.
func (p Preemption) Check() error {
	var wrong []error
	if !(0 <= p.Share && p.Share <= 1) {
		wrong = append(wrong, fmt.Errorf("the share of slow sites must be between 0 and 1, got %v", p.Share))
	}
	if p.Longest < 0 || p.Longest > time.Hour {
		wrong = append(wrong, fmt.Errorf("the longest delay must be between 0 and 1h, got %v", p.Longest))
	}
	for _, site := range p.Sites {
		wrong = append(wrong, CheckSite(site))
	}
	return errors.Join(wrong...)
}

// String describes the settings for a trace.
func (p Preemption) String() string {
	text := "for up to " + cmp.Or(p.Longest, defaultLongest).String()
	if len(p.Sites) > 0 {
		text += " at " + strings.Join(p.Sites, ", ")
	}
	if p.Share > 0 {
		text += ", with a share of " + strconv.FormatFloat(p.Share, 'g', -1, 64) + " of the sites slow"
	}
	return text
}

// exact reports whether the settings name single lines only.
func (p Preemption) exact() bool {
	return len(p.Sites) > 0 && !slices.ContainsFunc(p.Sites, func(s string) bool { return !strings.Contains(s, ":") })
}

// Preempter holds the delays that are ordered for a machine. It outlives the machine's processes, and is plain data.
// The zero value delays nothing.
type Preempter struct {
	seed     uint64
	on       bool
	settings Preemption // never modified
	pending  []pendingDelay
	// While following is set, the delays are those in recorded, which is never modified. See Follow.
	following bool
	recorded  []RecordedDelay
	until     time.Duration
	changes   uint64 // counts the changes of all of the above
}

type pendingDelay struct {
	site  string
	lasts time.Duration
}

// Reseed sets the seed of all later choices.
func (r *Preempter) Reseed(seed uint64) { r.seed = seed; r.changes++ }

// Start replaces the settings with valid ones, and switches preemption on.
func (r *Preempter) Start(p Preemption) {
	p.Sites = slices.Clone(p.Sites)
	r.on, r.settings = true, p
	r.changes++
}

// Stop switches preemption off, and cancels the pending delays.
func (r *Preempter) Stop() {
	r.on, r.pending = false, nil
	r.changes++
}

// DelayAt orders one delay, for the next goroutine that reaches a valid site.
func (r *Preempter) DelayAt(site string, d time.Duration) {
	r.pending = append(r.pending, pendingDelay{site, d})
	r.changes++
}

// Clone returns a copy that shares no mutable state.
func (r *Preempter) Clone() Preempter {
	c := *r
	c.pending = slices.Clone(r.pending)
	return c
}

// preempted is a process's state of preemption.
type preempted struct {
	// second and changes identify the epoch.
	second  int64
	changes uint64
	salt    uint64
	// A site is slow if the upper half of its key is below slow.
	slow uint64
	// Lines share a key if they do the same in one function. Both maps are of the epoch.
	hits  map[siteLine]hits
	lines map[uint64]uint64 // how many were hit, by key

	points map[uint64]point // by return address
	// delayed holds the lines that have been delayed. Their number estimates the program's size, and an edit that adds
	// a site does not change it unless that site is delayed.
	delayed map[uint32]bool
	// visit is the RecordedDelay.Visit of the last delay.
	visit int
}

type siteLine struct {
	key  uint64
	line uint32 // a hash of the file and line
}

// hits counts how often a slow line was reached, and how often the program reported that. seed is that of its draws.
type hits struct{ seed, all, reported uint64 }

// visit is a program's report of a goroutine at a site.
type visit struct {
	siteLine
	pc         uint64 // the return address
	goroutine  int64
	number     int // see RecordedDelay.Visit
	incidental bool
}

func (s preempted) clone() preempted {
	s.hits, s.lines = maps.Clone(s.hits), maps.Clone(s.lines)
	s.points, s.delayed = maps.Clone(s.points), maps.Clone(s.delayed)
	return s
}

// allSites is a value of preempted.slow above every key.
const allSites = 1 << 32

// mix is a hash of two numbers (the finalizer of SplitMix64). Choices are hashes rather than draws from a stream, so
// that they do not depend on what happened before.
func mix(a, b uint64) uint64 {
	x := a + (b+1)*0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// beginEpoch chooses the slow sites and tells the program, if a second has passed or the settings have changed.
func (p *Process) beginEpoch() {
	r, s := p.kernel.Preempter, &p.preempted
	if p.probe != nil {
		p.probe.publish()
		return
	}
	if r == nil {
		return
	}
	defer p.reportSites()
	r.recordedAt(p.now())
	second := int64(p.now() / epochLasts)
	if r.changes == s.changes && (second == s.second || !r.on) {
		return
	}
	s.second, s.changes, s.salt, s.slow = second, r.changes, mix(r.seed, uint64(second)), 0
	clear(s.hits)
	clear(s.lines)
	shuffle := uint64(0)
	if r.on {
		s.slow = s.slowShare(r.settings)
		if !r.settings.exact() {
			shuffle = mix(s.salt, 1) | 1
		}
	}
	p.putUint64(p.words+wordSalt, s.salt)
	p.putUint64(p.words+wordChanges, s.changes)
	p.putUint64(p.words+wordShuffle, shuffle)
}

func (p *Process) now() time.Duration { return time.Duration(p.kernel.Queue.Now()) }

// reportSites tells the program which share of its sites to report.
func (p *Process) reportSites() {
	r, reported := p.kernel.Preempter, p.preempted.slow
	switch {
	case len(r.pending) > 0 || r.recordedAt(p.now()):
		reported = allSites
	case r.following:
		reported = 0
	}
	p.putUint64(p.words+wordSlow, reported)
}

// slowShare returns the share of slow sites for an epoch, as a fraction of allSites.
func (s *preempted) slowShare(settings Preemption) uint64 {
	switch {
	case settings.Share > 0:
		return uint64(math.Ceil(settings.Share * allSites))
	case settings.exact():
		return allSites
	}
	// Some races need one slow site in a system at full speed, others need several. So the number of slow sites is
	// log-uniform, between a handful and all.
	halvings := max(2, bits.Len(uint(len(s.delayed)))-2)
	if len(settings.Sites) > 0 {
		halvings = min(halvings, 4)
	}
	return allSites >> (mix(s.salt, 0) % uint64(halvings+1))
}

// watch tells the program whether to stop at its preemption points.
func (p *Process) watch() {
	watched := uint32(0)
	if p.int64(p.words+wordSlow) != 0 || p.int64(p.words+wordOverdue) != 0 {
		watched = 1
	}
	p.putUint32(p.watched, watched)
}

// needsStack asks the program to pass its stack and report the hit again.
const needsStack = -1

// hit decides about a visit. It returns the delay or needsStack, and how many further hits of the line the program need
// not report in this epoch.
func (p *Process) hit(v visit) (delay time.Duration, skip int64) {
	s := &p.preempted
	if stack := p.takeStack(); stack != nil {
		if s.points == nil {
			s.points = map[uint64]point{}
		}
		s.points[v.pc] = pointOf(stack)
	}
	at, known := s.points[v.pc]
	switch {
	case !known:
		return needsStack, 0
	case at.frame.File == "":
		return 0, math.MaxInt64
	case p.probe != nil:
		delay, skip = p.probe.visit(v, at)
	default:
		delay, skip = p.chooseDelay(v, at.frame)
	}
	if delay > 0 {
		s.count(v)
		p.kernel.note(trace.Record{Kind: trace.Delay, Number: v.goroutine, Size: int64(delay), Text: at.text})
		p.kernel.Delayed(v.goroutine, delay, at.operation, at.frame)
	}
	return delay, skip
}

// count notes a delayed visit.
func (s *preempted) count(v visit) {
	s.visit = v.number
	if v.line == 0 {
		return
	}
	if s.delayed == nil {
		s.delayed = map[uint32]bool{}
	}
	s.delayed[v.line] = true
}

// LastVisit returns the RecordedDelay.Visit of the delay that Kernel.Delayed is receiving.
func (p *Process) LastVisit() int { return p.preempted.visit }

// chooseDelay applies the orders of the Preempter. Its results are those of hit.
func (p *Process) chooseDelay(v visit, at Frame) (delay time.Duration, skip int64) {
	r, s := p.kernel.Preempter, &p.preempted
	recorded := r.takeRecorded(p.now(), at, v.number)
	if i := slices.IndexFunc(r.pending, func(d pendingDelay) bool { return d.fits(at, v.incidental) }); i >= 0 {
		delay = r.pending[i].lasts
		r.pending = slices.Delete(r.pending, i, i+1)
		p.reportSites()
		p.watch()
		return delay, 0
	}
	switch {
	case r.following:
		return recorded, 0
	case v.key>>32 >= s.slow, v.incidental && !r.settings.exact(),
		len(r.settings.Sites) > 0 && !slices.ContainsFunc(r.settings.Sites, at.Matches):
		return 0, math.MaxInt64
	}
	return s.draw(v.siteLine, cmp.Or(r.settings.Longest, defaultLongest))
}

// fits reports whether the delay is for a site. An incidental one must be named by its line.
func (d pendingDelay) fits(at Frame, incidental bool) bool {
	return at.Matches(d.site) && (!incidental || strings.Contains(d.site, ":"))
}

// draw delays half of the reported hits of a slow line. The gaps between reports grow with the number of hits, so a
// line with n hits in an epoch gets about 4 ln n delays.
func (s *preempted) draw(at siteLine, longest time.Duration) (delay time.Duration, skip int64) {
	if s.hits == nil {
		s.hits, s.lines = map[siteLine]hits{}, map[uint64]uint64{}
	}
	h, known := s.hits[at]
	if !known {
		h.seed = at.key + s.lines[at.key] // and not the line, which an edit moves
		s.lines[at.key]++
	}
	if h.reported == maxReports {
		return 0, math.MaxInt64
	}
	random := mix(h.seed, h.reported)
	gap := mix(random, 0) % (1 + h.all/4)
	s.hits[at] = hits{h.seed, h.all + 1 + gap, h.reported + 1}
	if random&1 == 0 {
		return 0, int64(gap)
	}
	return logUniform(random, longest), int64(gap)
}

// logUniform returns a duration of up to longest, in which each halving down to about shortestDelay is equally likely.
// It uses no logarithm, whose last bit differs between processors.
func logUniform(random uint64, longest time.Duration) time.Duration {
	halvings := max(1, bits.Len64(uint64(longest/shortestDelay))-1)
	maximum := longest >> (mix(random, 1) % uint64(halvings))
	delay := maximum - time.Duration(mix(random, 2)%uint64(maximum/2+1))
	return cmp.Or(delay.Truncate(time.Microsecond), delay)
}

// exportScheduleCalls exports what sim_point.go, sim_frames.go and sim_stacks.go import.
func exportScheduleCalls(e exporter) {
	// Guests announce a number here. It is always 2: checkImports refuses the programs that had another.
	e.export("revision", "i", "", func(*Process, arguments) uint64 { return 0 })
	e.export("watch", "i", "", func(p *Process, a arguments) uint64 {
		p.watched = a[0]
		return 0
	})
	e.export("describe", "ii", "", func(p *Process, a arguments) uint64 {
		for i, field := range describeFrame(p.takeStack(), a[1] != 0).fields() {
			p.putUint32(a[0]+4*uint64(i), field)
		}
		return 0
	})
	e.export("visit", "IIIiiii", "I", func(p *Process, a arguments) uint64 {
		delay, skip := p.hit(visit{siteLine{a[0], uint32(a[4])}, a[1], int64(a[2]), int(a[5]), a[6] != 0})
		p.putUint64(a[3], uint64(skip))
		return uint64(delay)
	})
	e.export("heap_goal", "IIi", "I", func(p *Process, a arguments) uint64 {
		return heapGoal(a[0], a[1], a[2], p.heapLimit())
	})
	e.export("overtime", "", "", func(p *Process, _ arguments) uint64 {
		p.overtime()
		return 0
	})
	e.export("overdue", "I", "I", func(p *Process, a arguments) uint64 { return uint64(p.overdue(int64(a[0]))) })
	exportStackCalls(e)
}
