package fit

import (
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/model"
	"muster/model/run"
	"muster/registries"
	"muster/scenarios"
)

// This file makes the clients of a scenario with objectives use the defaults of the registry's library, and names the
// options in which they still differ. It also decides the read modes of every scenario.

// takesLibraryDefaults reports whether a scenario's clients get the library's defaults.
func takesLibraryDefaults(s scenarios.Scenario) bool { return s.HasObjectives() && !s.IsReproducer() }

// defaultRead returns the mode in which the system's library looks up a service.
func defaultRead(d system.Description) model.ReadMode {
	switch library := d.Clients.Library; {
	case library != nil && library.Read != "":
		return library.Read
	case d.Design.Linearizable && !d.Can.SpeakNacos:
		return model.ReadLinearizable
	}
	return model.ReadLocal
}

// writtenReads returns the modes that the user has chosen for ephemeral services, or nil. The catalog's read_modes
// cover only persistent services. So do those of a complete file without objectives, which must repeat its run.
func writtenReads(s scenarios.Scenario) []model.ReadMode {
	isVaried := slices.ContainsFunc(s.Varied.Values, func(v run.Value) bool {
		return strings.HasPrefix(v.Field, fieldReadModes)
	})
	coversAll := s.HasDefaults() || takesLibraryDefaults(s) || isVaried
	switch {
	case len(s.Load.EphemeralReadModes) > 0:
		return s.Load.EphemeralReadModes
	case coversAll && !s.IsDefault(fieldReadModes):
		return s.Load.ReadModes
	}
	return nil
}

// toLibrary gives a scenario with objectives the library's defaults where it has no choice of its own. It leaves every
// scenario only read modes that the system's clients have.
func toLibrary(d system.Description, s scenarios.Scenario) (scenarios.Scenario, error) {
	load := &s.Load
	load.EphemeralReadModes = writtenReads(s)
	if takesLibraryDefaults(s) && !d.Can.SpeakNacos {
		useDefaults(d, &s)
	}
	load.ReadModes = offered(d, load.ReadModes)
	load.EphemeralReadModes = offered(d, load.EphemeralReadModes)
	hasChoice := d.Design.Linearizable && !d.Can.SpeakNacos
	if !hasChoice {
		load.EphemeralReadModes = nil
	}
	return s, nil
}

// useDefaults sets the options that a scenario leaves open to the library's defaults.
func useDefaults(d system.Description, s *scenarios.Scenario) {
	load := &s.Load
	usual := []model.ReadMode{defaultRead(d)}
	if len(load.EphemeralReadModes) == 0 {
		load.EphemeralReadModes = usual
	}
	isOpen := len(load.ReadModes) == 0 || s.IsDefault(fieldReadModes)
	expectsByDefault := s.IsDefault("expect") && !s.ExpectsAsBuiltIn()
	needsLinearizable := !expectsByDefault && judges(*s, verdict.Linearizable)
	if isOpen && usual[0] == model.ReadLeader && !needsLinearizable {
		load.ReadModes = usual
		s.Expect = s.Expect.Without(verdict.Linearizable)
	}
	if d.Design.ReplacesLeases && load.Etcd.RequireLeader == nil {
		load.Etcd.RequireLeader = new(false)
	}
}

// offered replaces model.ReadLeader by the next stronger mode, unless the system has it.
func offered(d system.Description, modes []model.ReadMode) []model.ReadMode {
	modes = slices.Clone(modes)
	for i, mode := range modes {
		if mode == model.ReadLeader && defaultRead(d) != model.ReadLeader {
			modes[i] = model.ReadLinearizable
		}
	}
	return modes
}

// libraryReasons explains what toLibrary leaves out.
func libraryReasons() reasons {
	return reasons{"": "the library's default reads are not linearizable; set load.read_modes to [linearizable]"}
}

// looksUp reports whether the load's clients query ephemeral or persistent services.
func looksUp(load model.Load, ephemeral bool) bool {
	clients := load.PersistentClients
	if ephemeral {
		clients = load.EphemeralClients
	}
	return clients > 0 && load.OperationsPerSecond > 0 && load.ReadShare > 0
}

// usedReads returns the modes of all look-ups of a load, sorted.
func usedReads(load model.Load) (modes []model.ReadMode) {
	for _, ephemeral := range []bool{true, false} {
		if looksUp(load, ephemeral) {
			modes = append(modes, load.ReadModesOf(ephemeral)...)
		}
	}
	slices.Sort(modes)
	return slices.Compact(modes)
}

// unusedReads names the modes that the user has chosen, if no look-up of the fitted scenario uses them.
func unusedReads(d system.Description, written scenarios.Scenario, fitted model.Load) (all []run.Omission) {
	add := func(field string, asked, used []model.ReadMode) {
		isUsed := func(mode model.ReadMode) bool { return slices.Contains(used, mode) }
		if unused := slices.DeleteFunc(slices.Clone(asked), isUsed); len(unused) > 0 {
			why := "these calls use the mode " + joinModes(used) + ", because " + d.Server.Name +
				" offers no " + joinModes(unused) + " reads for them"
			all = append(all, run.Omission{Kind: run.NotApplied, What: field, Why: why})
		}
	}
	if looksUp(fitted, true) {
		add(fieldEphemeralReadModes, written.Load.EphemeralReadModes, fitted.ReadModesOf(true))
	}
	switch {
	case looksUp(fitted, false) && !written.IsDefault(fieldReadModes):
		add(fieldReadModes, written.Load.ReadModes, fitted.ReadModesOf(false))
	case looksUp(fitted, true) && len(written.Load.EphemeralReadModes) == 0:
		add(fieldReadModes, writtenReads(written), fitted.ReadModesOf(true))
	}
	return all
}

func joinModes(modes []model.ReadMode) string {
	var names []string
	for _, mode := range modes {
		names = append(names, string(mode))
	}
	return strings.Join(names, " and ")
}

// changedOptions names the options in which the clients of a fitted scenario differ from the library's defaults.
func changedOptions(d system.Description, s scenarios.Scenario) (all []run.Omission) {
	hasSDK := takesSDK(d, s)
	if s.Cluster.AsNacos {
		d = realNacos()
	}
	add := func(o registries.LibraryOption, why string) {
		if o.Value != o.Default {
			isDetail := o.Name != fieldReadModes // stale answers make a met objective weaker than it looks
			all = append(all, run.Omission{Kind: run.Changed, What: describeOption(o), Why: why, OfDefault: isDetail})
		}
	}
	load := s.Load
	used := usedReads(load)
	if len(used) > 0 && !d.Can.SpeakNacos {
		why := "the library's default"
		if slices.Contains(used, model.ReadLocal) {
			why += "; the mode local needs no quorum, and may be stale"
		}
		usual := string(defaultRead(d))
		add(registries.LibraryOption{Name: fieldReadModes, Value: joinModes(used), Default: usual}, why)
	}
	library := d.Clients.Library
	if library == nil || library.Options == nil {
		return all
	}
	watches := load.Subscribers+load.Variety.Consumers > 0 || load.Variety.Subscribing
	for _, o := range library.Options(load) {
		switch {
		case o.OfLookUps && len(used) == 0:
		case o.OfWatches && !watches:
		case hasSDK && slices.Contains(sdkFields, o.Name): // see keptFromSDK
		default:
			add(o, "muster's client differs from the defaults of "+library.Name)
		}
	}
	return all
}

func describeOption(o registries.LibraryOption) string {
	return o.Name + "=" + o.Value + " instead of " + o.Default
}
