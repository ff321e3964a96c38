package registry

import "time"

// Switches holds the cluster-wide settings that an operator changes at run time (Nacos: SwitchDomain, replicated as
// naming_persistent_service). Some have no effect here. They are stored so that tools read back what they wrote.
type Switches struct {
	// ClientBeatInterval is the interval that a heartbeat's response asks for, in ms.
	ClientBeatInterval int64 `json:"clientBeatInterval"`
	// DefaultPushCacheMillis is the cacheMillis of a list.
	DefaultPushCacheMillis int64 `json:"defaultPushCacheMillis"`
	// HealthCheckEnabled lets instances turn unhealthy and expire when their heartbeats stop.
	HealthCheckEnabled bool `json:"healthCheckEnabled"`
	// LightBeatEnabled is passed to clients in a heartbeat's response.
	LightBeatEnabled bool `json:"lightBeatEnabled"`
	// DefaultInstanceEphemeral is the kind of an instance whose registration does not say.
	DefaultInstanceEphemeral bool `json:"defaultInstanceEphemeral"`
	// DistroEnabled divides responsibility among the nodes. If it is false, every node is responsible for everything.
	DistroEnabled bool `json:"distroEnabled"`

	AutoChangeHealthCheckEnabled bool         `json:"autoChangeHealthCheckEnabled"`
	CheckTimes                   int          `json:"checkTimes"`
	DefaultCacheMillis           int64        `json:"defaultCacheMillis"`
	DisableAddIP                 bool         `json:"disableAddIP"`
	DistroThreshold              float32      `json:"distroThreshold"`
	EnableAuthentication         bool         `json:"enableAuthentication"`
	EnableStandalone             bool         `json:"enableStandalone"`
	HTTPHealth                   HealthParams `json:"httpHealthParams"`
	// LimitedURLs and Masters are shared: replace them, never modify them.
	LimitedURLs map[string]int `json:"limitedUrlMap"`
	Masters     []string       `json:"masters"`
	MySQLHealth HealthParams   `json:"mysqlHealthParams"`
	// OverriddenServerStatus is nil until somebody sets it.
	OverriddenServerStatus                  *string      `json:"overriddenServerStatus"`
	PushCSharpVersion                       string       `json:"pushCSharpVersion"`
	PushCVersion                            string       `json:"pushCVersion"`
	PushEnabled                             bool         `json:"pushEnabled"`
	PushGoVersion                           string       `json:"pushGoVersion"`
	PushJavaVersion                         string       `json:"pushJavaVersion"`
	PushPythonVersion                       string       `json:"pushPythonVersion"`
	SendBeatOnly                            bool         `json:"sendBeatOnly"`
	ServerStatusSynchronizationPeriodMillis int64        `json:"serverStatusSynchronizationPeriodMillis"`
	ServiceStatusSynchronizationPeriod      int64        `json:"serviceStatusSynchronizationPeriodMillis"`
	TCPHealth                               HealthParams `json:"tcpHealthParams"`
}

// HealthParams bounds the interval of a health check. Max and Min are in ms. Factor is the weight of the previous
// interval.
type HealthParams struct {
	Max    int     `json:"max"`
	Min    int     `json:"min"`
	Factor float32 `json:"factor"`
}

// DefaultSwitches returns the switches of a new cluster.
func DefaultSwitches() Switches {
	return Switches{
		AutoChangeHealthCheckEnabled: true, CheckTimes: 3, ClientBeatInterval: 5000, DefaultCacheMillis: 3000,
		DefaultInstanceEphemeral: true, DefaultPushCacheMillis: 10000, DistroEnabled: true, DistroThreshold: 0.7,
		EnableStandalone: true, HealthCheckEnabled: true, LightBeatEnabled: true,
		LimitedURLs: map[string]int{}, PushEnabled: true,
		HTTPHealth:    HealthParams{Max: 5000, Min: 500, Factor: 0.85},
		TCPHealth:     HealthParams{Max: 5000, Min: 1000, Factor: 0.75},
		MySQLHealth:   HealthParams{Max: 3000, Min: 2000, Factor: 0.65},
		PushGoVersion: "0.1.0", PushJavaVersion: "0.1.0", PushPythonVersion: "0.4.3",
		PushCVersion: "1.0.12", PushCSharpVersion: "0.9.0",
		ServerStatusSynchronizationPeriodMillis: 2000, ServiceStatusSynchronizationPeriod: 5000,
	}
}

// Switches returns the current switches.
func (r *Registry) Switches() Switches {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.switches
}

// LongestCheckInterval returns the longest interval of health checks that the switches have allowed since the start.
func (r *Registry) LongestCheckInterval() time.Duration {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return max(r.longestInterval, r.switches.longestInterval())
}

func (s Switches) longestInterval() time.Duration {
	return time.Duration(max(s.TCPHealth.Min, s.TCPHealth.Max, s.HTTPHealth.Min, s.HTTPHealth.Max, s.MySQLHealth.Min,
		s.MySQLHealth.Max)) * time.Millisecond
}

// setSwitches replaces the switches and releases held pushes.
func (r *Registry) setSwitches(switches Switches) {
	r.appliedCommands++ // RestorePersistent comes here too
	r.longestInterval = max(r.longestInterval, r.switches.longestInterval())
	r.switches = switches
	if switches.PushEnabled {
		r.resumePushes()
	}
}
