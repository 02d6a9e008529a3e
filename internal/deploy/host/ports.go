package host

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

// reservations holds the ports that this process has reserved.
var reservations = struct {
	sync.Mutex
	claims map[int]io.Closer
}{claims: map[int]io.Closer{}}

// reservePort reserves a port for the caller, and reports false if it is already reserved.
func reservePort(port int) bool {
	reservations.Lock()
	defer reservations.Unlock()
	if reservations.claims[port] != nil {
		return false
	}
	claimed, err := claim(port)
	if err != nil {
		return false
	}
	reservations.claims[port] = claimed
	return true
}

// release releases ports that no node will use again.
func release(ports ...int) {
	reservations.Lock()
	defer reservations.Unlock()
	for _, port := range ports {
		if claimed := reservations.claims[port]; claimed != nil {
			_ = claimed.Close() // the socket only marks a reservation, so no data can be lost
			delete(reservations.claims, port)
		}
	}
}

// TakePorts avoids the ephemeral port range, because an outgoing connection could take
// such a port while a node restarts.
func (l *local) TakePorts(_ context.Context, n int) ([]int, error) {
	if net.ParseIP(l.About().Address).IsLoopback() {
		if err := prereq.Loopback(); err != nil { // listening may succeed, but nothing could connect
			return nil, err
		}
	}
	var listeners []net.Listener
	defer func() {
		for _, l := range listeners {
			l.Close()
		}
	}()
	var ports []int
	for tries := 0; len(ports) < n; tries++ {
		// Try random ports below the ephemeral range, unless too few are there or too many tries have failed.
		if end := firstOutgoing(); tries < 10*n+100 && end > firstPort+10*n {
			// Reserve the port before listening on it, so that this process never binds a
			// port reserved by another process, even briefly.
			port := firstPort + rand.IntN(end-firstPort)
			if !reservePort(port) {
				continue
			}
			listener, err := l.listen(port)
			if err != nil {
				release(port)
				continue
			}
			listeners, ports = append(listeners, listener), append(ports, port)
			continue
		}
		listener, err := l.listen(0) // let the kernel choose
		if err != nil {
			release(ports...)
			return nil, l.unlistenable(err)
		}
		listeners = append(listeners, listener) // keep it open even if the port is reserved, so that the kernel picks another
		if port := listener.Addr().(*net.TCPAddr).Port; reservePort(port) {
			ports = append(ports, port)
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, port := range ports {
		l.ports[port] = true
	}
	return ports, nil
}

// unlistenable explains a failure to listen on the host's address.
func (l *local) unlistenable(err error) error {
	if cause := prereq.Cause(err); cause != nil {
		err = cause
	}
	if !errors.Is(err, syscall.EADDRNOTAVAIL) {
		return fmt.Errorf("find a free port: %w", err)
	}
	var own []string
	addresses, _ := net.InterfaceAddrs() // on error, list no addresses
	for _, a := range addresses {
		if ip, is := a.(*net.IPNet); is && !ip.IP.IsLinkLocalUnicast() {
			own = append(own, ip.IP.String())
		}
	}
	return fmt.Errorf("%s is not an address of this host: choose one that the other hosts can reach from %s", l.About().Address, strings.Join(own, ", "))
}

func (l *local) ReleasePorts(ports ...int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, port := range ports {
		delete(l.ports, port)
		if listener := l.listeners[port]; listener != nil {
			listener.Close()
			delete(l.listeners, port)
		}
	}
	release(ports...)
}

// firstPort is the lowest port assigned to a node.
const firstPort = 20000

// firstOutgoing returns the lower end of the ephemeral port range.
func firstOutgoing() int {
	lowest := 32768 // Linux's default; other systems start higher
	if text, err := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range"); err == nil {
		if fields := strings.Fields(string(text)); len(fields) > 0 {
			if n, err := strconv.Atoi(fields[0]); err == nil {
				lowest = n
			}
		}
	}
	return lowest
}

// CheckPorts retries briefly, because a forked child holds its parent's sockets until it
// calls exec.
func (l *local) CheckPorts(ctx context.Context, ports ...int) error {
	for _, port := range ports {
		for tried := time.Now(); ; time.Sleep(takenEvery) {
			listener, err := l.listen(port)
			if err == nil {
				listener.Close()
				break
			}
			if !errors.Is(err, syscall.EADDRINUSE) {
				return fmt.Errorf("cannot listen on port %d: %w", port, err)
			}
			if time.Since(tried) > takenFor || ctx.Err() != nil {
				return fmt.Errorf("port %d has been taken by another process: %w: try again", port, err)
			}
		}
	}
	return nil
}

// A port counts as in use if it stays bound for takenFor. It is checked every takenEvery.
const (
	takenFor   = 2 * time.Second
	takenEvery = 20 * time.Millisecond
)

func (l *local) listen(port int) (net.Listener, error) {
	return net.Listen("tcp", net.JoinHostPort(l.About().Address, strconv.Itoa(port)))
}
