// Package liveness tracks the heartbeats of ephemeral instances. It marks silent instances unhealthy and later removes
// them (Nacos: naming/healthcheck/heartbeat, ClientBeatCheckTaskV2 and ClientBeatProcessorV2).
//
// Only the responsible node checks a client, unless the nodes disagree on who that is: then all do. A check uses the
// monotonic clock, so a wall clock jump expires nothing. A node that begins to check a client, or was paused, must
// itself observe a full unhealthy timeout of silence before it acts. Earlier silence counts only towards the removal,
// and not at all if it lies before the end of a pause. Nacos does not wait and removes healthy instances. During a
// dispute, and just after one, a node also allows for heartbeats that its peers have yet to report.
//
// In Nacos 1.x, heartbeats are not replicated, and each service is checked every five seconds from its creation
// (Options.Since). Here peers learn of heartbeats and wait, in that profile too, unless they imitate Nacos.
//
// Package httpapi passes in the heartbeats. This package must not know how they arrive or how state is stored and
// replicated.
package liveness
