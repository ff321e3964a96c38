// Package probe runs health checks on persistent instances (Nacos: naming/healthcheck/v2). The cluster's settings
// select TCP (the default), HTTP, MYSQL or NONE.
//
// A new client is checked at once and then every 2 to 7 s. Quick checks move the interval towards the switches'
// minimum, and failures towards their maximum. A refused connection makes an instance unhealthy at once. Other
// failures, and recovery, need healthCheckTimes (3) results in a row.
//
// Only the responsible node checks an instance. Changes go through Raft, so all nodes agree. In a partition both sides
// may check, but only the side with a leader can record a change.
//
// This package must not know who reads the health. Ephemeral instances belong to package liveness.
package probe
