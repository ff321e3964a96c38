package run

// Survival says which unsynced changes of a disk outlast a power cut. If it is empty, the disk and the seed decide.
type Survival string

// The outcomes of a power cut.
const (
	SurviveNothing    Survival = "nothing"
	SurviveNames      Survival = "names"
	SurviveTorn       Survival = "torn"
	SurviveEverything Survival = "everything"
)

// Survivals lists the outcomes.
var Survivals = []Survival{SurviveNothing, SurviveNames, SurviveTorn, SurviveEverything}

// Words describes the outcome: "only the names survive". It returns "" for any other value.
func (s Survival) Words() string {
	return map[Survival]string{
		SurviveNothing:    "nothing survives",
		SurviveNames:      "only the names survive",
		SurviveTorn:       "the names and damaged data survive",
		SurviveEverything: "everything survives",
	}[s]
}
