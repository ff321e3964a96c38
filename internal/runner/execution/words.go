package execution

import (
	"fmt"
	"strings"
	"time"

	"muster/model/run"
	"muster/scenarios"
)

// roleWord returns a role's label in a fault's description, or "" if it adds nothing.
func roleWord(role scenarios.Role) string {
	switch _, argument, _ := strings.Cut(string(role), ":"); role {
	case scenarios.ResponsibleFor(argument):
		return "responsible for " + argument
	case scenarios.NodeOf(argument):
		return "node of " + argument
	case scenarios.InZone(argument):
		return "zone " + argument
	case scenarios.Leader, scenarios.Follower:
		return string(role)
	}
	return ""
}

// describe fills in the template of a fault's kind: "isolate n2 (leader)". words maps machines to role labels. The
// zones among all machines stand for their nodes and clients on a side.
func describe(injection Injection, words map[string]string, all ...run.Machine) string {
	list := func(machines []string) string {
		var texts []string
		for _, machine := range machines {
			if word := words[machine]; word != "" {
				machine += " (" + word + ")"
			}
			texts = append(texts, machine)
		}
		return strings.Join(texts, ", ")
	}
	var sides []string
	for _, side := range injection.Sides {
		sides = append(sides, list(run.ByZones(all, side)))
	}
	from, to := "", ""
	if len(sides) > 1 {
		from, to = sides[0], sides[1]
	}
	links := fmt.Sprintf(" between %s and %s", from, to)
	if injection.Everywhere {
		links = " everywhere"
	}
	files := ""
	if injection.Files != "" {
		files = " of " + injection.Files + "*"
	}
	survives := ""
	if injection.Survives != "" {
		survives = " (" + injection.Survives.Words() + ")"
	}
	var clients []string
	for _, operation := range injection.Operations {
		clients = append(clients, operation.Target)
	}
	return strings.NewReplacer(
		"{clients}", list(clients), "{value}", fmt.Sprint(valueOf(injection.Parameters)),
		"{machines}", list(injection.Machines), "{first}", list(injection.Machines[:min(1, len(injection.Machines))]),
		"{sides}", strings.Join(sides, " | "), "{from}", from, "{to}", to, "{links}", links,
		"{manner}", manner(injection),
		"{offset}", offsetWords(injection.Offset), "{drift}", fmt.Sprintf("%+g", injection.Drift),
		"{delay}", injection.Delay.String(),
		"{share}", percent(injection.Share), "{rate}", fmt.Sprint(injection.Rate),
		"{room}", fmt.Sprint(injection.Room),
		"{bits}", fmt.Sprint(injection.Bits), "{period}", injection.Period.String(), "{failpoint}", injection.Failpoint,
		"{call}", injection.Call, "{messages}", messageWords(injection.Parameters),
		"{files}", files, "{survives}", survives,
		"{site}", injection.Site, "{preemption}", preemptionWords(injection.Parameters),
	).Replace(injection.Kind.Fault().Words)
}

// manner describes a cut's connections, protocol, port, flapping and rejecting.
func manner(s Injection) string {
	text := ""
	if s.HalfOpen {
		text += " on the sender's own connections"
	}
	if s.UDP {
		text += " for UDP"
	}
	if s.Port != 0 {
		text += fmt.Sprintf(" on port %d", s.Port)
	}
	if s.Rejects {
		text += ", with resets"
	}
	if s.Period > 0 {
		text += fmt.Sprintf(", on and off every %v", s.Period)
	}
	return text
}

// preemptionWords describes the optional parameters of a preempt.
func preemptionWords(m scenarios.Parameters) string {
	text, sites := "", strings.Join(m.Sites(), ", ")
	switch {
	case m.Share > 0 && sites != "":
		text = fmt.Sprintf(" at %s of the sites in %s", percent(m.Share), sites)
	case m.Share > 0:
		text = fmt.Sprintf(" at %s of the sites", percent(m.Share))
	case sites != "":
		text = " at " + sites
	}
	if m.Delay > 0 {
		text += fmt.Sprintf(" for up to %v", m.Delay)
	}
	return text
}

// messageWords describes the messages that a fault hits.
func messageWords(m scenarios.Parameters) string {
	if m.Share > 0 && m.Share < 1 {
		return fmt.Sprintf("%s of the messages that match %s", percent(m.Share), m.Call)
	}
	return "each " + m.Call
}

func percent(share float64) string { return fmt.Sprintf("%.3g %%", share*100) }

// offsetWords returns "5s ahead" or "5s back".
func offsetWords(offset time.Duration) string {
	if offset < 0 {
		return (-offset).String() + " back"
	}
	return offset.String() + " ahead"
}

// describeUnresolved describes a fault whose roles could not be resolved.
func describeUnresolved(fault scenarios.Fault) string {
	if len(fault.Roles()) == 0 {
		return describe(Injection{Kind: fault.Kind, Everywhere: true, Parameters: fault.Parameters}, nil)
	}
	var roles []string
	for _, role := range fault.Roles() {
		roles = append(roles, string(role))
	}
	return string(fault.Kind) + " " + strings.Join(roles, ", ")
}
