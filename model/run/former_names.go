package run

// This file keeps the released names that have a plainer one.

// Strike is the former name of Injection.
type Strike = Injection

// Measure is the former name of Parameter.
type Measure = Parameter

// The former names of constants.
const (
	MeasureOffset    = ParameterOffset
	MeasureDrift     = ParameterDrift
	MeasureDelay     = ParameterDelay
	MeasureShare     = ParameterShare
	MeasureRate      = ParameterRate
	MeasureRoom      = ParameterRoom
	MeasureBits      = ParameterBits
	MeasurePeriod    = ParameterPeriod
	MeasureFailpoint = ParameterFailpoint
	MeasureTerm      = ParameterTerm
	MeasureSite      = ParameterSite
	NamesWay         = NamesDirection
	Unplayable       = InjectionFailed
)
