package scenarios

import "muster/model/run"

// Failpoint enables a defect, such as "liveness/neverExpire", on running nodes.
func Failpoint(name string, roles ...Role) Fault {
	return Fault{Kind: run.KindFailpoint, On: roles, Parameters: Parameters{Failpoint: name, Term: "return(true)"}}
}

// FailpointOff disables all defects that Failpoint enabled.
func FailpointOff(roles ...Role) Fault { return Fault{Kind: run.KindFailpointOff, On: roles} }
