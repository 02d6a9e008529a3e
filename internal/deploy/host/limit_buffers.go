package host

// The socket buffers, in bytes, that Linux gives a connection with little traffic at Ethernet's MTU of 1,500.
// It sizes them by the MTU, so loopback's 65,536 makes a send buffer over fifty times as large.
const (
	EthernetSendBuffer    = 69_120
	ethernetReceiveBuffer = 131_072
)
