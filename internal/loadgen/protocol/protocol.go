// Package protocol defines the protocol between benchctl and its plugins: the handshake,
// the JSON documents, and the encoding and decoding of every message of a run. Both
// directions are kept together, so that the two sides cannot disagree about a field.
//
// It also holds the rules that both sides apply, such as the comparison of their clocks and the choice of a native lock.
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
