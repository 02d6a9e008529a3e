// Package protocol defines the protocol between benchctl and its plugins: the handshake,
// the JSON documents, and the encoding and decoding of every message of a run. Both
// directions are kept together, so that the two sides cannot disagree about a field.
//
// The protobuf messages are in driverpb. core/protocol/README.md is the full
// specification.
package protocol

// The handshake between benchctl and a plugin.
const (
	Version     = 1
	CookieKey   = "BENCHCTL_PLUGIN"
	CookieValue = "driver"
	// PluginName is the one service a plugin dispenses.
	PluginName = "driver"
	// Frames is the transport that a plugin without an engine uses instead of gRPC: see
	// plugins/pymap/frames.md. The environment variable FramesVariable passes the plugin's
	// address to its engine process.
	Frames         = "frames"
	FramesVariable = "BENCHCTL_FRAMES"
	// BinaryPrefix is the prefix of every plugin binary's name.
	BinaryPrefix = "benchctl-plugin-"
)

// CannotServe is the prefix of a plugin's last line of output when the plugin exits
// because its driver is invalid.
const CannotServe = "cannot serve: "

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

// RecipeTimeouts is the time limit of a multi-request operation, as a multiple of the
// operation timeout. Such operations wait for other sessions.
const RecipeTimeouts = 12
