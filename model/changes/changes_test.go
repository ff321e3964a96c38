package changes_test

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/api"
	"muster/model/changes"
)

var everything = model.Variety{ChangesAt: time.Minute}

func TestEachChangeHasAServiceOfItsOwn(t *testing.T) {
	names := map[string]bool{}
	for _, c := range changes.Of(everything) {
		assert.False(t, names[c.Name], "%s occurs twice", c.Name)
		names[c.Name] = true
		assert.NotEmpty(t, c.Steps, c.Name)
		assert.LessOrEqual(t, time.Duration(len(c.Before)-1)*changes.Pause, changes.Preparation, c.Name)
		load := model.Load{Variety: everything}
		assert.Equal(t, c.Protocol, load.ProtocolOf(model.ChangePrefix+c.Name), c.Name)
	}
	require.Len(t, names, 332, "docs/reference/families.md has this count")
}

// requireEachFieldVaries fails if some field of a struct has the same value in all that the changes send.
func requireEachFieldVaries[T any](t *testing.T, sent func(changes.Step) []T) {
	var all []T
	for _, c := range changes.Of(everything) {
		for _, step := range c.Steps {
			all = append(all, sent(step)...)
		}
	}
	for field := range reflect.TypeFor[T]().Fields() {
		of := func(value T) any { return reflect.ValueOf(value).FieldByIndex(field.Index).Interface() }
		differs := func(value T) bool { return !reflect.DeepEqual(of(value), of(all[0])) }
		assert.True(t, slices.ContainsFunc(all, differs), "no change covers %s; add it to variations.go", field.Name)
	}
}

func TestEveryFieldOfTheModelChanges(t *testing.T) {
	requireEachFieldVaries(t, func(s changes.Step) []model.Instance { return s.Instances })
	requireEachFieldVaries(t, func(s changes.Step) []model.ServiceSettings {
		return []model.ServiceSettings{s.Settings}
	})
}

func TestNoChangeExceedsALimitOfTheAPI(t *testing.T) {
	longest := 0
	for _, c := range changes.Of(everything) {
		for _, step := range slices.Concat(c.Before, c.Steps) {
			for _, i := range step.Instances {
				longest = max(longest, api.MetadataLength(i.Metadata))
			}
		}
	}
	require.Equal(t, api.MaxMetadata, longest)
}

func TestBasicChangesNeedOnlyWhatAnyRegistryOffers(t *testing.T) {
	basic := changes.Of(model.Variety{ChangesAt: time.Minute, Basic: true, EphemeralOnly: true})
	require.NotEmpty(t, basic)
	for _, c := range basic {
		assert.True(t, c.Ephemeral && c.Protocol == model.HTTP && c.Scope == 0, c.Name)
		for _, step := range slices.Concat(c.Before, c.Steps) {
			require.Contains(t, []changes.Request{changes.Register, changes.Deregister}, step.Request, c.Name)
			i := step.Instances[0]
			assert.True(t, i.Healthy && i.Enabled && i.Cluster == model.DefaultCluster && i.IP == "", c.Name)
		}
	}
}

func TestChangesCanBeChosenByName(t *testing.T) {
	chosen := changes.Of(model.Variety{ChangesAt: time.Minute, ChangesNamed: "http-ephemeral-register-weight-zero"})
	require.Len(t, chosen, 1)
	require.NotZero(t, chosen[0].Before[0].Instances[0].Weight)
	require.Zero(t, chosen[0].Steps[0].Instances[0].Weight)
	require.Empty(t, changes.Of(model.Variety{}))
}
