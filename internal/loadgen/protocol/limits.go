package protocol

// Limits of a setup. Each thread has a session, and no coordination store serves more
// sessions than MaxThreads.
const (
	MaxThreads = 1_000_000
	MaxNodes   = 1000
	MaxPorts   = 100 // per node
)

// MaxMessage is the maximum size of a message in bytes, in either direction.
const MaxMessage = 64 << 20

// Window is the HTTP/2 flow-control window, in bytes: large enough that the
// stream of chunks does not wait for a round trip.
const Window = 16 << 20
