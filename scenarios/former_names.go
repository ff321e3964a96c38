package scenarios

import (
	"time"

	"muster/model/run"
)

// This file keeps the released names that have a plainer one.

// Strike is the former name of Injection.
type Strike = Injection

// ErrStrike is the former name of ErrInjection.
var ErrStrike = ErrInjection

// StrikeOn is the former name of InjectionOn.
func StrikeOn(kind run.Kind, sides [][]string, all []string, number int, seed uint64) (Injection, error) {
	return InjectionOn(kind, sides, all, number, seed)
}

// FirstStrike is the former name of FirstInjection.
func FirstStrike(scenario Scenario, seed uint64) time.Duration { return FirstInjection(scenario, seed) }

// Play is the former name of Execution.
type Play = Execution

// Strikes is the former name of Injections.
func (e *Execution) Strikes() []run.Injection { return e.Injections() }

// Strikes is the former name of Injections.
func (in *Injector) Strikes() []run.Injection { return in.Injections() }

// Way is the former name of Link.
type Way = Link

// Measures is the former name of Parameters. Fault and Injection embed it under this name.
type Measures = Parameters
