package clients

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestASilentScriptStopsPollingUntilItSubscribesAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		load := model.Load{Timeout: 3 * time.Second, BeatInterval: 5 * time.Second, ObserveInterval: time.Second}
		load.Scripted = []model.Scripted{
			{Name: "provider", Node: 1, Number: 1, Service: "web", Ephemeral: true, Actions: []model.Action{
				{At: time.Second, Do: model.Register}, {At: 10 * time.Second, Do: model.Register, Version: "2"}}},
			{Name: "visitor", Node: 1, Service: "web", Ephemeral: true, Actions: []model.Action{
				{At: 2 * time.Second, Do: model.Pushed}, {At: 5 * time.Second, Do: model.ClientSilent},
				{At: 6 * time.Second, Do: model.ClientSilent}, {At: 50 * time.Second, Do: model.Pushed}}},
		}
		var lists []time.Duration
		for _, r := range newStage(t).run(t, load, 7, time.Minute).Records {
			if r.Call == model.Pushed {
				lists = append(lists, r.T)
			}
		}
		require.Equal(t, []time.Duration{2 * time.Second, 50 * time.Second}, lists)
	})
}
