package engine

import (
	"fmt"
	"math"
	"os"
	"strconv"
	"strings"
	"syscall"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/text/format"
)

const (
	spareMemory = 256 << 20

	portAdvice = "widen the sysctl net.ipv4.ip_local_port_range, or use more load generators"
)

// limitError says that the load generator has run out of a resource.
type limitError struct {
	resource protocol.Resource
	detail   string
}

func (e *limitError) Error() string { return e.detail }

func descriptorLimit() int64 {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) != nil {
		return math.MaxInt64
	}
	return int64(min(limit.Cur, math.MaxInt64))
}

func descriptorAdvice() string {
	return fmt.Sprintf("the limit is %s open files: raise it with `ulimit -n`, or use more load generators", format.Integer(descriptorLimit()))
}

// checkConnections returns a limitError if this process cannot open that many more connections.
// A limit that cannot be read here is still recognized when a session fails to open.
func checkConnections(connections, endpoints int) error {
	if connections <= 0 {
		return nil
	}
	needs := "they need " + format.Count(connections, "connection")
	open, _ := os.ReadDir("/dev/fd")
	if int64(connections+len(open)+quota.SpareDescriptors) > descriptorLimit() {
		others := len(open) + quota.SpareDescriptors
		return &limitError{protocol.ResourceDescriptors, fmt.Sprintf("%s, the run needs %d other files, and %s", needs, others, descriptorAdvice())}
	}
	var first, last int
	text, _ := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range")
	if _, err := fmt.Sscan(string(text), &first, &last); err == nil && endpoints > 0 && connections > (last-first+1)*endpoints {
		ports := format.Integer(last - first + 1)
		return &limitError{protocol.ResourcePorts, fmt.Sprintf("%s, and there are %s ports for each endpoint: %s", needs, ports, portAdvice)}
	}
	return nil
}

// checkMemory returns a limitError before the kernel would have to kill a process, which could
// be one of the servers. It reads the limits of Linux and of a container.
func checkMemory() error {
	free := int64(math.MaxInt64)
	if kib, ok := numberAfter("/proc/meminfo", "MemAvailable:"); ok {
		free = kib << 10
	}
	if limit, ok := numberAfter("/sys/fs/cgroup/memory.max", ""); ok {
		used, _ := numberAfter("/sys/fs/cgroup/memory.stat", "anon ")
		free = min(free, limit-used)
	}
	if free < spareMemory {
		left := format.Size(max(free, 0))
		return &limitError{protocol.ResourceMemory, fmt.Sprintf("only %s is free on its machine: add memory, or use more load generators", left)}
	}
	return nil
}

// numberAfter returns the number that follows a label at the start of a line of a file.
func numberAfter(path, label string) (int64, bool) {
	text, _ := os.ReadFile(path) // a file that cannot be read has no such line
	for line := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(line, label); ok {
			number, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
			n, err := strconv.ParseInt(number, 10, 64)
			return n, err == nil
		}
	}
	return 0, false
}
