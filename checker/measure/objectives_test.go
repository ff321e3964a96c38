package measure

import (
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
)

func TestEachImpactHasAnObjective(t *testing.T) {
	require.Len(t, ImpactKinds, reflect.TypeFor[Objectives]().NumField())
	for _, kind := range ImpactKinds {
		var o Objectives
		field := o.field(kind.Name)
		require.True(t, field.IsValid(), kind.Name)
		require.Equal(t, kind.Unit == verdict.UnitTime, field.Type() == reflect.TypeFor[*time.Duration](), kind.Name)
		field.Set(reflect.New(field.Type().Elem()))
		_, set := o.Limit(kind.Name)
		require.True(t, set, "0 is a limit")
		require.Equal(t, o, o.Only(kind.Name))
		require.Zero(t, o.Only(verdict.NoLoss))
	}
}
