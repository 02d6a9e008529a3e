package driver

// OptionConnections names the option of a [ConnectionSharer]. It is an [Int]. The value 0 gives each
// session a connection of its own. The default is 0. In a driver that was first released without
// the option, the default is empty, so that its history continues.
const OptionConnections = "connections"

// CapabilitySharedConnections belongs to a driver that is a [ConnectionSharer].
const CapabilitySharedConnections = Capability("shared-connections")

// A ConnectionSharer is a driver whose client library is meant to be shared by the threads of a process.
//
// The driver declares [OptionConnections]. If its value N is positive, session number i uses connection
// i modulo N, and the N connections are spread over the endpoints. The setup's [Guarantees] then have
// Connections 0 and SharedConnections N, and Lacks lists whatever cannot work on a shared connection.
type ConnectionSharer interface {
	// SharesConnections is never called. It states that the option has this meaning.
	SharesConnections()
}
