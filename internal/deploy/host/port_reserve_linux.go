package host

import (
	"fmt"
	"io"
	"net"
)

// claim reserves a port so that no other benchctl process on this machine takes it. The
// reservation lasts until the returned Closer is closed or this process exits. It is an
// abstract Unix socket, so it leaves no file behind.
func claim(port int) (io.Closer, error) {
	return net.Listen("unix", fmt.Sprintf("@benchctl/port/%d", port))
}
