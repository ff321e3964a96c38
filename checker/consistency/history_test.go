package consistency

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model"
)

// parse reads operations such as "1-4 c1 Write x; 2-3 c2 Read x", whose times are seconds. A trailing ? makes the
// outcome unknown, ! makes it fail, and no makes it a refusal. A lease lasts 10 s.
func parse(text string) (ops []*Op) {
	for one := range strings.SplitSeq(text, ";") {
		words := strings.Fields(one)
		o := &Op{Client: words[1], Number: int64(len(ops) + 1), Call: Call(words[2]), Key: "k", Phase: model.OK}
		_, _ = fmt.Sscanf(words[0], "%d-%d", &o.From, &o.To)
		o.Invoked, o.Returned = time.Duration(o.From)*time.Second, time.Duration(o.To)*time.Second
		o.TTL = 10 * time.Second
		values := words[3:]
		switch words[len(words)-1] {
		case "?":
			o.Phase, o.Err, values = model.Unknown, errors.New("timeout"), values[:len(values)-1]
		case "!":
			o.Phase, o.Err, values = model.Fail, errors.New("refused"), values[:len(values)-1]
		case "no":
			o.Refused, values = true, values[:len(values)-1]
		}
		if o.Values = values; len(values) > 0 {
			o.Old, o.Value = strings.Trim(values[0], "-"), values[len(values)-1]
			o.Count, _ = strconv.ParseInt(o.Value, 10, 64)
			o.Input, o.Output = values[0], o.Value
		}
		ops = append(ops, o)
	}
	return ops
}

// tally is a model whose inputs are "add", and "get" with the count as its output.
var tally = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, input, output any) (bool, any) {
		if input == "add" {
			return true, state.(int) + 1
		}
		return output.(string) == strconv.Itoa(state.(int)), state
	},
}

func TestChecks(t *testing.T) {
	tallies, err := Linearizable(tally)
	require.NoError(t, err)
	for _, c := range []struct {
		check Check
		ops   string
		// want is a part of the reason, or "" if the check holds. cited are the numbers of the evidence.
		want  string
		cited []int64
	}{
		{Registers, "1-2 a Read; 3-6 a Write x; 4-5 b Read x; 7-8 b Swap x y; 9-10 a Swap x z no", "", nil},
		{Registers, "1-2 a Write x ?; 3-4 b Read; 5-6 b Read x", "", nil},
		{Registers, "1-2 a Write x ?; 3-4 b Swap x y; 5-6 b Read y", "", nil},
		{Registers, "1-2 a Write x ?; 3-4 b Swap - y no; 5-6 b Read ?", "", nil},
		{Registers, "1-2 a Write w; 3-4 a Write x; 5-6 b Read x; 7-8 a Write y; 9-10 b Read x; 11-12 b Read y",
			"no valid order", []int64{5, 2, 4}},
		{Registers, "1-2 a Write x ?; 3-4 b Read x; 5-6 c Read", "no valid order", []int64{3, 1, 2}},
		{Registers, "1-2 a Write x !; 3-4 b Read x", "no valid order", []int64{2}},
		{Registers, "1-2 a Write x; 3-6 a Swap x y; 4-7 b Swap x z", "no valid order", []int64{3, 1, 2}},
		{Registers, "1-2 a Write w; 3-4 a Write x; 5-6 b Swap x y no", "no valid order", []int64{3, 2}},

		{Sets, "1-2 a Add x; 3-4 b List; 5-6 a Add y ?; 7-10 a Add z; 8-9 b List x", "", nil},
		{Sets, "1-2 a Add x; 3-4 b List x; 5-6 b List", `lost 1 of its acknowledged values, first "x"`, []int64{3, 1}},
		{Sets, "1-2 b List x; 3-4 a Add x", "no client had added", []int64{1}},
		{Sets, "1-2 a Add x !; 3-4 b List x", "adding it failed", []int64{2, 1}},

		{Logs, "1-4 a Add x; 2-3 b Add y; 5-6 a Add z ?; 7-8 b List y; 9-10 b List y x", "", nil},
		{Logs, "1-2 a Add x ?; 3-4 a Add y; 5-6 b List y x", "", nil},
		{Logs, "1-2 a Add x; 3-4 b List", "lost", []int64{2, 1}},
		{Logs, "1-2 a Add x; 3-4 b List x x", "twice", []int64{2, 1}},
		{Logs, "1-2 a Add x; 3-4 a Add y; 5-6 b List y x", "acknowledged earlier", []int64{3, 1, 2}},
		{Logs, "1-4 a Add x; 2-3 b Add y; 5-6 b List y x; 7-8 b List x y", "differ at index 0", []int64{4, 3}},

		{Queues, "1-2 a Add x; 3-4 a Add y; 5-8 b Take x; 6-7 c Take y; 9-10 b Take; 11-12 a Add z", "", nil},
		{Queues, "1-2 a Add x; 3-4 a Add y; 5-6 b Take ?; 7-8 b Take y", "", nil},
		{Queues, "1-2 a Add x ?; 3-4 b Take; 5-6 b Take x", "", nil},
		{Queues, "1-2 a Add x; 3-4 b Take x; 5-6 b Take x", "twice", []int64{3, 1, 2}},
		{Queues, "1-2 a Add x; 3-4 a Add y; 5-6 b Take y; 7-8 b Take x", "out of order", []int64{4, 1, 2, 3}},
		{Queues, "1-2 a Add x; 3-4 b Take", `lost the acknowledged value "x"`, []int64{2, 1}},
		{Queues, "1-2 a Add x; 3-4 a Add y; 5-6 b Take ?; 7-8 b Take", `value "y"`, []int64{4, 2}},
		{Queues, "1-2 a Add x; 3-4 b Take; 5-6 b Take ?", `value "x"`, []int64{2, 1}},
		{Queues, "1-2 b Take x", "no client had added", []int64{1}},

		{Counters, "1-2 a Increment; 3-4 a Increment ?; 5-6 b Count 1; 7-10 a Increment; 8-9 b Count 3", "", nil},
		{Counters, "1-2 a Increment; 3-4 b Count 0", "acknowledged increments add up to 1", []int64{2, 1}},
		{Counters, "1-2 a Increment; 3-4 a Increment !; 5-6 b Count 2", "at most 1", []int64{3, 1}},

		{Leases, "1-2 a Acquire; 3-4 b Acquire no; 5-6 a Acquire; 14-15 b Acquire", "", nil},
		{Leases, "1-2 a Acquire; 3-6 b Acquire; 4-5 a Release ?", "", nil},
		{Leases, "1-14 a Acquire; 12-13 b Acquire", "", nil},
		{Leases, "1-2 a Acquire; 9-10 b Acquire", `a and b hold "k"`, []int64{2, 1}},
		{Leases, "1-2 a Acquire; 5-6 a Acquire; 12-13 b Acquire", "same time", []int64{3, 2}},
		{Leases, "1-2 a Acquire; 3-4 c Release; 5-6 b Acquire; 7-8 a Release", "same time", []int64{3, 1}},

		{tallies, "1-2 a Do add; 3-4 a Do add ?; 5-6 b Do get 1; 7-8 b Do get 2; 9-10 a Do add !", "", nil},
		{tallies, "1-2 b Do get 0; 3-4 a Do add; 5-6 b Do get 1; 7-8 b Do get 0; 9-10 a Do add", "no valid order",
			[]int64{4, 2}},
	} {
		v := (&History{Check: c.check, Ops: parse(c.ops)}).Judge(t.Context())
		if c.want == "" {
			require.Equal(t, verdict.Holds, v.Outcome, "%s: %s", c.ops, v.Reason)
			continue
		}
		require.Equal(t, verdict.Violated, v.Outcome, c.ops)
		require.Contains(t, v.Reason, c.want, c.ops)
		var cited []int64
		for _, e := range v.Evidence {
			cited = append(cited, e.Op)
		}
		require.Equal(t, c.cited, cited, c.ops)
	}
}

func TestAnswersDuringFaultsMayBeStale(t *testing.T) {
	for text, check := range map[string]Check{"1-2 a Add x; 3-4 b List": Sets, "1-2 a Add x; 3-4 b Take": Queues} {
		h := &History{Check: check, Ops: parse(text), Calm: 5 * time.Second}
		require.Equal(t, verdict.Holds, h.Judge(t.Context()).Outcome)
		require.Contains(t, h.Lacks(1), "succeeded after the last fault")
	}
}

func TestLacks(t *testing.T) {
	other := parse("1-2 a Add x; 3-4 a Add y; 5-6 b List x")
	other[1].Key = "other"
	for want, ops := range map[string][]*Op{
		"": parse("1-2 a Add x; 5-6 b List x"),
		"only 1 of 2 operations succeeded, and at least 2 must (the last error was: timeout)": parse(
			"1-2 a Add x ?; 5-6 b List"),
		"no Add succeeded": parse("1-2 b List; 5-6 b List"),
		`no List of "other" succeeded after the last fault`: other,
	} {
		require.Equal(t, want, (&History{Check: Sets, Ops: ops, Calm: 4 * time.Second}).Lacks(2))
	}
}

func TestModelThatPanicsIsUndecided(t *testing.T) {
	check, err := Linearizable(tally)
	require.NoError(t, err)
	v := (&History{Check: check, Ops: parse("1-2 a Do get ?")}).Judge(t.Context())
	require.Equal(t, verdict.Undecided, v.Outcome)
	require.Contains(t, v.Reason, "the model panicked")
}

func TestRegisterThatIsTooHardIsUndecidedWithoutReads(t *testing.T) {
	var ops []string
	for i := range 30 {
		ops = append(ops, fmt.Sprintf("%d-%d c%d Swap - v%d no", 2*i+1, 100+i, i, i),
			fmt.Sprintf("%d-%d d%d Write w%d", 2*i+2, 150+i, i, i))
	}
	wrong := parse(strings.Join(ops, ";") + "; 200-201 a Swap unwritten x")
	require.Equal(t, verdict.Undecided, (&History{Check: Registers, Ops: wrong}).Judge(t.Context()).Outcome)
}

func TestModelPartitions(t *testing.T) {
	byClient := tally
	byClient.Partition = func(all []porcupine.Operation) [][]porcupine.Operation {
		return slices.Collect(slices.Chunk(all, 2))
	}
	check, err := Linearizable(byClient)
	require.NoError(t, err)
	for text, want := range map[string]verdict.Outcome{
		"1-2 a Do add; 3-4 a Do get 1; 5-6 b Do add; 7-8 b Do get 1": verdict.Holds,
		"1-2 a Do add; 3-4 a Do get 1; 5-6 b Do add; 7-8 b Do get 2": verdict.Violated,
	} {
		require.Equal(t, want, (&History{Check: check, Ops: parse(text)}).Judge(t.Context()).Outcome, text)
	}
}

// correct returns a random history of a correct object. Operations overlap, and some take effect after a timeout.
func correct(random *rand.Rand, calls []Call) (ops []*Op) {
	var register, holder string
	var values []string
	var count int64
	var expires time.Duration
	apply := func(o *Op, now time.Duration) {
		switch o.Call {
		case Write:
			register = o.Value
		case Read:
			o.Value = register
		case Swap:
			if o.Refused = register != o.Old; !o.Refused {
				register = o.Value
			}
		case Add:
			values = append(values, o.Value)
		case List:
			o.Values = slices.Clone(values)
		case Take:
			if o.Value = ""; len(values) > 0 {
				o.Value, values = values[0], values[1:]
			}
		case Increment:
			count++
		case Count:
			o.Count = count
		case Acquire:
			if o.Refused = holder != o.Client && now < expires; !o.Refused {
				holder, expires = o.Client, now+o.TTL
			}
		case Release:
			if holder == o.Client {
				expires = 0
			}
		}
	}
	var unapplied, unanswered []*Op
	for event := int64(1); event < 150; event++ {
		now := time.Duration(event) * time.Second
		switch step := random.IntN(3); {
		case step == 0 && len(unanswered) < 4:
			o := &Op{
				Client: fmt.Sprint("c",
					event), Number: 1, Call: calls[random.IntN(len(calls))], Key: "k", Old: register,
				Value: fmt.Sprint(event), TTL: 20 * time.Second, Phase: model.Unknown, From: event, Invoked: now,
			}
			ops, unapplied, unanswered = append(ops, o), append(unapplied, o), append(unanswered, o)
		case step == 1 && len(unapplied) > 0:
			i := random.IntN(len(unapplied))
			apply(unapplied[i], now)
			unapplied = slices.Delete(unapplied, i, i+1)
		case step == 2 && len(unanswered) > 0:
			i := random.IntN(len(unanswered))
			o, timesOut := unanswered[i], random.IntN(8) == 0
			if !timesOut && slices.Contains(unapplied, o) {
				continue
			} else if !timesOut {
				o.Phase = model.OK
			}
			o.To, o.Returned, unanswered = event, now, slices.Delete(unanswered, i, i+1)
		}
	}
	for _, o := range ops {
		o.Refused = o.Refused && o.ok()
	}
	return ops
}

func TestCorrectObjectsPass(t *testing.T) {
	for _, check := range []Check{Registers, Sets, Logs, Queues, Counters, Leases} {
		for seed := range uint64(200) {
			v := (&History{Check: check, Ops: correct(rand.New(rand.NewPCG(seed, 0)), check.Calls)}).Judge(t.Context())
			require.Equal(t, verdict.Holds, v.Outcome, "%s, seed %d: %v", check.Property, seed, v.Evidence)
		}
	}
}

func TestRemovingOperationsCreatesNoViolation(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 1))
		ops := selected(correct(random, Registers.Calls), func(o *Op) bool { return o.ok() || o.writes() })
		for range 3 {
			from := random.IntN(len(ops) + 1)
			ops = withoutUnobserved(ops, from, from+random.IntN(len(ops)-from+1))
			require.NotEqual(t, verdict.Violated, linearize(t.Context(), ops, never).Outcome, seed)
		}
	}
}

func TestAHistoryWithoutAnOrderHasItsConflict(t *testing.T) {
	h := History{Check: Registers, Ops: parse("1-2 a Write x ?; 3-4 b Read x; 5-6 c Read")}
	conflict := h.Judge(t.Context()).Evidence[0].Conflict
	require.NotNil(t, conflict)
	require.Len(t, conflict.Operations, 3)
	require.True(t, conflict.Operations[0].Open)
	require.Equal(t, `Read("k") → "x"`, conflict.Operations[1].Text)
	require.True(t, conflict.Operations[2].Culprit)
}
