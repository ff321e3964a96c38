package fit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/model"
	"muster/model/run"
	"muster/registries"
	"muster/scenarios"
)

// tune applies a fitted scenario's settings and its clients' choices. It removes and names what has no effect, and
// moves the bounds that the rest decides. written holds the bounds that must stay. fromFile is set if the settings
// include those of a server's file.
func tune(
	d system.Description, scenario scenarios.Scenario, written history.Bounds, fromFile bool,
) (scenarios.Scenario, []run.Omission, error) {
	t := &tuner{d: d, scenario: scenario, written: written, system: d.Server.Name}
	t.dropChoices()
	t.noteAmbiguousScripts()
	effect, err := Assess(d, t.scenario)
	if err != nil {
		return t.scenario, nil, fmt.Errorf("%s: %w", cmp.Or(scenario.File, scenario.Name), err)
	}
	t.effect = effect
	t.keepsSilent = effect.Keeps && hasHeartbeats(t.scenario.Load)
	t.revokeGrants()
	t.dropIgnoredSettings(fromFile)
	t.dropVariety()
	t.fitLease()
	t.fitUnhealthyAfter()
	if err := t.moveBounds(); err != nil {
		return t.scenario, nil, err
	}
	t.grantKeptServices()
	t.grantKeptInstances()
	return t.scenario, t.omitted, nil
}

// tuner holds a scenario while tune changes it.
type tuner struct {
	d        system.Description
	scenario scenarios.Scenario
	written  history.Bounds
	// system is the name of the system in messages.
	system string
	// effect is what the scenario's settings do to the system.
	effect registries.Effect
	// keepsSilent is set if the system may keep an instance of this load after its heartbeats have stopped.
	keepsSilent bool
	omitted     []run.Omission
}

func (t *tuner) notApplied(what, why string) {
	t.omitted = append(t.omitted, run.Omission{Kind: run.NotApplied, What: what, Why: why})
}

func (t *tuner) notChecked(what, why string) {
	t.omitted = append(t.omitted, run.Omission{Kind: run.NotChecked, What: what, Why: why})
}

// judges reports whether a scenario expects a verdict for any of the properties.
func judges(scenario scenarios.Scenario, properties ...verdict.Property) bool {
	return slices.ContainsFunc(properties, func(p verdict.Property) bool { return scenario.Expect[p] != "" })
}

// noteAmbiguousScripts says so if the scripts keep the checkers from judging lists.
func (t *tuner) noteAmbiguousScripts() {
	if facts.AmbiguousScripts(t.scenario.Load.Scripted) && !judges(t.scenario, verdict.AsWritten, verdict.NoLoss) {
		t.notChecked("the lists' instances",
			"scripts mix kinds of instance in a service, share an address, or repeat a registration over gRPC")
	}
}

// dropIgnoredSettings removes the settings that have no effect, and names those whose effect muster cannot check.
func (t *tuner) dropIgnoredSettings(fromFile bool) {
	cluster := &t.scenario.Cluster
	effect := t.effect
	predictsNacos := cluster.AsNacos || fromFile
	for _, setting := range slices.Sorted(maps.Keys(effect.Ignored)) {
		why := effect.Ignored[setting]
		if predictsNacos {
			why = cmp.Or(notImitated(t.d, t.scenario, setting), why)
		}
		t.notApplied(setting, why)
	}
	if len(effect.Ignored) > 0 {
		cluster.Settings = effect.Applied.Settings
		cluster.Arguments = effect.Applied.Arguments
	}
	for _, setting := range effect.Unchecked {
		t.notChecked(setting,
			"muster does not know this setting, and "+t.system+" would ignore a wrong name without an error")
	}
	for _, setting := range slices.Sorted(maps.Keys(effect.Uncertain)) {
		t.notChecked(setting, effect.Uncertain[setting])
	}
}

// hasHeartbeats reports whether any instance of a load may depend on heartbeats. One that was registered over gRPC
// does not, because it ends with its connection.
// If nodes keep silent instances and a script uses HTTP in a gRPC load, neither protocol's expiry has a deadline.
func hasHeartbeats(load model.Load) bool {
	needsHeartbeats := func(c model.Scripted) bool {
		hasInstance := c.Ephemeral && c.Number != 0
		mayRegister := hasInstance || c.Sends()
		return mayRegister && c.Protocol != model.GRPC
	}
	return load.Protocol != model.GRPC || slices.ContainsFunc(load.Scripted, needsHeartbeats)
}

// whyNoLease explains why the clients' leases have no effect on a system that keeps silent instances.
func (t *tuner) whyNoLease() string {
	if t.effect.MaxLease > 0 {
		return fmt.Sprintf("%s removes every silent instance after %v with these settings", t.system, t.effect.MaxLease)
	}
	return t.system + " removes no silent instance with these settings"
}

// dropVariety switches off the options of the load that the settings defeat.
func (t *tuner) dropVariety() {
	switchOff := func(option *bool, field, why string) {
		if *option {
			t.notApplied("load.variety."+field, why)
			*option = false
		}
	}
	variety := &t.scenario.Load.Variety
	if t.keepsSilent {
		switchOff(&variety.Leases, "leases", t.whyNoLease())
	}
	if t.effect.ShortMetadata {
		why := t.system + " refuses such long metadata with these settings"
		switchOff(&variety.Extremes, "extremes", why)
		switchOff(&variety.Ballast, "ballast", why)
	}
}

// fitLease says so if the clients will not get the lease that they ask for. With Nacos's protocols it also removes the
// request, because the checkers would believe the lease in an instance's metadata.
func (t *tuner) fitLease() {
	load := &t.scenario.Load
	effect := t.effect
	switch {
	case t.keepsSilent && t.d.Can.SpeakNacos && load.Lease > 0:
		t.notApplied(fieldLease, t.whyNoLease())
		load.Lease = 0
	case effect.MaxLease > 0 && load.Lease > effect.MaxLease:
		t.notApplied(fieldLease,
			fmt.Sprintf("%s removes a silent instance after at most %v", t.system, effect.MaxLease))
	case effect.Lease > 0 && load.Lease > 0 && effect.Lease != load.Lease:
		t.notApplied(fieldLease, fmt.Sprintf("%s grants a lease of %v with its settings", t.system, effect.Lease))
		if t.d.Can.SpeakNacos {
			load.Lease = 0
		}
	case !t.d.Can.SpeakNacos && load.EphemeralClients > 0 && load.Lease == 0 && effect.Lease > t.d.Timers.Lease:
		t.notApplied(fmt.Sprintf("the clients' lease of %v", t.d.Timers.Lease),
			fmt.Sprintf("%s raises it to %v with its settings", t.system, effect.Lease))
	}
}

// fitUnhealthyAfter removes the clients' timeouts if the settings impose one on all instances.
func (t *tuner) fitUnhealthyAfter() {
	load := &t.scenario.Load
	imposed := t.effect.UnhealthyAfter
	if imposed <= 0 {
		return
	}
	if load.UnhealthyAfter > 0 && load.UnhealthyAfter != imposed {
		t.notApplied(fieldUnhealthy, fmt.Sprintf("%s has a limit of %v for all instances", t.system, imposed))
	}
	load.Lease = 0
	load.UnhealthyAfter = 0
}

// moveBounds derives the bounds from the settings and the clients' choices that remain. Harsh settings move no
// bound: the allowances for small sizes suit any load, and would hide late lists under the catalog's light ones.
func (t *tuner) moveBounds() error {
	effect, err := Assess(t.d, withUsualSizes(t.d, t.scenario))
	if err != nil {
		return err
	}
	if t.d.Can.AwaitNodes {
		effect.Startup = 0
	}
	if !t.d.Can.SpeakNacos { // the instances of Nacos carry their lease, and only some clients ask for it
		effect.Lease = cmp.Or(effect.Lease, t.scenario.Load.Lease)
	}
	if effect.Warmup > 0 && mayStartWithoutPeer(t.scenario) {
		effect.Recovery += effect.Warmup
		grant(&t.scenario, verdict.ColdStart, verdict.Available)
	}
	t.scenario.Bounds = Bounds(t.scenario, effect, t.written)
	on := SystemOf(t.d, t.scenario)
	on.IsTuned = true
	t.scenario = t.scenario.Scheduled(on)
	return nil
}

// grantKeptServices grants the tolerance for empty services, if the settings may keep them.
func (t *tuner) grantKeptServices() {
	isNeeded := t.effect.KeepsServices && t.written.EmptyService == 0
	if isNeeded && grant(&t.scenario, verdict.KeptServices) && judges(t.scenario, verdict.Services) {
		t.notChecked("the removal of empty services", t.system+" may keep them with these settings")
	}
}

// grantKeptInstances grants a tolerance for silent instances, if the settings may keep them.
func (t *tuner) grantKeptInstances() {
	tolerance := verdict.NoExpiry
	written := t.written.RemovedAfter
	if !t.d.Can.SpeakNacos || t.effect.Differs || t.scenario.Load.Protocol == model.GRPC {
		tolerance = verdict.SuspendedExpiry
		written = t.written.ExpirySlack
	}
	if t.keepsSilent && written == 0 && grant(&t.scenario, tolerance, verdict.NoGhost, verdict.Expiry) {
		t.noteSilentInstances()
	}
}

// noteSilentInstances says why the removal of silent instances is not judged. It is still judged if all nodes have a
// maximum lease that can end within the run.
func (t *tuner) noteSilentInstances() {
	const removal = "the removal of silent instances"
	load := t.scenario.Load
	maxLease := t.effect.MaxLease
	firstDue := firstSilence(load) + maxLease + t.scenario.Bounds.OrDefaults().ExpirySlack
	leaseIsNamed := slices.ContainsFunc(t.omitted, func(o run.Omission) bool { return o.What == fieldLease })
	switch {
	case load.Protocol == model.GRPC:
		t.notChecked(removal,
			t.system+" may keep those of HTTP scripts with these settings, and both protocols share expiry_slack")
	case maxLease <= 0 || t.effect.Differs:
		t.notChecked(removal, t.system+" may keep them with these settings; the figure dead_listed says for how long")
	case firstDue >= t.scenario.Lasts:
		t.notChecked(removal,
			fmt.Sprintf("%s keeps them for %v with these settings, which is beyond the run's end", t.system, maxLease))
	case !leaseIsNamed:
		t.notApplied("the clients' lease", t.whyNoLease())
	}
}

// firstSilence returns the earliest time at which a load lets a client fall silent. Without a planned silence, or with
// scripts, that is when the clients start.
func firstSilence(load model.Load) time.Duration {
	if len(load.Silences) == 0 || len(load.Scripted) > 0 {
		return load.WarmUp
	}
	return slices.MinFunc(load.Silences, func(a, b model.Silence) int { return cmp.Compare(a.From, b.From) }).From
}

// The clients' choices that a system may ignore.
const (
	fieldLease     = "load.lease"
	fieldUnhealthy = "load.unhealthy_after"
)

// dropChoices removes the choices that a system's clients do not have.
func (t *tuner) dropChoices() {
	load := &t.scenario.Load
	onlyGRPC := load.Protocol == model.GRPC && !load.Mixed()
	const noTimeouts = "over gRPC an instance lives as long as its connection"
	if onlyGRPC && load.Lease > 0 {
		t.notApplied(fieldLease, noTimeouts)
		load.Lease = 0
	}
	neverUnhealthy := onlyGRPC || !t.d.Can.SpeakNacos
	if load.UnhealthyAfter > 0 && neverUnhealthy {
		why := noTimeouts
		if !t.d.Can.SpeakNacos {
			why = "the instances of " + t.system + " are healthy until their lease ends"
		}
		t.notApplied(fieldUnhealthy, why)
		load.UnhealthyAfter = 0
	}
	if onlyGRPC && load.Retry != (model.Retry{}) {
		t.notApplied("load.retry", "a gRPC connection reconnects and repeats its writes as Nacos's SDK does")
		load.Retry = model.Retry{}
	}
	if !t.d.Design.KeepsMarkers && load.MarkerTTL > 0 {
		t.notApplied("load.marker_ttl", t.system+" keeps no markers of expired instances")
		load.MarkerTTL = 0
	}
	if !t.d.Design.LongPolls && load.WatchWait > 0 {
		t.notApplied("load.watch_wait", "these clients send no blocking queries")
		load.WatchWait = 0
	}
	if !t.d.Design.ReplacesLeases && load.Etcd != (model.EtcdClient{}) {
		t.notApplied("load.etcd", "these clients do not use etcd's library")
		load.Etcd = model.EtcdClient{}
	}
}
