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

// ShowLostWrites lists the properties whose incidents can have the symptom LostWrite. Such an incident is wrong or
// stuck, is shown by a node, and has no subject.
var ShowLostWrites = []Property{
	Linearizable, LocalReads, MonotonicReads, Durable, Converged, NoLoss, Kept, Spread, NoGhost, Expiry, Probed,
	AsWritten, Services, Stored, KeysLinearizable, Alike,
}
