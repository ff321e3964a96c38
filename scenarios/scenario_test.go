package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestValidate(t *testing.T) {
	require.NoError(t, small().Validate())
	cases := map[string]func(*Scenario){
		`name "Leader Isolated" must be lowercase`:  func(s *Scenario) { s.Name = "Leader Isolated" },
		"claim is missing":                          func(s *Scenario) { s.Claim = "" },
		"profiles is empty; list nacos1 or nacos2":  func(s *Scenario) { s.Profiles = nil },
		`profile "nacos4"; choose nacos1 or nacos2`: func(s *Scenario) { s.Profiles = []Profile{"nacos4"} },
		"nodes must be at least 1, got 0":           func(s *Scenario) { s.Cluster.Nodes = 0 },
		"lasts must be above 0, got 0s":             func(s *Scenario) { s.Lasts = 0 },
		"a load needs at least one client":          func(s *Scenario) { s.Load.EphemeralClients = 0 },
		"load: read_share is 2; it must be 0 to 1":  func(s *Scenario) { s.Load.ReadShare = 2 },
		"stops at 1m0s, but the run lasts only 10s": func(s *Scenario) { s.Load.Stop = time.Minute },
		"load: silence of client 9: must be one of the ephemeral clients, 1 to 1": func(s *Scenario) {
			s.Load.Silences = []model.Silence{{Client: 9}}
		},
		"expect is empty":                      func(s *Scenario) { s.Expect = nil },
		`unknown property "speed"`:             func(s *Scenario) { s.Expect = Expect{"speed": verdict.Holds} },
		`invalid outcome "fine" for converged`: func(s *Scenario) { s.Expect = Expect{verdict.Converged: "fine"} },
		"step 1 may come as late as 12s, but the run lasts only 10s": func(s *Scenario) {
			s.Plan = Plan{Around(8*time.Second, 4*time.Second, Heal())}
		},
		"step 1: at and within must be 0 or more, got -1s": func(s *Scenario) {
			s.Plan = Plan{At(-time.Second, Heal())}
		},
		"step 2 may come at 3s, before step 1, which may come as late as 4s": func(s *Scenario) {
			s.Plan = Plan{Around(2*time.Second, 2*time.Second, Isolate(Leader)), At(3*time.Second, Heal())}
		},
	}
	for want, breakIt := range cases {
		t.Run(want, func(t *testing.T) {
			s := small()
			breakIt(&s)
			require.ErrorContains(t, s.Validate(), want)
		})
	}
}

func TestValidateFaults(t *testing.T) {
	cases := map[string]Fault{
		"isolate has no target":                                Isolate(),
		"partition must have at least 2 sides, got 1":          Partition(Side(Leader)),
		"partition: side 2 is empty":                           Partition(Side(Leader), Side()),
		"cut must have 2 sides, source and destination, got 0": {Kind: run.KindCut},
		"heal has the targets [leader]":                        {Kind: run.KindHeal, On: []Role{Leader}},
		`unknown kind of fault "flood"`:                        {Kind: "flood", On: []Role{Leader}},
		`role "node:4": the node must be 1 to 3`:               Crash(Node(4)),
		`role "king": choose one of leader`:                    Crash("king"),
		"valid only in a step that undoes a fault":             Crash(Victims),
		"clock-offset: offset must not be 0":                   ClockOffset(Leader, 0),
		"clock-jump: offset must not be 0":                     ClockJump(Leader, 0),
		"drift_ppm must be above -1000000 and not 0, got 0":    ClockDrift(Leader, 0),
		"must be above -1000000 and not 0, got -1e+06":         ClockDrift(Leader, -1e6),
		"share must be above 0 and at most 1, got 1.5":         LossyLink(Everywhere, 1.5),
		"rate_bytes_per_second must be above 0, got 0":         NarrowLink(Everywhere, 0),
		"must have 2 sides, or none for all links, got 1":      LongTail([][]Role{{Leader}}, 0.1, time.Second),
		"cannot run on 3 nodes; it needs at least 4":           MajorityRing(),
		"[leader follower], but must have exactly one":         {Kind: run.KindBridge, On: []Role{Leader, Follower}},
		"pause cannot have a period; only cuts":                Flapping(Pause(Leader), time.Second),
		"positive, even number of nanoseconds, got -1s":        Flapping(Cut(Leader, Follower), -time.Second),
		`isolate cannot have "half_open"; use the kind cut`:    HalfOpen(Isolate(Leader)),
		`kill cannot have "rejects"; only cuts can`:            Rejecting(Kill(Leader)),
		"clock-strobe: period must be above 0, got 0s":         ClockStrobe(Leader, time.Second, 0),
		"share must be above 0 and at most 1, got 0":           SlowCPU(Leader, 0),
		"share must be above 0 and at most 1, got -1":          DiskErrors(Leader, -1),
		"full-disk: room_bytes must be 0 or more, got -1":      FullDisk(Leader, -1),
		"bit-rot: bits must be at least 1, got 0":              BitRot(Leader, 0),
		"slow-disk: delay must be above 0, got 0s":             SlowDisk(Leader, 0),
		`invalid failpoint "neverExpire"; use a name`:          Failpoint("neverExpire", Leader),
		"slow-link: delay must be above 0, got -1s":            SlowLink(Leader, Others, -time.Second),
	}
	for want, fault := range cases {
		t.Run(want, func(t *testing.T) {
			require.ErrorContains(t, small(At(time.Second, fault)).Validate(), want)
		})
	}
}

func TestScenariosAreData(t *testing.T) {
	s := small(Around(time.Second, time.Second, Partition(Side(Leader, Follower), Side(Others))),
		At(3*time.Second, Heal()))
	s.Cluster.Failpoints = map[string]string{"muster/nodes/distro/skipSync": "return(true)"}
	s.Load.ReadModes = []model.ReadMode{model.ReadLocal}
	text, err := s.JSON()
	require.NoError(t, err)
	again, err := Parse(text)
	require.NoError(t, err)
	require.Equal(t, s, again)

	_, err = Parse(nil)
	require.ErrorContains(t, err, "the run has no scenario")
	_, err = Parse([]byte(`{"name":"small"}`))
	require.ErrorContains(t, err, "claim is missing")
}

func TestStreamsDoNotTouchEachOther(t *testing.T) {
	require.Equal(t, Stream(1, "calm", "a").Uint64(), Stream(1, "calm", "a").Uint64())
	require.NotEqual(t, Stream(1, "calm", "a").Uint64(), Stream(1, "calm", "b").Uint64())
	require.NotEqual(t, Stream(1, "calm", "a").Uint64(), Stream(2, "calm", "a").Uint64())
	require.NotEqual(t, Stream(1, "calm", "a").Uint64(), Stream(1, "split", "a").Uint64())
}

// An empty outcome lets any verdict pass, so in a file it is more likely a mistake.
func TestAFileCannotExpectAnEmptyOutcome(t *testing.T) {
	s := Catalog()[0]
	s.Expect = Expect{verdict.Durable: ""}
	require.NoError(t, s.Validate())
	s.File = "mine.json"
	require.ErrorContains(t, s.Validate(), `invalid outcome ""`)
}

// small returns a scenario that is right as it stands.
func small(plan ...Step) Scenario {
	return Scenario{
		Name: "small", Claim: "Nothing much happens.", Source: "tests", Profiles: []Profile{Nacos1}, Cluster: Nodes(3),
		Load: model.Load{
			EphemeralClients: 1, EphemeralServices: 1, OperationsPerSecond: 1, Timeout: time.Second,
			BeatInterval: 5 * time.Second,
			Stop:         5 * time.Second,
		},
		Plan: plan, Lasts: 10 * time.Second, Expect: Expect{verdict.Converged: verdict.Holds},
	}
}

func TestRestoreNeedsABackup(t *testing.T) {
	s := small()
	s.Plan = Plan{At(time.Second, RestoreDisk(Node(1)))}
	require.ErrorContains(t, s.Validate(), "step 1: restore-disk needs an earlier step of kind back-up-disk")
}

func TestValuesThatNoRunCanMeetAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		planOf("9s lose-answer, on: n1, call: send to port 99999"):          "between 1 and 65535, got 99999",
		planOf("9s fail-send, on: n1, call: send from port 0 (POST)"):       "between 1 and 65535, got 0",
		planOf(`9s kill, on: "responsible-for:10.1.0.1:99999"`):             "a port between 1 and 65535",
		"lasts: 30s\nload: {warm_up: 30s}":                                  "no client starts",
		"load: {warm_up: 20s, stop: 10s}":                                   "the clients stop before they start",
		"lasts: 30s\nload: {observe_interval: 1m}":                          "observe_interval is 1m0s, but lasts is",
		"lasts: 30s\nload: {silences: [{client: 1, from: 40s}]}":            "never falls silent",
		"lasts: 30s\nload: {servers: 2, outages: [{server: 1, from: 30s}]}": "the server never fails",
	} {
		_, err := decodeFile("own.yaml", []byte(text))
		assert.ErrorContains(t, err, want, text)
	}
	stored, err := small(At(time.Second, LoseAnswer(Node(1), "send to port 99999"))).JSON()
	require.NoError(t, err)
	_, err = Parse(stored)
	assert.NoError(t, err, "a stored run must still open")
}
