package scenarios

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// The messages of a survey are tried from its first step on. Its last step, a heal, marks the time by which held
// messages have arrived:
//
//	first step                                    heal
//	|<------ messages are hit ------>|<- lateBy ->|
//	 write ─► held ─────────────────────► arrives
//	              opposite write ─► ok
const (
	messagesFrom  = warmUp + 2*time.Second
	messagesUntil = messagesFrom + 6*time.Second
	// lateBy is longer than a client waits, and slowBy is so short that no sender gives up.
	lateBy = 4 * time.Second
	slowBy = 300 * time.Millisecond
	// hitShare spares some messages, so that they overtake the others and retries can succeed.
	hitShare = 0.5
)

// everyMessage returns the family that loses the answers to each kind of message, and delivers it late.
func everyMessage() Family {
	return Family{
		Name: "every-message",
		Claim: "Whichever kind of message loses its answer or arrives late, no write takes effect twice or undoes a " +
			"later one, and all nodes agree again.",
		Source: "Birrell and Nelson, Implementing Remote Procedure Calls (1984): a caller without an answer cannot " +
			"tell whether its call has taken effect, or still will.",
		Limits: []string{
			"Messages that contending writes, an election and a restart do not cause.",
			"Faults of two kinds of message at once.",
		},
		Unit:     "kinds of message",
		Members:  messageSurveys,
		Branches: atEachMessage,
	}
}

// messageSurveys returns short runs with contending writes. The first survey that has a kind of message gets it.
func messageSurveys() []Trial {
	survey := func(of string, load model.Load, plan ...Step) Trial {
		profiles := bothProfiles
		if load.Protocol == model.GRPC {
			profiles = []Profile{Nacos2}
		}
		return Trial{Scenario: newSurvey(Scenario{
			Claim:    "The cluster loses nothing " + of + ".",
			Profiles: profiles,
			Load:     load,
			Plan:     append(slices.Clip(plan), At(messagesUntil+lateBy, Heal())),
			Bounds:   history.Bounds{Converge: tightBounds.Converge, Sync: promptSync, MinOperations: fewOperations},
			Expect:   expectCorrect.Without(verdict.Expiry).Without(verdict.Scoped),
		}, messagesUntil+lateBy)}
	}
	// A deadline or a timestamp in a message must not depend on synchronized clocks.
	skew := Plan{
		At(messagesFrom, ClockOffset(Node(1), time.Minute)), At(messagesFrom, ClockOffset(Node(2), -time.Minute)),
		At(messagesUntil+lateBy, ClockReset(Victims)),
	}
	overHTTP := contendingLoad()
	overHTTP.Scripted = oppositeWrites(1, 2)
	overGRPC := contendingLoad()
	overGRPC.Protocol = model.GRPC
	overGRPC.Scripted = overConnections(oppositeWrites(0)...)
	return []Trial{
		survey("when clients undo their writes over HTTP", overHTTP, skew...),
		survey("when clients undo their writes over gRPC", overGRPC, skew...),
		survey("in an election and a restart", contendingLoad(),
			At(messagesFrom, Kill(Leader)), At(messagesFrom+3*time.Second, Restart(Victims))),
	}
}

// contendingLoad returns a light load in which two rivals at each node write the same instances.
func contendingLoad() model.Load {
	load := defaultLoad()
	load.Protocol = model.HTTP // the kinds of gRPC are left to the survey that has scripts for them
	load.EphemeralClients = 3
	load.EphemeralServices = 1
	load.Leaving = 1
	load.Subscribers = 1
	load.PersistentClients = 1
	load.PersistentServices = 1
	load.OperationsPerSecond = 4
	load.ObserveInterval = time.Second
	load.Variety = model.Variety{Rivals: 6, RivalPace: 250 * time.Millisecond}
	return load
}

// oppositeWrites returns clients that make one write as the faults begin, and then only its opposite. Each node gets
// such writes for the instances of the nodes that are some steps after it.
func oppositeWrites(steps ...int) (clients []model.Scripted) {
	const first = messagesFrom + 100*time.Millisecond
	const second = messagesFrom + 2*time.Second
	update := func(at time.Duration, weight float64) model.Action {
		return model.Action{At: at, Do: model.Register, Weight: weight}
	}
	for node := 1; node <= 3; node++ {
		for _, step := range steps {
			for _, actions := range [][]model.Action{
				{does(first, model.Register), does(second, model.Deregister)},
				{registers, does(first, model.Deregister), does(second, model.Register)},
				{registers, update(first, 2), update(second, 3)},
			} {
				number := len(clients) + 1
				client := script(fmt.Sprintf("opposite-%d", number), node, 1, number, actions...)
				client.Owner = (node-1+step)%3 + 1
				clients = append(clients, client)
			}
		}
	}
	return clients
}

// atEachMessage returns the trials of each kind of message that a survey has sent while its messages are tried.
func atEachMessage(survey Scenario, sites []Site) (trials []Trial) {
	from := survey.Plan[0].At
	until := survey.Plan[len(survey.Plan)-1].At - lateBy
	isTried := func(at time.Duration) bool { return from < at && at < until }
	tried := map[string]Site{}
	for _, site := range sites {
		isMessage := Parameters{Call: site.Call}.Message() != ""
		if isMessage && slices.ContainsFunc(site.Times, isTried) {
			tried[site.Call] = site
		}
	}
	for _, call := range slices.Sorted(maps.Keys(tried)) {
		trials = append(trials, atMessage(survey, tried[call], from, until)...)
	}
	return trials
}

// atMessage returns the trials of one kind of message. They aim at all senders, since the leader may change.
func atMessage(survey Scenario, site Site, from, until time.Duration) (trials []Trial) {
	kind := Parameters{Call: site.Call}.Message()
	senders := All
	message := "a node's " + kind
	if site.Node == 0 {
		senders = Clients
		message = "a client's " + kind
	}
	if source := site.Source(); len(source) > 0 {
		message += ", in " + strings.Join(source[:min(len(source), 4)], " from ")
	}
	add := func(what string, faults ...Fault) {
		var steps Plan
		for _, f := range faults {
			f.Share = hitShare
			steps = append(steps, At(from, f))
		}
		s := survey
		s.Plan = slices.Concat(s.Plan[:len(s.Plan)-1], steps, Plan{At(until, Heal())})
		slices.SortStableFunc(s.Plan, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
		s.Claim = fmt.Sprintf("The cluster recovers if this message %s: %s.", what, message)
		trials = append(trials, Trial{
			Places: []string{site.Call}, Target: messageTarget(site, kind), Faults: []string{"the message " + what},
			Site: site, Scenario: s,
		})
	}
	slow := HoldMessage(senders, site.Call, slowBy)
	late := HoldMessage(senders, site.Call, lateBy)
	if strings.HasPrefix(kind, SendCall+" from ") {
		// It is an answer itself. The trials of its request lose it.
		add("is slow or late", slow, late)
		return trials
	}
	lost := LoseAnswer(senders, site.Call)
	lost.Optional = true // some messages have no answer
	add("is slow or loses its answer", slow, lost)
	add("arrives after its sender has given up", late)
	return trials
}

// portUses says what Nacos's ports carry.
var portUses = map[int]string{
	8848: "HTTP API", 9848: "gRPC API", run.RaftPort: "Raft", run.MembersPort: "Distro and membership",
}

// messageTarget describes the messages of a kind's sender and port. The kind matches messagePattern.
func messageTarget(site Site, kind string) string {
	sender := "nodes"
	if site.Node == 0 {
		sender = "clients"
	}
	var direction string
	var port int
	if _, err := fmt.Sscanf(kind, SendCall+" %s port %d", &direction, &port); err != nil {
		return "UDP: datagrams from " + sender
	}
	what := "requests"
	if direction == "from" {
		what = "answers"
	}
	return fmt.Sprintf("%s: %s from %s", cmp.Or(portUses[port], fmt.Sprint("port ", port)), what, sender)
}
