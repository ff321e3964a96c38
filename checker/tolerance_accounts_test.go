package checker

import (
	"testing"
	"time"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestANodeWithAccountsServesOnlyAfterALeader(t *testing.T) {
	// refuses has n3 cut off from 20 s on. It restarts at a time, and fails local reads from 70 s on.
	refuses := func(cluster string, restart float64) *sketch {
		s := ephemeralSketch(100).onLinks(run.KindIsolate, 20, 0, "n3", "n1", "n2").allObserve(90, 100).
			observes("n3", 5, 6).failsEach("n3", model.Query, 70, 80)
		s.in.Run.Details = []byte(`{"cluster": {` + cluster + `}}`)
		if restart > 0 {
			s.fault(run.KindKill, restart-1, restart).on("n3")
		}
		return s.tolerating(AccountsNeedLeader)
	}
	checkExamples(t, Available, []example{
		{"it starts behind the cut", refuses(`"accounts": {}`, 30), Holds, "allowed: accounts-need-leader"},
		{"it has served before", refuses(`"accounts": {}`, 0), Violated, "at n3"},
		{"it has served since", refuses(`"accounts": {}`, 30).observes("n3", 40, 41), Violated, "at n3"},
		{"there are no accounts", refuses("", 30), Violated, "at n3"},
	})
}

func TestANodeWithoutItsAccountsSharesTheExcusesOfAnElection(t *testing.T) {
	// refuses has n2 fail local reads from 65 s on.
	refuses := func(cluster string) *sketch {
		s := ephemeralSketch(100).failsEach("n2", model.Query, 65, 85).allObserve(90, 100)
		s.in.Run.Details = []byte(`{"cluster": {` + cluster + `}}`)
		return s.tolerating(AccountsNeedLeader, PeerTimeout, EmptyNode)
	}
	const accounts = `"accounts": {}`
	slow := func(cluster string) *sketch {
		return refuses(cluster).onLinks(run.KindSlowLink, 3, 0, "n1", "n2", "n3").with(delayed(600*time.Millisecond)).
			becomes(20, "n2", "candidate")
	}
	served := func() *sketch { return slow(accounts).observes("n2", 10, 11) }
	checkExamples(t, Available, []example{
		{"votes travel too slowly", slow(accounts), Holds, "allowed: peer-timeout"},
		{"a member is cut off before the first leader",
			refuses(accounts).onLinks(run.KindIsolate, 3, 0, "n1", "n2", "n3"), Holds, "allowed: empty-node"},
		{"it has served", served(), Violated, "at n2"},
		{"it has restarted since", served().fault(run.KindKill, 14, 15).on("n2"), Holds, "allowed: peer-timeout"},
		{"it never hears the leader", refuses(accounts).onLinks(run.KindSlowLink, 3, 0, "n2", "n1", "n3").
			with(delayed(time.Second)).logs(2, "n1", run.EventRaftLeader, map[string]any{"leader": "10.0.0.1:8848"}),
			Holds, "allowed: peer-timeout"},
		{"nothing holds up the election", refuses(accounts), Violated, "at n2"},
		{"there are no accounts", slow(""), Violated, "at n2"},
		{"accounts need no leader", slow(accounts).tolerating(PeerTimeout), Violated, "at n2"},
	})
}

func TestAHandshakeOverASlowLinkTakesTooLong(t *testing.T) {
	fails := func(cluster string, delay time.Duration, call model.Call) *sketch {
		s := persistentSketch().allObserve(60, 90).failsEach("n2", call, 65, 85).
			onLinks(run.KindSlowLink, 3, 0, "n2", "n1", "n3").with(delayed(delay))
		s.in.Run.Details = []byte(`{"cluster": {` + cluster + `}}`)
		return s.tolerating(PeerTimeout)
	}
	const accounts, slow = `"accounts": {}`, 800 * time.Millisecond
	checkExamples(t, Available, []example{
		{"a write needs the leader", fails(accounts, slow, model.Register), Undecided, "allowed: peer-timeout"},
		{"a local read does not", fails(accounts, slow, model.Query), Violated, "at n2"},
		{"the link is fast enough", fails(accounts, slow/2, model.Register), Violated, "at n2"},
		{"there is no handshake", fails("", slow, model.Register), Violated, "at n2"},
	})
}

func TestAWrongClockMakesTokensExpire(t *testing.T) {
	// refuses has n3 answer local reads with a status from 70 s on. The clock of n1 is wrong until a time.
	refuses := func(cluster string, status int, until float64) *sketch {
		s := ephemeralSketch(100).fault(run.KindClockOffset, 10, until).on("n1").allObserve(5, 6).allObserve(90, 100)
		for t := 70.0; t <= 80; t++ {
			s.does("c1", model.Query, "n3", t, t+0.1, model.Fail, func(_, r *model.Record) { r.Status = status })
		}
		s.in.Run.Details = []byte(`{"cluster": {` + cluster + `}}`)
		return s.tolerating(TokenClock)
	}
	const accounts = `"accounts": {}`
	checkExamples(t, Available, []example{
		{"the clock is wrong", refuses(accounts, 403, 85), Holds, "allowed: token-clock"},
		{"it has long been right", refuses(accounts, 403, 30), Violated, "at n3"},
		{"the error is another", refuses(accounts, 500, 85), Violated, "at n3"},
		{"there are no accounts", refuses("", 403, 85), Violated, "at n3"},
		{"without the tolerance", refuses(accounts, 403, 85).tolerating(), Violated, "at n3"},
	})
	// lags has the nodes list a second instance from 30 s on. The subscriber is refused once, and learns of it later.
	lags := func(refused float64, status int, learns float64) *sketch {
		s := ephemeralSketch(150).fault(run.KindClockOffset, 25, 30).on("n1").allObserve(0, 30, subject).
			allObserve(31, 150, subject, bystander).announces(model.Subscribed, 5, "").pushed("s1", 5, subject).
			announces(model.ClientUnserved, refused, "")
		s.records[len(s.records)-1].Status = status
		s.pushed("s1", learns, subject, bystander)
		s.in.Run.Details = []byte(`{"cluster": {` + accounts + `}}`)
		return s.tolerating(TokenClock)
	}
	checkExamples(t, Pushed, []example{
		{"it backs off", lags(29, 403, 80), Holds, "allowed: token-clock"},
		{"it never tries again", lags(29, 403, 140), Violated, "s1"},
		{"it was refused before the fault", lags(20, 403, 80), Violated, "s1"},
		{"its poll failed for another reason", lags(29, 500, 80), Violated, "s1"},
		{"it subscribes again", lags(32, 403, 35).speaking(model.GRPC, "nacos2"), Holds, "allowed: token-clock"},
		{"a connection does not back off", lags(29, 403, 80).speaking(model.GRPC, "nacos2"), Violated, "s1"},
		{"it has been served since", lags(29, 403, 80).pushed("s1", 62, subject), Violated, "s1"},
	})
	// rewrites has the last heartbeat at 20 s, and a forbidden registration at 45 s. It is listed until a time.
	rewrites := func(protocol model.Protocol, node string, listed float64) *sketch {
		s := ephemeralSketch(120).speaking(protocol, "nacos2").fault(run.KindClockOffset, 10, 50).on("n1").
			registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 5, 20).
			does("c1", model.Register, node, 45, 45.1, model.Fail, func(request, answer *model.Record) {
				request.Instance, answer.Status = &subject, 403
			}).allObserve(60, listed, subject).allObserve(listed+1, 120)
		s.in.Run.Details = []byte(`{"cluster": {` + accounts + `}}`)
		return s.tolerating(TokenClock)
	}
	checkExamples(t, NoGhost, []example{
		{"the connection keeps it", rewrites(model.GRPC, "n1", 63), Holds, "allowed: token-clock"},
		{"a connection to another node does not", rewrites(model.GRPC, "n2", 63), Violated, "10.0.0.1"},
		{"not for ever", rewrites(model.GRPC, "n1", 100), Violated, "10.0.0.1"},
		{"a request over HTTP does not", rewrites(model.HTTP, "n1", 63), Violated, "10.0.0.1"},
	})
}
