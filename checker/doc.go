// Package checker judges runs. Each guarantee is a [verdict.Property], and its checker is a pure function of an
// [Input]: a run's history, faults and node events, and the scenario's bounds. It therefore works on both simulated and
// live runs, and can judge an old run folder again.
//
// Call [JudgeFolder] or [Judge]. A [verdict.Verdict] is Holds, Violated or Undecided, quotes the guarantee in one
// sentence, and carries evidence. A checker that found nothing to check says Undecided, never Holds. [Measure] returns
// a run's [measure.Figures], and [Advise] says what would decide a verdict.
//
// # The model
//
//	epoch     who reaches whom, for a period                                        internal/reach
//	track     what one viewer, a node or a subscriber, listed of one instance;      internal/track
//	          or how the calls of one row fared at one node, or for one side
//	allowed   what a track may show in an epoch; a tolerance only widens it         internal/allowed
//	lapse     a period in which a track failed, or differed from what its client    internal/lapse
//	          had written, whatever the faults were
//	verdict   whether some tracks stayed within what was allowed                    property.go
//
// In this history, n3 is cut off while a client replaces v1 by v2:
//
//	epochs     calm      |   n3 is cut off        |<- converge ->|  calm
//	write v2                 [-]
//	n1 lists   v1 v1 v1 v1 v1   v2 v2 v2 v2 v2 v2 v2 v2 v2 v2 v2 v2 v2 v2 v2
//	n3 lists   v1 v1 v1 v1 v1   v1 v1 v1 v1 v1 v1 v1 v1 v1 v1 v1 v1 v1 v2 v2
//	allowed    v1            |  v1 or v2                         |  v2
//	lapse                      [=======================================]
//	cases                                                           x  x
//
// The lapse is what a client suffered: n3 was stale from the write on. The cases are the lists that no epoch allows,
// and that no tolerance excuses. They violate a property, and give the lapse its standing: late here, stuck if n3 had
// never caught up, and wrong if no delay could explain them. A lapse without cases is allowed, and says why. A case
// outside all lapses, such as an early expiry, becomes one. Calls are judged in the same way, by whether their node had
// to serve.
//
//	history -> tracks -> lapses ----> harms, table, objectives, figures for comparisons -> screen -> page
//	              `----> cases -^
//	                       `--------> verdicts and their incidents
//
// Package measure selects from the lapses, and only counts calls besides. Linearizability, the stores, the comparison
// of two viewers (internal/compare) and the checks inside the servers do not use tracks.
//
// # Where to change what
//
// A path with a folder begins at the root of the repository.
//
//	a new guarantee                              the steps in property.go
//	the rule of a guarantee                      the function that property.go names
//	linearizability, checked with porcupine      checker/internal/linear/linearizable.go
//	a default bound, such as that of converge    checker/history/bounds.go
//	a tolerance                                  checker/internal/tolerance/table.go
//	where a lapse begins and ends                checker/internal/lapse/doc.go
//	whether it is wrong, stuck or late           checker/internal/incident
//	a figure for objectives                      checker/measure/impacts.go
//	the key that sets its limit                  checker/measure/objectives.go
//	a new row in the table of a run              the steps at Rows in checker/account/design.go
//	the harms of a run                           checker/measure/harms.go
//	the life of an instance, and its troubles    checker/life
//	the advice when undecided                    checker/story/advice.go
//
// The package must not import the simulator, the node or scenarios.
package checker
