// Package cgroup limits the CPU time and the memory of nodes with cgroups, v1 or v2.
//
// It creates cgroups only beneath this process's own, so the limits of that cgroup and of its
// ancestors keep applying, and it changes none of those limits.
package cgroup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// The controllers.
const (
	cpu    = "cpu"
	memory = "memory"
)

// parent is the cgroup in which this process started, in the hierarchy that has a controller.
type parent struct {
	dir     string
	mount   string
	unified bool // cgroup v2
}

// system holds the parents by controller. A hybrid system has some controllers in each version.
type system struct {
	proc    string // /proc, or a fixture
	parents map[string]parent
}

// here returns the parents on this machine. They are read once, because this process may later move into a leaf.
var here = sync.OnceValue(func() system { return readSystem("/proc") })

func readSystem(proc string) system {
	s := system{proc: proc, parents: map[string]parent{}}
	for _, controller := range []string{cpu, memory} {
		p, found := s.findParent(controller)
		if found {
			s.parents[controller] = p
		}
	}
	return s
}

// findParent returns this process's cgroup for a controller. It fails if no mount shows that cgroup,
// because any other directory could escape its limits.
func (s system) findParent(controller string) (_ parent, found bool) {
	path, kind := "", "cgroup2"
	for line := range strings.Lines(read(s.proc, "self/cgroup")) {
		_, rest, _ := strings.Cut(strings.TrimSuffix(line, "\n"), ":")
		controllers, own, _ := strings.Cut(rest, ":")
		if slices.Contains(strings.Split(controllers, ","), controller) {
			path, kind = own, "cgroup"
			break
		}
		if controllers == "" {
			path = own
		}
	}
	unified := kind == "cgroup2"
	for _, m := range machine.ParseMounts(read(s.proc, "self/mountinfo")) {
		if m.Kind != kind || !unified && !slices.Contains(strings.Split(m.Options, ","), controller) {
			continue
		}
		below, err := filepath.Rel(m.Root, path)
		outsideNamespace := strings.HasPrefix(m.Root, "/..") || strings.HasPrefix(path, "/..")
		if err == nil && filepath.IsLocal(below) && !outsideNamespace {
			return parent{dir: filepath.Join(m.Point, below), mount: m.Point, unified: unified}, true
		}
	}
	return parent{}, false
}

// controllersOf returns the controllers that enforce the limits.
func controllersOf(limits hardware.NodeLimits) (controllers []string) {
	if limits.MilliCPU > 0 {
		controllers = append(controllers, cpu)
	}
	if limits.Memory > 0 {
		controllers = append(controllers, memory)
	}
	return controllers
}

// Check returns why this process cannot give nodes these limits, or nil. It changes nothing.
func Check(limits hardware.NodeLimits) error {
	err := checkWithin(limits, machine.CPUQuota(), machine.Memory())
	if err != nil {
		return err
	}
	return here().check(controllersOf(limits))
}

// checkWithin rejects a limit that a node could never reach, and that would mislabel its results.
func checkWithin(limits hardware.NodeLimits, ownCores float64, ownMemory int64) error {
	if ownCores > 0 && limits.Cores() > ownCores {
		return fmt.Errorf("a CPU quota of %s exceeds benchctl's own quota of %s: choose a lower one",
			format.Cores(limits.Cores()), format.Cores(ownCores))
	}
	if ownMemory > 0 && limits.Memory > ownMemory {
		return fmt.Errorf("a memory limit of %s exceeds the %s that benchctl itself may use: choose a lower one",
			format.Size(limits.Memory), format.Size(ownMemory))
	}
	return nil
}

func (s system) check(controllers []string) error {
	for _, controller := range controllers {
		p, found := s.parents[controller]
		if !found {
			return fmt.Errorf("benchctl's cgroup for the %s controller is not mounted: use Linux with that controller", controller)
		}
		err := s.checkParent(p, controller)
		if err != nil && p.unified {
			return usererr.WithValue(usererr.RunThrough, p.delegatingCommand(os.Geteuid(), controllers), err)
		}
		if err != nil {
			return err
		}
	}
	if !slices.Contains(controllers, memory) {
		return nil
	}
	p := s.parents[memory]
	if read(p.dir, "memory.use_hierarchy") == "0" {
		return fmt.Errorf("nodes would escape the memory limit of the cgroup %s: set its memory.use_hierarchy to 1", p.dir)
	}
	hasSwap := strings.Contains(read(s.proc, "swaps"), "\n") // the first line is a heading
	if hasSwap && read(p.dir, p.swapFile()) == "" {
		return errors.New("this machine has swap, and its kernel cannot keep a cgroup from using it: run `swapoff -a`, or boot with swapaccount=1")
	}
	return nil
}

func (s system) checkParent(p parent, controller string) error {
	err := unix.Access(p.dir, unix.W_OK)
	if errors.Is(err, unix.EACCES) && !p.unified {
		return usererr.WithValue(usererr.RunThrough, "sudo", fmt.Errorf("only root may create cgroups in %s", p.dir))
	}
	if err != nil {
		return fmt.Errorf("benchctl may not create cgroups in its own cgroup %s (%w)", p.dir, err)
	}
	if !p.unified {
		return nil
	}
	return s.checkDelegation(p, controller)
}

func (p parent) swapFile() string {
	if p.unified {
		return "memory.swap.max"
	}
	return "memory.memsw.limit_in_bytes"
}

// read returns a file's trimmed content, which is empty if the file cannot be read.
func read(dir, file string) string {
	content, _ := os.ReadFile(filepath.Join(dir, file))
	return strings.TrimSpace(string(content))
}

// counter returns a value from a file of "name value" lines.
func counter(content, name string) (_ int64, found bool) {
	for line := range strings.Lines(content) {
		fields := strings.Fields(line)
		if len(fields) == 2 && fields[0] == name {
			n, err := strconv.ParseInt(fields[1], 10, 64)
			return n, err == nil
		}
	}
	return 0, false
}

func write(dir, file, value string) error {
	return os.WriteFile(filepath.Join(dir, file), []byte(value), 0o600)
}
