package node

import (
	"muster/nodes/distro"
	"muster/nodes/liveness"
	"muster/nodes/membership"
	"muster/nodes/push"
	"muster/nodes/registry"
)

// What a profile settles beyond what registry and httpapi are told of it.

// pushes is how the profile writes what is pushed over UDP.
func (o Options) pushes(state *registry.Registry) push.Format {
	if o.Profile == registry.Nacos1 {
		return push.UDPList(state)
	}
	return push.UDP(state)
}

// membership is what makes a member DOWN.
func (o Options) membership(config membership.Config) membership.Config {
	config.DownWhenRefused = o.Profile == registry.Nacos1
	return config
}

// liveness is when the profile checks instances.
func (o Options) liveness(options liveness.Options) liveness.Options {
	if o.Profile == registry.Nacos1 {
		options.Since = options.Registry.ServiceSince
	}
	return options
}

// distro is what the profile compares.
func (o Options) distro(config distro.Config) distro.Config {
	config.Lists = o.Profile == registry.Nacos1
	return config
}
