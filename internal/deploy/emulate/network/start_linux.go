package network

import (
	"os/exec"
	"runtime"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// The process names (argv[0]) of this package's helper processes.
const (
	hubName  = "benchctl-network"
	hostName = "benchctl-host"
)

// startHub starts the hub in new network and PID namespaces, so that its descendants die
// with it. Without the necessary privileges it adds a user namespace. The starting thread
// stays alive as long as the hub, because Linux sends the parent-death signal when that
// thread exits.
func startHub(program string) (*hubProcess, error) {
	if program == "" {
		program = "/proc/self/exe"
	}
	control, theirs, err := newConversation()
	if err != nil {
		return nil, err
	}
	defer theirs.Close()
	words := &lastWords{}
	cmd := exec.Command(program)
	cmd.Args = []string{hubName}
	cmd.ExtraFiles = append(cmd.ExtraFiles, theirs)
	cmd.Stderr = words
	// No cleanup command survives the network, so the servers' System V shared memory must end with it.
	const namespaces = syscall.CLONE_NEWPID | syscall.CLONE_NEWNET | syscall.CLONE_NEWIPC
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL, Cloneflags: namespaces}
	if !mayMakeNamespaces() {
		cmd.SysProcAttr.Cloneflags |= syscall.CLONE_NEWUSER
		cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: syscall.Geteuid(), Size: 1}}
		cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: syscall.Getegid(), Size: 1}}
	}
	started, ended := make(chan error), make(chan struct{})
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread exits with the goroutine
		err := cmd.Start()
		started <- err
		if err != nil {
			return
		}
		_ = cmd.Wait() // the exit status is in ProcessState
		close(ended)
	}()
	if err := <-started; err != nil {
		control.Close()
		return nil, err
	}
	return &hubProcess{
		control: control,
		ended:   ended,
		end: func() {
			_ = cmd.Process.Kill() // the hub may have exited already
			<-ended
			control.Close()
		},
		said: func() string { return cmd.ProcessState.String() + words.String() },
	}, nil
}

// mayMakeNamespaces reports whether this process has the capabilities needed for
// namespaces, links and packet sockets.
func mayMakeNamespaces() bool {
	header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	var data [2]unix.CapUserData
	const needed = 1<<unix.CAP_SYS_ADMIN | 1<<unix.CAP_NET_ADMIN | 1<<unix.CAP_NET_RAW
	return unix.Capget(&header, &data[0]) == nil && data[0].Effective&needed == needed
}

// lastWords is a writer that keeps the tail of a process's output.
type lastWords struct {
	mu   sync.Mutex
	text []byte
}

const maxWords = 4 << 10

func (w *lastWords) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.text = append(w.text, p...)
	w.text = w.text[max(0, len(w.text)-maxWords):]
	return len(p), nil
}

func (w *lastWords) String() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.text) == 0 {
		return ""
	}
	return ": " + string(w.text)
}
