// Package consul is the driver for Consul's key-value store. Each node of a deployed
// cluster is an agent in server mode.
//
// Deployed agents differ from the defaults for these reasons:
//   - Dead servers stay members, because removing one would change the quorum.
//   - Connections are unlimited, because all threads share one address.
//   - The default of session_ttl_min would rule out short sessions.
//   - The default of retry_interval, 30 s, would delay the start.
//
// Locks and ephemeral keys belong to Consul sessions without health checks, so that they survive the
// failure of a node. Consul expires a session after twice its TTL, so the TTL is half of the
// session timeout.
package consul
