package story_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"muster/internal/base/verdict"
	"muster/internal/story"
	"muster/model"
	"muster/model/run"
)

func TestNoLoadIsAdvisedForReadsThatASystemLacks(t *testing.T) {
	for name, load := range map[string]model.Load{
		"no clients": {},
		"the mode is set": {
			PersistentClients: 2, PersistentServices: 1, ReadModes: []model.ReadMode{model.ReadLinearizable},
		},
	} {
		a := story.Adviser{
			Property: verdict.Linearizable, Load: load, Run: run.Run{Traits: &run.Traits{OnlyLocalReads: true}},
		}
		assert.Equal(t, "; this system has no linearizable reads; to decide it, remove linearizable from expect",
			a.Advise().String(), name)
	}
}
