package verdict

// Symptom is the harm that an incident shows. Unlike Incident.What, it is a fixed name, which known failures can list.
type Symptom string

// The symptoms. docs/reference/known-failures.md describes them.
const (
	LostWrite       Symptom = "lost-write"
	StaleRead       Symptom = "stale-read"
	MissingInstance Symptom = "missing-instance"
	DeadInstance    Symptom = "dead-instance"
	WrongHealth     Symptom = "wrong-health"
	WrongData       Symptom = "wrong-data"
	Disagreement    Symptom = "disagreement"
	Outage          Symptom = "outage"
	FailedRequests  Symptom = "failed-requests"
	// OtherSymptom is that of an incident which only its property and its subject describe, such as an exit.
	OtherSymptom Symptom = "other"
)

// Symptoms lists all symptoms.
var Symptoms = []Symptom{
	LostWrite, StaleRead, MissingInstance, DeadInstance, WrongHealth, WrongData, Disagreement, Outage, FailedRequests,
	OtherSymptom,
}
