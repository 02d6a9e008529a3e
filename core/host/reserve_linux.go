package host

import (
	"fmt"
	"io"
	"net"
)

// claim reserves a port against other benchctl processes on this machine, until the result
// is closed or this process exits. The reservation is an abstract Unix socket, so it
// leaves no file behind.
func claim(port int) (io.Closer, error) {
	return net.Listen("unix", fmt.Sprintf("@benchctl/port/%d", port))
}
