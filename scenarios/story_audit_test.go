package scenarios_test

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/model"
	"muster/model/run"
)

// audit compares a story with the records of its run.
type audit struct {
	*records
	t *testing.T
	// clause is the text that is being checked.
	clause string
	// undescribed are the stretches that no sentence has covered yet. episode are those of the current sentence.
	undescribed, episode []*wrongStretch
	// expired and silent are the expiries and silences of the current sentence.
	expired []run.NodeEvent
	silent  map[string][2]time.Duration
}

// rounding is the error of a time in a story.
const rounding = 51 * time.Millisecond

// auditStory checks each figure of a judged run's story, and that the story omits no wrong list. A sentence about
// clients that it does not know is an error.
func auditStory(t *testing.T, folder run.Folder) {
	story, verdicts, err := checker.ReadStory(folder)
	require.NoError(t, err)
	a := &audit{records: readRecords(t, folder), t: t}
	a.undescribed = a.stretches()
	for _, s := range story {
		for _, c := range s.Clauses {
			a.clause = c.Text
			switch {
			case s.Property != "":
				a.life()
			case strings.HasPrefix(c.Text, "The timeline also has"):
				a.summary(story)
			case strings.HasPrefix(c.Shown, "fault at "), strings.Contains(c.Shown, " logged "):
				a.event(c.Shown)
			case s.About == checker.AboutClients:
				a.clients()
			}
		}
	}
	for _, s := range a.undescribed {
		t.Errorf("the story omits that %s was %s at %s from %v to %v", s.id.key, s.how, s.holder, s.from, s.to)
	}
	for _, v := range verdicts {
		if v.Outcome == checker.Violated && len(v.Evidence) > 0 {
			best := cmp.Or(v.Evidence[0].Orders, v.Evidence[0].Text)
			assert.True(t, slices.ContainsFunc(story, func(s checker.Sentence) bool {
				return s.Property == v.Property && strings.Contains(s.Text, best)
			}), "the story lacks the evidence of %s", v.Property)
		}
	}
}

func tenths(t time.Duration) string { return fmt.Sprintf("%.1f", t.Seconds()) }

var inSeconds = regexp.MustCompile(`(\d+\.\d) s\b`)

// times returns the times in a text.
func times(text string) (all []time.Duration) {
	for _, found := range inSeconds.FindAllStringSubmatch(text, -1) {
		t, _ := time.ParseDuration(found[1] + "s")
		all = append(all, t)
	}
	return all
}

// during returns the first and the last time in a text.
func during(text string) (from, to time.Duration) {
	all := times(text)
	return all[0], all[len(all)-1]
}

// names returns names as a story lists them.
func names(set map[string]bool) string {
	all := slices.SortedFunc(maps.Keys(set), func(a, b string) int {
		return cmp.Or(cmp.Compare(a[0], b[0]), cmp.Compare(len(a), len(b)), strings.Compare(a, b))
	})
	if len(all) > 5 {
		all = append(all[:3], fmt.Sprint(len(all)-3, " others"))
	}
	if len(all) < 2 {
		return strings.Join(all, "")
	}
	return strings.Join(all[:len(all)-1], ", ") + " and " + all[len(all)-1]
}

// says checks that the story has a figure. An omitted count is 0.
func (a *audit) says(said string, is any) {
	a.t.Helper()
	if t, ok := is.(time.Duration); ok {
		is = tenths(t)
	}
	assert.Equal(a.t, fmt.Sprint(is), cmp.Or(said, "0"), a.clause)
}

// saysPeriod checks the first and last time of a text.
func (a *audit) saysPeriod(text string, from, to time.Duration) {
	a.t.Helper()
	first, last := during(text)
	a.says(tenths(first), from)
	a.says(tenths(last), to)
}

// claims maps the forms of the clauses about clients to their checks, which get the submatches.
var claims = map[string]func(*audit, []string){
	`((?:From|At) .*?), (?:all )?(both|\d+)(?: of (\d+))? (live|persistent|deregistered or dead) instances? w\w+ ` +
		`([a-z ]+?)(?: at (.*?))?(?:, for up to (\S+) s)?(?:: (.*))?`: (*audit).wrongLists,
	`(?:It belongs|They belong) to (.*)`: (*audit).owners,
	`Of these, (.*)`:                     (*audit).flaws,
	`At the end, (\d+) w\w+ still wrong`: (*audit).remaining,
	`Clients were given empty lists (.* s), in (?:(\d+) look\S+)?(?: and )?(?:(\d+) push.*)?`: (*audit).empty,
	`(\d+) look-ups? by (.*) got a wrong list`:                                                (*audit).lookUps,
	`(.*) in (\d+) lesser episodes? (.*)`:                                                     (*audit).lesser,
	`No (.*?) succeeded (from .*) \((\d+) failed or hung\)`:                                   (*audit).outage,
	`(\d+) instances? expired (.*) on (.*), after up to (\S+) s .*`:                           (*audit).expiries,
	`(All|It|\d+)(?: of them)? w\w+ back by (\S+) s`:                                          (*audit).back,
	`(.*) dropped (\d+) silent connections? (.*)`:                                             (*audit).dropped,
	`(.*) fell silent ((?:at|between) .*)`:                                                    (*audit).fellSilent,
	`Nodes listed a silent instance for up to (\S+) s`:                                        (*audit).outlived,
	`No list lacked a live ephemeral instance \(of (\d+)\)`:                                   (*audit).noneMissing,
	`Every call succeeded \((\d+) in total\)|(\d+) of (\d+) calls? succeeded`:                 (*audit).calls,
}

func (a *audit) clients() {
	for form, check := range claims {
		if found := regexp.MustCompile(`^(?:` + form + `)\.$`).FindStringSubmatch(a.clause); found != nil {
			check(a, found)
			return
		}
	}
	a.t.Errorf("no check for %q", a.clause)
}

// take removes and returns the undescribed stretches of a kind that begin in a period.
func (a *audit) take(kind string, from, to time.Duration) (taken []*wrongStretch) {
	a.undescribed = slices.DeleteFunc(a.undescribed, func(s *wrongStretch) bool {
		persistent := strings.Contains(strings.ToLower(kind), "persistent")
		if s.id.ephemeral == persistent || s.id.ephemeral && !strings.HasSuffix(kind, s.how) ||
			s.from < from-rounding || s.from > to+rounding {
			return false
		}
		taken = append(taken, s)
		return true
	})
	return taken
}

// instancesOf returns the first stretch of each instance.
func instancesOf(stretches []*wrongStretch) map[namedInstance]*wrongStretch {
	first := map[namedInstance]*wrongStretch{}
	for _, s := range slices.Backward(stretches) {
		first[s.id] = s
	}
	return first
}

// liveIn counts the instances that were live at some time in a period.
func (a *audit) liveIn(from, to time.Duration) (n int) {
	for id, writes := range a.writes {
		if a.live(id, from, from) || slices.ContainsFunc(writes, func(w model.Operation) bool {
			at := w.Completed.T + a.Bounds.Sync
			return from <= at && at <= to && a.live(id, at, at)
		}) {
			n++
		}
	}
	return n
}

func (a *audit) wrongLists(said []string) {
	from, to := during(said[1])
	toTheEnd := strings.HasSuffix(said[1], "until the end")
	if toTheEnd {
		to = a.Run.Lasted
	}
	a.episode = a.take(said[4]+" "+said[5], from, to)
	require.NotEmpty(a.t, a.episode, a.clause)
	var end, longest time.Duration
	ofHolder := map[string][]*wrongStretch{}
	for _, s := range a.episode {
		end, longest, ofHolder[s.holder] = max(end, s.to), max(longest, s.to-s.from), append(ofHolder[s.holder], s)
	}
	a.says(tenths(from), a.episode[0].from)
	assert.Equal(a.t, toTheEnd, len(a.left()) > 0, a.clause)
	if !toTheEnd {
		a.says(tenths(to), end)
	}
	a.says(cmp.Or(said[7], "0.0"), longest)
	count := strings.Replace(said[2], "both", "2", 1)
	a.says(count, len(instancesOf(a.episode)))
	if said[4] == "live" {
		a.says(cmp.Or(said[3], count), a.liveIn(a.episode[0].from, end))
	}
	if said[5] != "stale" {
		for _, s := range instancesOf(a.episode) {
			a.says(said[5], s.how)
		}
	}
	with := map[string][2]map[string]bool{} // nodes and subscribers, by their number of instances
	for holder, stretches := range ofHolder {
		n, kind := strconv.Itoa(len(instancesOf(stretches))), 0
		if with[n][0] == nil {
			with[n] = [2]map[string]bool{{}, {}}
		}
		if a.lists[stretches[0].lists[0]].client == holder {
			kind = 1
		}
		with[n][kind][holder] = true
	}
	places := strings.Split(cmp.Or(said[8], count+" at "+said[6]), "; ")
	assert.Len(a.t, places, len(with), a.clause)
	for _, place := range places {
		n, where, _ := strings.Cut(strings.Replace(place, " each", "", 1), " at ")
		where = regexp.MustCompile(`( and at )?subscribers? `).ReplaceAllString(where, "|")
		a.says(where, strings.TrimSuffix(names(with[n][0])+"|"+names(with[n][1]), "|"))
	}
}

// left returns the instances of the episode that were wrong until the end.
func (a *audit) left() map[namedInstance]*wrongStretch {
	return instancesOf(slices.DeleteFunc(slices.Clone(a.episode), func(s *wrongStretch) bool {
		return !s.last || a.Run.Lasted-s.to > a.Bounds.Sync
	}))
}

func (a *audit) remaining(said []string) { a.says(said[1], len(a.left())) }

func (a *audit) owners(said []string) {
	clients := map[string]bool{}
	for _, s := range a.episode {
		clients[a.writes[s.id][0].Invoked.Client] = true
	}
	a.says(said[1], names(clients))
}

func (a *audit) flaws(said []string) {
	count := map[string]int{}
	for _, s := range instancesOf(a.episode) {
		count[s.how]++
	}
	for how, n := range count {
		assert.Regexp(a.t, fmt.Sprintf(`\b%d w\w+ %s`, n, how), said[1])
	}
}

// received returns the wrong lists of the episode that clients got by a call, in order.
func (a *audit) received(wanted func(heldList) bool) (lists []heldList) {
	var indices []int
	for _, s := range a.episode {
		indices = append(indices, s.lists...)
	}
	slices.Sort(indices)
	for _, i := range slices.Compact(indices) {
		if wanted(a.lists[i]) {
			lists = append(lists, a.lists[i])
		}
	}
	require.NotEmpty(a.t, lists, a.clause)
	return lists
}

func (a *audit) empty(said []string) {
	count := map[model.Call]int{}
	lists := a.received(func(l heldList) bool {
		return len(l.instances) == 0 && (l.call == model.Query || l.call == model.Pushed)
	})
	for _, l := range lists {
		count[l.call]++
	}
	a.saysPeriod(said[1], lists[0].answered, lists[len(lists)-1].answered)
	a.says(said[2], count[model.Query])
	a.says(said[3], count[model.Pushed])
}

func (a *audit) lookUps(said []string) {
	clients := map[string]bool{}
	lists := a.received(func(l heldList) bool { return l.call == model.Query })
	for _, l := range lists {
		clients[l.client] = true
	}
	a.says(said[1], len(lists))
	a.says(said[2], names(clients))
}

// lesser checks a count of episodes of wrong lists. The described episodes precede it, and so have been taken.
func (a *audit) lesser(said []string) {
	if !strings.Contains(said[1], "instances were also") {
		return
	}
	from, to := during(said[3])
	stretches := a.take(said[1], from, to)
	require.NotEmpty(a.t, stretches, a.clause)
	episodes, end := 0, -time.Hour
	for _, s := range stretches {
		if s.from-end > a.Bounds.Sync {
			episodes++
		}
		end = max(end, s.to)
	}
	a.says(said[2], episodes)
	a.saysPeriod(said[3], stretches[0].from, end)
}

func (a *audit) outage(said []string) {
	from, to := during(said[2])
	// A call near either end may be inside the period or not.
	certainly, possibly, began, ended := 0, 0, false, false
	for _, o := range a.operations {
		kind, _ := checker.KindOf(o.Invoked)
		noun := strings.NewReplacer("_", " ", "beat", "heartbeat").Replace(string(kind))
		if !slices.Contains([]string{"call", "call to " + o.Invoked.Node, noun}, said[1]) {
			continue
		}
		sent, done := o.Invoked.T, o.Completed.T
		assert.False(a.t, succeeded(o) && from+rounding < done && done < to-rounding, "%s: one did at %v", a.clause,
			done)
		ended = ended || tenths(done) == tenths(to)
		if succeeded(o) && done-sent < time.Second {
			continue
		}
		began = began || tenths(sent) == tenths(from)
		if from-rounding <= sent && sent <= to+rounding {
			possibly++
		}
		if from+rounding <= sent && sent <= to-rounding {
			certainly++
		}
	}
	n, _ := strconv.Atoi(said[3])
	assert.True(a.t, began && ended && max(certainly, 3) <= n && n <= possibly,
		"%s: began %v, ended %v, %d to %d calls", a.clause, began, ended, certainly, possibly)
}

// logged returns the events of a name in the period that a text gives, and the nodes that logged them.
func (a *audit) logged(name, text string) (events []run.NodeEvent, nodes string) {
	from, to := during(text)
	machines := map[string]bool{}
	for _, e := range a.Events {
		if e.Name == name && from-rounding <= e.T && e.T <= to+rounding {
			events, machines[e.Machine] = append(events, e), true
		}
	}
	require.NotEmpty(a.t, events, a.clause)
	a.saysPeriod(text, events[0].T, events[len(events)-1].T)
	return events, names(machines)
}

func (a *audit) dropped(said []string) {
	events, nodes := a.logged(run.EventClientExpired, said[3])
	a.says(said[1], nodes)
	a.says(said[2], len(events))
}

func (a *audit) expiries(said []string) {
	events, nodes := a.logged(run.EventInstanceExpired, said[2])
	last := map[string]run.NodeEvent{}
	for _, e := range events {
		last[e.Text("service")+e.Text("instance")] = e
	}
	a.expired = slices.Collect(maps.Values(last))
	var silent time.Duration
	for _, e := range a.expired {
		silent = max(silent, time.Duration(e.Number("silent_ms"))*time.Millisecond)
	}
	a.says(said[1], len(last))
	a.says(said[3], nodes)
	a.says(said[4], silent)
}

func (a *audit) back(said []string) {
	back, by := 0, time.Duration(0)
	for _, e := range a.expired {
		first := map[string]time.Duration{}
		for _, l := range slices.Backward(a.lists) {
			if l.holder != l.client && l.asked >= e.T+time.Second && l.service.String() == e.Text("service") &&
				slices.ContainsFunc(l.instances,
					func(i model.Instance) bool { return i.Key().String() == e.Text("instance") }) {
				first[l.holder] = l.answered
			}
		}
		if first[e.Machine] > 0 {
			back, by = back+1, max(by, slices.Max(slices.Collect(maps.Values(first))))
		}
	}
	a.says(strings.NewReplacer("All", strconv.Itoa(len(a.expired)), "It", "1").Replace(said[1]), back)
	a.says(said[2], by)
}

func (a *audit) fellSilent(said []string) {
	from, to := during(said[2])
	clients, began := map[string]bool{}, []time.Duration{}
	a.silent = map[string][2]time.Duration{}
	for client, silences := range a.silences {
		for _, s := range silences {
			if from-rounding <= s[0] && s[0] <= to+rounding {
				clients[client], a.silent[client], began = true, s, append(began, s[0])
			}
		}
	}
	require.NotEmpty(a.t, began, a.clause)
	a.says(said[1], names(clients))
	a.saysPeriod(said[2], slices.Min(began), slices.Max(began))
}

func (a *audit) outlived(said []string) {
	var longest time.Duration
	for id, writes := range a.writes {
		s := a.silent[writes[0].Invoked.Client]
		for _, l := range a.lists {
			if l.holder != l.client && l.service == id.service && l.answered < s[1] && l.find(id.key) != nil {
				longest = max(longest, l.answered-s[0])
			}
		}
	}
	a.says(said[1], longest)
}

// noneMissing checks the count. A missing instance would remain undescribed.
func (a *audit) noneMissing(said []string) { a.says(said[1], a.liveIn(0, a.Run.Lasted)) }

func (a *audit) calls(said []string) {
	ok, all := 0, 0
	for _, o := range a.operations {
		if _, counts := checker.KindOf(o.Invoked); counts {
			if all++; succeeded(o) {
				ok++
			}
		}
	}
	a.says(said[1]+said[2], ok)
	a.says(said[1]+said[3], all)
}

// event checks the times of a fault, or of something that a node logged.
func (a *audit) event(shown string) {
	known := map[string]bool{}
	for _, s := range a.Plan.Strikes {
		if strings.Contains(shown, ": "+s.Text+";") {
			known[tenths(s.At)], known[tenths(s.Until)] = true, true
		}
	}
	for _, e := range a.Events {
		if strings.HasPrefix(a.clause, e.Machine+" ") && strings.HasPrefix(shown, e.Machine+" logged "+e.Name) {
			known[tenths(e.T)] = true
		}
	}
	for _, t := range times(a.clause) {
		assert.True(a.t, known[tenths(t)], "%s: no record at %v", a.clause, t)
	}
}

// summary checks that the story either describes or counts each fault.
func (a *audit) summary(story []checker.Sentence) {
	undescribed := map[run.Kind]int{}
	for _, s := range a.Plan.Strikes {
		cited := fmt.Sprintf("fault at %.3f s: %s;", s.At.Seconds(), s.Text)
		if !s.Ends() && s.Skipped == "" && !slices.ContainsFunc(story, func(sentence checker.Sentence) bool {
			return strings.HasPrefix(sentence.Clauses[0].Shown, cited)
		}) {
			undescribed[s.Kind]++
		}
	}
	for kind, n := range undescribed {
		assert.Regexp(a.t, fmt.Sprintf(`\b%d %s fault`, n, kind), a.clause)
	}
}

var (
	acknowledgement = regexp.MustCompile(`^(\S+) acknowledged (\S+)'s \w+ of (\S+) at (\S+) s`)
	listing         = regexp.MustCompile(`^(.*) listed (?:it|that version) `)
)

// life checks the write and the times of the lists in the life of an instance.
func (a *audit) life() {
	if said := acknowledgement.FindStringSubmatch(a.clause); said != nil {
		assert.True(a.t, slices.ContainsFunc(a.operations, func(o model.Operation) bool {
			return succeeded(o) && o.Invoked.Node == said[1] && o.Invoked.Client == said[2] &&
				o.Invoked.Instance != nil && strings.HasPrefix(said[3], o.Invoked.Instance.Address()) &&
				tenths(o.Completed.T) == said[4]
		}), a.clause)
	} else if said := listing.FindStringSubmatch(a.clause); said != nil {
		for _, t := range times(a.clause) {
			assert.True(a.t, slices.ContainsFunc(a.lists, func(l heldList) bool {
				return strings.Contains(said[1], l.holder) &&
					(tenths(l.asked) == tenths(t) || tenths(l.answered) == tenths(t))
			}), "%s: no list at %v", a.clause, t)
		}
	}
}
