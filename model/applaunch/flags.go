package applaunch

import "muster/model"

// Flags returns the flags of muster that give a run some applications, without their secrets. What only a file can
// set is left out.
func Flags(a model.Applications) (flags []string) {
	a = Hide(a)
	add := func(flag, value string) {
		if value != "" {
			flags = append(flags, flag, value)
		}
	}
	add("--service", a.Service)
	add("--provider", a.Provider)
	add("--consumer", a.Consumer)
	add("--consumer-list", a.List)
	if a.Request != nil {
		add("--request", a.Request.URL)
	}
	if a.GracePeriod != 0 {
		add("--grace-period", a.GracePeriod.String())
	}
	if a.RestartOnExit {
		flags = append(flags, "--restart-on-exit")
	}
	return flags
}
