package host

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
)

func TestPortsAreFreeAndOutsideEphemeralRange(t *testing.T) {
	l := NewLocal(About{Address: "127.0.0.1"}).(*local)
	ports, err := l.TakePorts(t.Context(), 50)
	if err != nil {
		t.Fatal(err)
	}
	defer l.ReleasePorts(ports...)
	seen := map[int]bool{}
	for _, port := range ports {
		if reservePort(port) {
			t.Errorf("port %d is given to somebody else too", port)
		}
		if claimed, err := claim(port); err == nil && runtime.GOOS == "linux" {
			claimed.Close()
			t.Errorf("another process may give port %d too", port)
		}
		if seen[port] || port < firstPort || port >= firstOutgoing() {
			t.Errorf("port %d among %v", port, ports)
		}
		seen[port] = true
	}
	if err := l.CheckPorts(t.Context(), ports...); err != nil {
		t.Error(err)
	}
	taken, err := l.listen(ports[0])
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	if err := l.CheckPorts(t.Context(), ports...); err == nil || !strings.Contains(err.Error(), fmt.Sprintf("port %d has been taken by another process", ports[0])) {
		t.Errorf("CheckPorts: %v", err)
	}
	if err := l.Close(); err != nil {
		t.Error(err)
	}
	if !reservePort(ports[0]) {
		t.Errorf("port %d was released and is not to be had", ports[0])
	}
	release(ports[0])
}
