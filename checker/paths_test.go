package checker

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"muster/checker/account"
	"muster/model"
	"muster/model/run"
	"muster/reports/opening"
)

// tableOf returns a sketch's faults, the caption of its table, a line for its head and each row, and its other harms.
func tableOf(s *sketch) string {
	in := s.input()
	figures := Measure(in)
	table := opening.Of(in.Run, figures.Paths, figures.Account, 8)
	text := strings.Join(table.Faults, " ") + "\n" + table.Caption + "\n" + strings.Join(table.Head, " | ") + "\n"
	for _, row := range table.Rows {
		text += row.Name
		for _, cell := range row.Cells {
			text += " | " + cell.Text
		}
		text += "\n"
	}
	for _, sentence := range table.Also {
		text += sentence.Text + "\n"
	}
	return text
}

// callsOften sends a call to a node twice a second. Each takes 0.1 s.
func (s *sketch) callsOften(call model.Call, node string, from, to float64, phase model.Phase) *sketch {
	for t := from; t < to; t += 0.5 {
		s.does(fmt.Sprint(call, node), call, node, t, t+0.1, phase, func(r, _ *model.Record) {
			r.Instance = new(instance(1, "1"))
		})
	}
	return s
}

func (s *sketch) acceptsWrites(node string, from, to float64) *sketch {
	return s.callsOften(model.Register, node, from, to, model.OK)
}

func (s *sketch) failsWrites(node string, from, to float64) *sketch {
	return s.callsOften(model.Register, node, from, to, model.Unknown)
}

func TestTheTableSaysWhatEachSideDid(t *testing.T) {
	cut := func() *sketch {
		return persistentSketch().leadsTerm("n1", 0.5, 2).onLinks(run.KindIsolate, 10, 30, "n1", "n2", "n3").
			leadsTerm("n2", 11.5, 3).failsWrites("n1", 10, 30).failsWrites("n2", 10, 12)
	}
	failedOver := func() *sketch { return cut().acceptsWrites("n2", 12, 90) }
	updates := func(traits run.Traits) *sketch {
		s := ephemeralSketch(60).acceptsWrites("n1", 10, 15).callsOften(model.Update, "n1", 10, 11, model.Fail)
		s.in.Run.Traits = &traits
		return s
	}
	failsUpdates := func(s *sketch) *sketch {
		for t := 50.0; t < 90; t++ {
			s.does("e1", model.Update, "n1", t, t+0.1, model.Unknown, func(invoked, _ *model.Record) {
				invoked.Instance = new(instance(2, "1"))
				invoked.Ephemeral = true
			})
		}
		return s
	}
	twoKills := func() *sketch {
		return persistentSketch().fault(run.KindKill, 10, 20).fault(run.KindKill, 40, 50).on("n3").
			failsWrites("n2", 10, 19).acceptsWrites("n2", 19, 97).acceptsWrites("n1", 20, 40)
	}
	for name, c := range map[string]struct {
		sketch *sketch
		says   string
	}{
		"a failover": {failedOver().failsWrites("n1", 30, 31).acceptsWrites("n1", 31, 40), "" +
			"n2, n3 (majority) | n1 (cut off) | from 30.0 s on\n" +
			"Raft (CP) | n2 elected after 1.5 s | no leader | n2 stayed leader\n" +
			"writes | back after 2.1 s | 0 of 40 succeeded | back after 1.1 s\n"},
		"no failover":    {cut().failsWrites("n2", 12, 90), "| 0 of 40 succeeded | never recovered at n2"},
		"nobody returns": {failedOver(), "| last call to n1 failed"},
		"a late first try": {
			failedOver().acceptsWrites("n1", 50, 51), "| back within 20 s",
		},
		"two late first tries overlap": {
			failedOver().acceptsWrites("n1", 50, 51).
				does("p9", model.Register, "n1", 49.9, 50.3, model.OK, func(r, _ *model.Record) {
					r.Instance = new(instance(9, "1"))
				}),
			"| back within 20 s",
		},
		"a late second try": {
			failedOver().failsWrites("n1", 30, 31).acceptsWrites("n1", 50, 51),
			"| back within 20 s",
		},
		"a relapse is no recovery": {
			failedOver().failsWrites("n3", 20, 21).acceptsWrites("n3", 21, 22),
			"writes | 6 of 44 failed within 11 s",
		},
		"all faults in force": {
			failedOver().fault(run.KindClockFreeze, 20, 0), "from 10.0 s to 30.0 s. From 20.0 s until the end",
		},
		"an update needs Raft": {
			updates(run.Traits{}), "writes | 0 of 2 succeeded\nDistro (AP) | \nwrites | all 10 succeeded",
		},
		"an update replaces": {updates(run.Traits{UpdateReplaces: true}), "Distro (AP) | \nwrites | 2 of 12 failed"},
		"one path":           {updates(run.Traits{Watches: true}), "all nodes\nwrites | 2 of 12 failed"},
		"the worst period":   {twoKills(), "the worst of 2 periods with faults, from 10.0 s to 20.0 s."},
		"the other faults":   {twoKills(), "n3 was killed at 40.0 s"},
		"a good end after the worst period": {
			twoKills().acceptsWrites("n3", 51, 60), "| in the end, from 50.0 s\n",
		},
		"a short pause before the first try": {failedOver().acceptsWrites("n1", 33, 34), "| back within 3.1 s"},
		"an unknown instance is no failure": {
			ephemeralSketch(60).callsOften(model.Heartbeat, "n1", 10, 12, model.OK).
				does("e9", model.Heartbeat, "n1", 20, 20.1, model.Fail, func(invoked, completed *model.Record) {
					invoked.Instance = new(instance(9, "1"))
					completed.NotRegistered = true
				}),
			"heartbeats | all 4 succeeded",
		},
		"a total outage is worse than a longer fault": {
			persistentSketch().fault(run.KindKill, 10, 0).on("n3").onLinks(run.KindIsolate, 40, 60, "n1", "n2").
				acceptsWrites("n1", 10, 40).failsWrites("n1", 40, 60).failsWrites("n2", 40, 60).
				acceptsWrites("n1", 60, 99).failsWrites("n2", 60, 90).acceptsWrites("n2", 90, 99),
			"n3 (down) | n1, n2 from 60.0 s on\n",
		},
		"a kill with an immediate restart": {
			persistentSketch().fault(run.KindKill, 10, 10).failsWrites("n2", 10, 12).acceptsWrites("n2", 12, 40),
			"writes | back after 2.1 s",
		},
		"one node of a side stops": {
			failedOver().failsWrites("n3", 10, 30), "writes | none succeeded at n3 | 0 of 40 succeeded",
		},
		"one of the untargeted nodes stops": {
			persistentSketch().fault(run.KindSlowDisk, 10, 30).acceptsWrites("n2", 10, 40).failsWrites("n3", 10, 30),
			"n2 | n3 | n1 | from 30.0 s on\n",
		},
		"an outage lasts to the end of its column": {
			persistentSketch().fault(run.KindSlowDisk, 10, 30).acceptsWrites("n1", 10, 15).failsWrites("n1", 15, 25),
			"stopped for at least 9.6 s",
		},
		"a bad end after the worst period": {
			twoKills().failsWrites("n3", 90, 97), "back after 9.1 s | no calls | never recovered at n3",
		},
		"a few last failures": {twoKills().failsWrites("n3", 94, 97), "| no calls | last call to n3 failed"},
		"a node whose last calls succeeded has recovered": {
			failedOver().callsOften(model.Update, "n1", 50, 60, model.Unknown).acceptsWrites("n1", 70, 72).
				failsWrites("n3", 50, 90),
			"| never recovered at n3\n",
		},
		"only updates never recover": {
			failsUpdates(failedOver().acceptsWrites("n1", 30, 90)), "metadata updates never recovered at n1",
		},
		"an outage has one length in two columns": {
			persistentSketch().fault(run.KindSlowDisk, 10, 30).acceptsWrites("n1", 10, 15).failsWrites("n1", 15, 34).
				acceptsWrites("n1", 34, 40),
			"| stopped for 19 s, until 34.1 s | back after 4.1 s",
		},
		"another period's outage": {
			persistentSketch().fault(run.KindKill, 10, 20).fault(run.KindKill, 40, 50).on("n3").
				failsWrites("n2", 10, 19).acceptsWrites("n2", 19, 40).failsWrites("n2", 40, 43).
				acceptsWrites("n2", 43, 97).acceptsWrites("n1", 20, 40).acceptsWrites("n3", 51, 60),
			"Raft for the clients: no write succeeded for 3.1 s, from 40.0 s to 43.1 s",
		},
		"a period ends with any fault, and the last column follows the last one": {
			persistentSketch().onLinks(run.KindSlowLink, 10, 35, "n1", "n2", "n3").fault(run.KindPause, 11, 12).
				on("n3").failsWrites("n1", 10, 35).acceptsWrites("n1", 35, 60),
			"3 periods with faults, from 12.0 s to 35.0 s.\nn1 | n2, n3 | from 35.0 s on\n",
		},
		"an election counts from the fault": {
			persistentSketch().leadsTerm("n1", 0.5, 2).fault(run.KindSlowDisk, 20, 30).becomes(21, "n1", "follower").
				leadsTerm("n2", 21.1, 3).acceptsWrites("n2", 1, 60),
			"n2 elected after 1.1 s",
		},
		"a cut outlasts another fault": {
			failedOver().fault(run.KindPause, 12, 13).on("n3"), "from 13.0 s to 30.0 s.",
		},
		"nobody calls after the failures": {
			ephemeralSketch(60).acceptsWrites("n1", 9, 10).failsWrites("n1", 10, 16).acceptsWrites("n1", 30, 31),
			"writes | stopped for at least 5.6 s",
		},
		"a balancer hides the node": {
			persistentSketch().fault(run.KindKill, 10, 20).failsWrites("", 10, 13).acceptsWrites("", 13, 30),
			"node not known | from 20.0 s on\nRaft (CP) |  |  |  | \nwrites | no calls | no calls | back after 3.1 s",
		},
	} {
		assert.Contains(t, tableOf(c.sketch), c.says, name)
	}
}

func TestAnOutageEndsWithItsLastFailureIfNobodyCalls(t *testing.T) {
	s := persistentSketch().allObserve(1, 99).failsWrites("n1", 15, 68).acceptsWrites("n1", 72, 80)
	assert.Equal(t, []window{{15_000, 67_600}}, s.windowsAt(account.AtClients))
	assert.Contains(t, tableOf(s), "stopped for at least 53 s")
	assert.Equal(t, "52.6 s to 57.1 s", s.impacts()["write_outage"])
}
