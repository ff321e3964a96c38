package scenarios

import (
	"errors"
	"fmt"
	"io/fs"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/model/run"
	"muster/model/spelling"
)

// Fault is a fault as a scenario states it, with roles for targets. Build one with a function such as [Isolate] or
// [Crash]. The kind decides which fields apply.
type Fault struct {
	Kind run.Kind `json:"kind"`
	// On holds the targets. It is empty for kinds with sides and for a heal.
	On []Role `json:"on,omitempty" single:"true" example:"[leader]"`
	// Sides are the sides of a partition, the source and destination of a cut, or the two ends of a link fault. A link
	// fault affects both directions, and all links if it has no sides.
	Sides [][]Role `json:"sides,omitempty" single:"true" example:"[[leader], [followers]]"`
	// Optional lets checker.Exercised hold although this fault is skipped or has no effect, as long as another has one.
	// The faults of a Draw are optional.
	Optional bool `json:"optional,omitempty"`
	// For is how long the fault lasts. Only a file may set it: [ReadFile] replaces it by a step that undoes this fault
	// and no other.
	For time.Duration `json:"for_ns,omitempty" also:"duration"`
	// Gap makes the fault hit its targets one at a time, in the order of On. It is the time from the end of each For to
	// the next target. Only a file may set it.
	Gap time.Duration `json:"gap_ns,omitempty"`
	// Turn is set by [ReadFile] in the steps of a fault with a Gap whose targets only the run knows.
	Turn *Turn `json:"turn,omitempty"`
	// ID names the fault for a later step. Undoes limits a step such as a heal to the fault with that ID.
	ID     string `json:"id,omitempty"`
	Undoes string `json:"undoes,omitempty"`
	Parameters
}

// Parameters are a fault's parameters. The kind decides which apply.
type Parameters struct {
	// Offset is the shift of a clock-offset, clock-jump or clock-strobe.
	Offset time.Duration `json:"offset_ns,omitempty"`
	// Drift is the rate of a clock-drift in parts per million. At 1000 a clock gains a millisecond a second.
	Drift float64 `json:"drift_ppm,omitempty" example:"100000 for a clock that is 10% fast"`
	// Delay is added in each direction by a slow-link or long-tail, and to each fsync by a slow-disk. For the kind
	// delay it is the goroutine's wait, and for a preempt the longest wait.
	Delay time.Duration `json:"delay_ns,omitempty"`
	// Share is a fraction from 0 to 1: of the packets or messages for their faults, of the calls for disk-errors, of
	// the processor that a slow-cpu leaves, and of the sites that a preempt makes slow at a time.
	Share float64 `json:"share,omitempty" example:"0.3 for 30%"`
	// Rate is the bandwidth of a narrow-link in bytes per second, each way.
	Rate int64 `json:"rate_bytes_per_second,omitempty" example:"125000 for 1 Mbit/s"`
	// Room is the free space that a full-disk leaves, in bytes.
	Room int64 `json:"room_bytes,omitempty" example:"4096 for 4 KiB"`
	// Bits is how many bits a bit-rot flips on each disk.
	Bits int `json:"bits,omitempty"`
	// Period is the cycle of a clock-strobe or a Flapping cut. The fault is active for half of it.
	Period time.Duration `json:"period_ns,omitempty"`
	// Rejects makes a cut answer with resets, as a firewall does, instead of dropping packets.
	Rejects bool `json:"rejects,omitempty"`
	// Port limits a cut to the packets from or to one port. With 0 it affects all.
	Port int `json:"port,omitempty"`
	// UDP limits a cut to datagrams.
	UDP bool `json:"udp,omitempty"`
	// HalfOpen limits the kind cut to the TCP connections that its source opens or has opened.
	HalfOpen bool `json:"half_open,omitempty"`
	// Failpoint names the defect to enable: "liveness/neverExpire". Term is its pingcap/failpoint expression:
	// "return(true)".
	Failpoint string `json:"failpoint,omitempty"`
	Term      string `json:"term,omitempty"`
	// Site says where goroutines are delayed: at a line ("store.go:88"), in a file ("raft.go"), or in a folder or
	// module ("github.com/hashicorp/raft"). A preempt may have several, separated by commas.
	Site string `json:"site,omitempty"`
	// Call selects system calls: by their kind ("sync"), also by a function on their stack ("sync in
	// storage.(*Log).Append"), or also by the hash of the whole stack ("sync in storage.(*Log).Append@3fa2c1d0").
	// A send may name a kind of message: "send to port 8848 (POST nacos)".
	Call string `json:"call,omitempty"`
	// Files limits a bit-rot to the files whose paths within the data folder begin with it: "member/wal/".
	Files string `json:"files,omitempty"`
	// Survives decides which unsynced changes outlast a crash.
	Survives run.Survival `json:"survives,omitempty"`
	// Weight is the value of a set-weight, and Threshold that of a set-threshold. Each may be 0, and is otherwise nil.
	Weight    *float64 `json:"weight,omitempty"`
	Threshold *float64 `json:"threshold,omitempty"`
}

// Undo returns the usual step that undoes all faults of a kind.
func Undo(kind run.Kind) Fault {
	if kind.Remedy().Has(run.HealsNetwork) {
		return Heal()
	}
	return Fault{Kind: kind.Remedy(), On: Side(Victims)}
}

// Roles returns all roles that a fault names.
func (f Fault) Roles() []Role { return slices.Concat(f.On, slices.Concat(f.Sides...)) }

// Validate checks the fault against a cluster's size. The machines in names count as valid roles too.
func (f Fault) Validate(nodes, spares int, names ...string) error {
	var wrong []error
	for _, mistake := range f.mistakes(nodes, spares, names...) {
		wrong = append(wrong, mistake.error)
	}
	return errors.Join(append(wrong, f.validateAddresses())...)
}

// mistakes returns the errors of Validate, except those in addresses, each with the key that it concerns.
func (f Fault) mistakes(nodes, spares int, names ...string) (wrong []partError) {
	add := func(key string, err error) {
		isRepeated := func(other partError) bool { return other.Error() == err.Error() }
		if err != nil && !slices.ContainsFunc(wrong, isRepeated) {
			wrong = append(wrong, partError{err, "fault." + key})
		}
	}
	kind := f.Kind.Fault()
	beyond := beyondLimits(reflect.ValueOf(f), "plan.fault", "")
	switch {
	case !f.Kind.Known():
		add("kind", unknownKind(f.Kind))
	case len(beyond) > 0:
		add("kind", fmt.Errorf("%s: %w", f.Kind, beyond[0].err))
		return wrong
	case f.Kind.HasOnly(run.DelaysGoroutine) && f.Site == "":
		add("kind", fmt.Errorf("%s: site is missing; give a file and a line, such as store.go:88, to delay a "+
			"goroutine, or use the kind %s to delay packets: %s", f.Kind, run.KindSlowLink, formOf(run.KindSlowLink)))
	case nodes < kind.Nodes:
		add("kind", fmt.Errorf("%s cannot run on %d nodes; it needs at least %d", f.Kind, nodes, kind.Nodes))
	default:
		add(targetsKey(kind), f.validateNames(kind.Names))
		add("kind", f.validateManner(kind))
		optional := slices.DeleteFunc(slices.Clone(kind.Optional), f.omits)
		for _, parameter := range slices.Concat(kind.Required, optional) {
			if err := f.check(parameter); err != nil {
				add(string(parameter), fmt.Errorf("%s: %w", f.Kind, err))
			}
		}
	}
	if f.For != 0 || f.Gap != 0 {
		add("for", fmt.Errorf("%s: only ReadFile turns For into a step; add the step that undoes the fault", f.Kind))
	}
	for _, role := range f.Roles() {
		if len(wrong) <= maxProblems && !slices.Contains(names, string(role)) {
			add("roles", f.validateRole(role, nodes+spares))
		}
	}
	add("roles", f.validateSides())
	add("turn", f.validateTurn(nodes+spares))
	return wrong
}

// validateRole checks one of the fault's roles against a cluster's size.
func (f Fault) validateRole(role Role, nodes int) error {
	kind := f.Kind.Fault()
	if err := role.validateOperand(kind); err != nil && f.Kind.IsOperation() {
		return err
	}
	if kind.Names == run.NamesClients || !f.Kind.Known() && role.namesInstances() {
		return nil
	}
	switch err := role.validate(f, nodes); {
	case err != nil && f.Kind == "":
		return err
	case err != nil:
		return fmt.Errorf("%s: %w", f.Kind, err)
	case role == All:
		return f.validateAll(kind)
	case role == Followers:
		return f.validateFollowers(kind, nodes)
	case role == Victims && f.Kind.Known() && !f.Kind.Ends():
		return fmt.Errorf("%s(%s): this role is valid only in a step that undoes a fault", f.Kind, Victims)
	}
	return nil
}

// validateFollowers refuses the uses of the role Followers that can never be resolved.
func (f Fault) validateFollowers(kind run.Fault, nodes int) error {
	hasNone := func(side []Role) bool { return !slices.Contains(side, Followers) }
	sides := slices.DeleteFunc(slices.Clone(f.Sides), hasNone)
	switch {
	case nodes == 1:
		return fmt.Errorf("%s: a single node has no %s", f.Kind, Followers)
	case kind.Names == run.NamesOne || kind.Family == run.MembershipFamily:
		return fmt.Errorf("%s cannot have the role %s; name single nodes", f.Kind, Followers)
	case len(sides) > 1:
		return fmt.Errorf("%s: only one side can be %s, which are all of them; write %s for one", f.Kind, Followers,
			Follower)
	}
	return nil
}

// validateSides refuses a partition that puts one numbered node on two sides.
func (f Fault) validateSides() error {
	if f.Kind != run.KindPartition {
		return nil
	}
	for i, side := range f.Sides {
		for _, role := range side {
			if number := role.number(nodePrefix); number > 0 && slices.Contains(slices.Concat(f.Sides[i+1:]...), role) {
				return fmt.Errorf("%s: n%d is on two sides; name it once, or on no side to let it reach all",
					f.Kind, number)
			}
		}
	}
	return nil
}

// validateAll refuses the uses of the role All that can never be resolved.
func (f Fault) validateAll(kind run.Fault) error {
	rests := 0
	for _, side := range f.Sides {
		if slices.Contains(side, All) || slices.Contains(side, Others) {
			rests++
		}
	}
	switch {
	case kind.Names == run.NamesOne || kind.Family == run.MembershipFamily:
		return fmt.Errorf("%s cannot have the role %s; name single nodes", f.Kind, All)
	case rests > 1 && kind.Names == run.NamesLinks:
		return fmt.Errorf("%s: only one side can be %s or %s; omit \"sides\" for all links", f.Kind, All, Others)
	case rests > 1:
		return fmt.Errorf("%s: only one side can be %s or %s; the sides must not share a node", f.Kind, All, Others)
	}
	return nil
}

// validateNames checks that the fault's targets have the form that its kind needs.
func (f Fault) validateNames(names run.Naming) error {
	sides := len(f.Sides)
	switch names {
	case run.NamesNobody:
		if len(f.Roles()) > 0 {
			return fmt.Errorf("%s has the targets %v, but must have none because it applies to all machines",
				f.Kind, f.Roles())
		}
		return nil
	case "", run.NamesMachines, run.NamesOne, run.NamesClients:
		switch {
		case len(f.On) == 0 && names == run.NamesClients:
			return fmt.Errorf("%s has no target; name a client in \"on\", such as e1", f.Kind)
		case len(f.On) == 0:
			return fmt.Errorf("%s has no target; name a role in \"on\"", f.Kind)
		case sides > 0:
			return fmt.Errorf("%s takes roles in \"on\", not \"sides\"", f.Kind)
		case names == run.NamesOne && len(f.On) > 1:
			return fmt.Errorf("%s has the roles %v, but must have exactly one", f.Kind, f.On)
		}
		return nil
	}
	switch {
	case len(f.On) > 0:
		return fmt.Errorf("%s has %v in \"on\", but takes only \"sides\"", f.Kind, f.On)
	case names == run.NamesSides && sides < 2:
		return fmt.Errorf("%s must have at least 2 sides, got %d", f.Kind, sides)
	case names == run.NamesDirection && sides != 2:
		return fmt.Errorf("%s must have 2 sides, source and destination, got %d", f.Kind, sides)
	case names == run.NamesLinks && sides != 0 && sides != 2:
		return fmt.Errorf("%s must have 2 sides, or none for all links, got %d", f.Kind, sides)
	}
	for i, side := range f.Sides {
		if len(side) == 0 {
			return fmt.Errorf("%s: side %d is empty; name a role", f.Kind, i+1)
		}
	}
	return nil
}

// validateManner returns an error if the fault has a parameter that is reserved for other kinds.
func (f Fault) validateManner(kind run.Fault) error {
	taken := slices.Concat(kind.Required, kind.Optional)
	switch {
	case f.Period != 0 && !kind.Cuts() && !slices.Contains(kind.Required, run.ParameterPeriod):
		return fmt.Errorf("%s cannot have a period; only cuts can be intermittent", f.Kind)
	case f.Period < 0 || f.Period%2 != 0:
		return fmt.Errorf("%s: period must be a positive, even number of nanoseconds, got %v", f.Kind, f.Period)
	case f.Port != 0 && !kind.Cuts():
		return fmt.Errorf("%s cannot have a port; only cuts can", f.Kind)
	case f.Port < 0:
		return fmt.Errorf("%s: port must be between 1 and 65535, got %d", f.Kind, f.Port)
	case f.UDP && !kind.Cuts():
		return fmt.Errorf("%s cannot have \"udp\"; only cuts can", f.Kind)
	case f.HalfOpen && f.Kind != run.KindCut:
		return fmt.Errorf("%s cannot have \"half_open\"; use the kind %s, which has a direction", f.Kind, run.KindCut)
	case f.HalfOpen && f.UDP:
		return fmt.Errorf("%s cannot have both \"half_open\", which limits it to TCP, and \"udp\"", f.Kind)
	case f.Rejects && !kind.Cuts():
		return fmt.Errorf("%s cannot have \"rejects\"; only cuts can", f.Kind)
	case f.Site != "" && !slices.Contains(taken, run.ParameterSite):
		return fmt.Errorf("%s cannot have a site; only %s and %s can", f.Kind, run.KindPreempt, run.KindDelay)
	}
	for _, parameter := range []run.Parameter{
		run.ParameterCall, run.ParameterFiles, run.ParameterSurvives, run.ParameterWeight, run.ParameterThreshold,
	} {
		if !f.omits(parameter) && !slices.Contains(taken, parameter) {
			return fmt.Errorf("%s cannot have %q; leave it out, or choose a kind that takes it", f.Kind, parameter)
		}
	}
	return nil
}

// omits reports whether an optional parameter is left out.
func (f Fault) omits(parameter run.Parameter) bool {
	return map[run.Parameter]bool{
		run.ParameterShare: f.Share == 0, run.ParameterDelay: f.Delay == 0, run.ParameterSite: f.Site == "",
		run.ParameterCall: f.Call == "", run.ParameterFiles: f.Files == "", run.ParameterSurvives: f.Survives == "",
		run.ParameterWeight: f.Weight == nil, run.ParameterThreshold: f.Threshold == nil,
	}[parameter]
}

// failpointName matches the name of a defect.
var failpointName = regexp.MustCompile(`^[a-z]+/[A-Za-z]+$`)

// check validates one parameter.
func (f Fault) check(parameter run.Parameter) error {
	switch {
	case parameter == run.ParameterOffset && f.Offset == 0:
		return errors.New("offset must not be 0")
	case parameter == run.ParameterDrift && (f.Drift == 0 || !(f.Drift > -1e6)):
		return fmt.Errorf("drift_ppm must be above -1000000 and not 0, got %v", f.Drift)
	case parameter == run.ParameterDelay && f.Delay <= 0:
		return fmt.Errorf("delay must be above 0, got %v", f.Delay)
	case parameter == run.ParameterDelay && f.Delay > time.Hour &&
		(f.Kind.Family() == run.SchedulingFamily || f.Call != ""):
		return fmt.Errorf("delay must be at most 1h, got %v", f.Delay)
	case parameter == run.ParameterShare && !(f.Share > 0 && f.Share <= 1):
		return fmt.Errorf("share must be above 0 and at most 1, got %v", f.Share)
	case parameter == run.ParameterShare && f.Share < 1e-6 && f.Kind.Has(run.SlowsCPU):
		return fmt.Errorf("share must be at least 0.000001, got %v", f.Share)
	case parameter == run.ParameterRate && f.Rate <= 0:
		return fmt.Errorf("rate_bytes_per_second must be above 0, got %d", f.Rate)
	case parameter == run.ParameterRoom && f.Room < 0:
		return fmt.Errorf("room_bytes must be 0 or more, got %d", f.Room)
	case parameter == run.ParameterBits && f.Bits <= 0:
		return fmt.Errorf("bits must be at least 1, got %d", f.Bits)
	case parameter == run.ParameterPeriod && f.Period <= 0:
		return fmt.Errorf("period must be above 0, got %v", f.Period)
	case parameter == run.ParameterFailpoint && !failpointName.MatchString(f.Failpoint):
		return fmt.Errorf("invalid failpoint %q; use a name such as liveness/neverExpire", f.Failpoint)
	case parameter == run.ParameterTerm && f.Term == "":
		return fmt.Errorf("%s needs a term, such as return(true)", f.Failpoint)
	case parameter == run.ParameterWeight && f.Weight == nil:
		return errors.New("weight is missing; give one from 0 to 10000")
	case parameter == run.ParameterThreshold && f.Threshold == nil:
		return errors.New("threshold is missing; give a share from 0 to 1")
	case parameter == run.ParameterWeight && !(*f.Weight >= 0):
		return fmt.Errorf("weight must be 0 or more, got %v", *f.Weight)
	case parameter == run.ParameterThreshold && !(*f.Threshold >= 0):
		return fmt.Errorf("threshold must be 0 to 1, got %v", *f.Threshold)
	case parameter == run.ParameterSurvives && !slices.Contains(run.Survivals, f.Survives):
		return fmt.Errorf("unknown survives %q: %s", f.Survives, spelling.Hint(f.Survives, run.Survivals))
	case parameter == run.ParameterSite:
		return f.checkSites()
	case parameter == run.ParameterCall:
		return f.checkCall()
	case parameter == run.ParameterFiles && (!fs.ValidPath(strings.TrimSuffix(f.Files, "/")) ||
		strings.ContainsAny(f.Files, "*?")):
		return fmt.Errorf("files must be the beginning of a path in the data folder, such as wal/, got %q", f.Files)
	}
	return nil
}
