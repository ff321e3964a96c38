package verdict

// phrases says in plain words what each property promises. A verdict's Guarantee has the exact definition.
var phrases = map[Property]string{
	Linearizable:     "persistent writes and reads fit one order",
	LocalReads:       "local reads are never out of date",
	MonotonicReads:   "no client reads older data than before",
	Durable:          "persistent writes are listed in time and never lost",
	Converged:        "connected nodes come to agree",
	NoLoss:           "live instances stay listed",
	Kept:             "a node lists the clients whose heartbeats it accepts",
	Spread:           "ephemeral writes reach all connected nodes in time",
	NoGhost:          "dead and deregistered instances leave the lists",
	Expiry:           "silent instances expire on time",
	Probed:           "health checks notice dead and returning servers",
	AsWritten:        "lists show the values that clients wrote",
	Scoped:           "no list shows another service's data",
	Services:         "services and namespaces are listed while they exist",
	Listed:           "running providers are listed again after faults",
	Pushed:           "subscribers learn of changes",
	Served:           "requests to consumers succeed",
	NoRepeat:         "subscribers get no needless pushes",
	Available:        "nodes answer the calls that they can serve",
	Steady:           "no election or error happens without a fault",
	WellFormed:       "answers have the form that the API defines",
	Answers:          "scripted requests get the right answers",
	OneLeader:        "no two nodes lead in the same term",
	Stored:           "the store keeps every acknowledged entry",
	KeysLinearizable: "reads and writes of keys fit one order",
	Fresh:            "reads show earlier writes in time",
	Watched:          "watches deliver each change once and in order",
	Leased:           "keys last as long as their lease",
	Alike:            "replicas are identical",
	Asserted:         "no assertion inside a program fails",
	Running:          "no server exits unexpectedly",
	Released:         "idle nodes free their resources",
	Unblocked:        "no goroutine is deadlocked or leaked",
	Exercised:        "the faults and the load really tested the system",
}

// Phrase says in plain words what the property promises. It is empty for an objective and for a Go test's own check.
func (p Property) Phrase() string { return phrases[p] }

// Described returns the property as people are shown it: no-loss “live instances stay listed”.
func (p Property) Described() string {
	if p.Phrase() == "" {
		return string(p)
	}
	return string(p) + " “" + p.Phrase() + "”"
}

// Described returns each property as people are shown it.
func Described(properties ...Property) []string {
	all := make([]string, len(properties))
	for i, p := range properties {
		all[i] = p.Described()
	}
	return all
}

// Allowed labels harm that happened, and that the system's design permits. The only other term for what a pass does not
// rule out is run.NotChecked.
const Allowed = "allowed"
