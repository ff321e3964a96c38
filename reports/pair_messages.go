package reports

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/regression"
	"muster/model/run"
	"muster/model/words"
)

const (
	// messageSlack is how much earlier or later the other run may send the same statement. It covers the period of most
	// timers.
	messageSlack = 5 * time.Second
	// counterpartSlack is how far apart two messages may be that are shown as each other's counterpart.
	counterpartSlack = time.Second
	// maxDirections is the maximum number of directions shown for a protocol's requests, and for its answers.
	maxDirections = 2
)

// traffic is the requests of a protocol, or its answers.
type traffic struct {
	protocol string
	answers  bool
}

// channel is one direction of traffic between two machines.
type channel struct {
	from, to string
	traffic
}

// sentMessage is a message, prepared for comparison.
type sentMessage struct {
	run.Message
	channel channel
	kind    string
	// topic is the message's kind, or for an answer the kind of its request.
	topic      string
	statements []string
}

type statement struct {
	channel    channel
	kind, text string
}

// transcript is what the machines of a run sent, without heartbeats.
type transcript struct {
	sentMessages []sentMessage
	// stated holds the times of each statement, in order.
	stated map[statement][]time.Duration
}

func transcriptOf(messages []run.Message) transcript {
	t := transcript{stated: map[statement][]time.Duration{}}
	asked := map[int]string{}
	for _, m := range messages {
		topic, answers := asked[m.Exchange]
		if !answers {
			topic = messageKind(m)
			asked[m.Exchange] = topic
		}
		if heartbeat.MatchString(m.Summary) {
			continue
		}
		u := sentMessage{m, channel{m.From, m.To, traffic{m.Protocol, answers}}, messageKind(m), topic, substanceOf(m)}
		t.sentMessages = append(t.sentMessages, u)
		for _, text := range u.statements {
			s := statement{u.channel, u.kind, text}
			t.stated[s] = append(t.stated[s], m.Sent)
		}
	}
	return t
}

// lacks returns the statements of another run's message that this run does not make at about that time.
func (t transcript) lacks(u sentMessage) []string {
	return slices.DeleteFunc(slices.Clone(u.statements), func(text string) bool {
		times := t.stated[statement{u.channel, u.kind, text}]
		i, _ := slices.BinarySearch(times, u.Sent-messageSlack)
		return i < len(times) && times[i] <= u.Sent+messageSlack
	})
}

// counterpart returns the message that this run sent in place of u, which belongs to the run own. It picks the nearest
// message on the same topic, preferably one with the same first statement. A different request that both runs made does
// not count.
func (t transcript) counterpart(u sentMessage, own transcript) (found sentMessage, ok bool) {
	var minimum time.Duration
	for _, other := range t.sentMessages {
		distance := (other.Sent - u.Sent).Abs()
		if other.channel != u.channel || other.topic != u.topic || distance > counterpartSlack {
			continue
		}
		if other.statements[0] != u.statements[0] {
			if !u.channel.answers && len(own.lacks(other)) == 0 {
				continue
			}
			distance += counterpartSlack
		}
		if !ok || distance < minimum {
			found, minimum, ok = other, distance, true
		}
	}
	return found, ok
}

// compareMessages returns where the decoded messages of two runs diverge, and describes the period that both cover.
// covered is "" if there is no such period.
func compareMessages(a, b *shownRun) (_ []regression.Difference, covered string, err error) {
	keptA, errA := a.Folder.ReadMessages(a.Run)
	keptB, errB := b.Folder.ReadMessages(b.Run)
	from, until := max(keptA.From, keptB.From), min(keptA.Until, keptB.Until)
	if until <= from {
		return nil, "", errors.Join(errA, errB)
	}
	covered = fmt.Sprintf("from %s to %s", words.Seconds(from), words.Seconds(until))
	// Where decoding stops within a run, a message's counterpart may be just outside the decoded period.
	if from > 0 {
		from += messageSlack
	}
	if until < max(a.Run.Lasted, b.Run.Lasted) {
		until -= messageSlack
	}
	transcripts := [2]transcript{transcriptOf(keptA.Messages), transcriptOf(keptB.Messages)}
	return messageDivergences(transcripts, from, until), covered, nil
}

// messageDivergences returns each channel's first message with a statement that the other run lacks, for the channels
// of each kind of traffic that diverge first. It omits echoes: the same difference on another channel, and the answer
// to a request that differs.
func messageDivergences(transcripts [2]transcript, from, until time.Duration) (found []regression.Difference) {
	type unshared struct {
		sentMessage
		side int
	}
	var all []unshared
	for side, t := range transcripts {
		for _, u := range t.sentMessages {
			if from <= u.Sent && u.Sent <= until && len(transcripts[1-side].lacks(u)) > 0 {
				all = append(all, unshared{u, side})
			}
		}
	}
	slices.SortStableFunc(all, func(p, q unshared) int { return cmp.Compare(p.Sent, q.Sent) })
	parted, described, exchanges := map[traffic][]channel{}, map[string]bool{}, map[[2]int]bool{}
	for _, u := range all {
		exchange, others := [2]int{u.side, u.Exchange}, parted[u.channel.traffic]
		echo := exchanges[exchange]
		exchanges[exchange] = true
		if echo || len(others) == maxDirections || slices.Contains(others, u.channel) {
			continue
		}
		parted[u.channel.traffic] = append(others, u.channel)
		if news := fmt.Sprint(u.side, transcripts[1-u.side].lacks(u.sentMessage), u.kind); !described[news] {
			described[news] = true
			found = append(found, divergenceAt(u.sentMessage, u.side, transcripts))
		}
	}
	return found
}

// divergenceAt shows a message of one side and its counterpart, with the statements in which they differ.
func divergenceAt(u sentMessage, side int, transcripts [2]transcript) regression.Difference {
	other := transcripts[1-side]
	line := func(u sentMessage, body string) string {
		return strings.TrimSuffix(words.Seconds(u.Sent)+": "+u.Summary+": "+body, ": ")
	}
	own := strings.Join(other.lacks(u), " ")
	did := [2]string{"no such message", "no such message"}
	did[side] = line(u, own)
	if instead, ok := other.counterpart(u, transcripts[side]); ok {
		shared := func(text string) bool { return slices.Contains(u.statements, text) }
		theirs := strings.Join(slices.DeleteFunc(slices.Clone(instead.statements), shared), " ")
		if theirs == "" && instead.kind == u.kind {
			theirs = "the same message without this part"
		}
		own, theirs = clipped(own, theirs)
		did[side] = line(u, own)
		did[1-side] = line(instead, theirs)
	}
	return divergence(u.Sent, fmt.Sprintf("the %s messages from %s to %s differ", u.Protocol, u.From, u.To), did)
}
