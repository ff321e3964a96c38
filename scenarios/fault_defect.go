package scenarios

import "muster/model/run"

// Failpoint switches a defect of our node on, by its name ("liveness/neverExpire"), on running nodes.
func Failpoint(name string, roles ...Role) Fault {
	return Fault{Kind: run.KindFailpoint, On: roles, Measures: Measures{Failpoint: name, Term: "return(true)"}}
}

// FailpointOff switches all defects off that were switched on while the nodes ran.
func FailpointOff(roles ...Role) Fault { return Fault{Kind: run.KindFailpointOff, On: roles} }
