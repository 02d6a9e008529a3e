package network

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"strings"
	"syscall"

	"github.com/benchctl/benchctl/internal/deploy/prereq"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// explain adds a suggested fix to an error caused by a missing privilege or kernel
// feature.
func explain(err error) error {
	if cause := cmp.Or(prereq.Cause(err), prereq.Proc()); err != nil && cause != nil {
		return usererr.Errorf(ErrImpossible, "%w", cause)
	}
	var errno syscall.Errno
	var path *fs.PathError
	switch {
	case !errors.As(err, &errno):
		return err
	case errno == syscall.EPERM || errno == syscall.ENOSPC || errno == syscall.EUSERS:
		return usererr.Errorf(ErrImpossible, "%s", permit())
	case errors.As(err, &path) && errno != syscall.EINVAL:
		return err // the program cannot be started
	}
	return usererr.Errorf(ErrImpossible, "%w: the kernel must have namespaces, veth, bridge, packet sockets and nftables: "+
		"as root, load the modules veth, bridge, af_packet and nf_tables", err)
}

// settings lists the sysctls that can deny namespaces to unprivileged users.
var settings = []struct{ name, refuses, permits string }{
	{"kernel.unprivileged_userns_clone", "0", "1"},
	{"kernel.apparmor_restrict_unprivileged_userns", "1", "0"},
	{"user.max_user_namespaces", "0", "10000"},
	{"user.max_net_namespaces", "0", "10000"},
}

const containerAdvice = "use a disposable test machine; a container there needs --privileged, which gives it control of its host"

// permit returns advice on getting permission to create namespaces.
func permit() string {
	if mayMakeNamespaces() {
		return "this environment does not allow namespaces, even for root: " + containerAdvice
	}
	for _, s := range settings {
		value, err := os.ReadFile("/proc/sys/" + strings.ReplaceAll(s.name, ".", "/"))
		if err == nil && strings.TrimSpace(string(value)) == s.refuses {
			return "virtual hosts need root or user namespaces, which are disabled on this machine: " +
				"on a disposable test machine only, lift that protection for all users with sysctl " + s.name + "=" + s.permits
		}
	}
	return "virtual hosts need root or user namespaces, which are disabled on this machine: " + containerAdvice
}
