package ssh

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/shirou/gopsutil/v4/process"
	"golang.org/x/sync/semaphore"
)

// loginsAtOnce is well below the ten pending logins at which sshd begins to refuse more (MaxStartups).
const loginsAtOnce = 4

var logins = semaphore.NewWeighted(loginsAtOnce)

// login is one host's turn to log in. If ssh can prompt the user, no other login runs at the same
// time, and the login follows the processes that may prompt: ssh, and those that it starts, such as
// the ssh for a jump host. They share benchctl's process group, because they need the terminal.
type login struct {
	weight   int64
	terminal *terminal // nil if there is none

	mu        sync.Mutex
	processes []*process.Process
	abandoned bool
}

// beginLogin waits for a turn.
func beginLogin(ctx context.Context) (*login, error) {
	l := &login{weight: 1, terminal: openTerminal()}
	mayUseAskpass := os.Getenv("SSH_ASKPASS")+os.Getenv("DISPLAY")+os.Getenv("WAYLAND_DISPLAY") != ""
	if l.terminal != nil || mayUseAskpass {
		l.weight = loginsAtOnce // excludes all other logins
	}
	err := logins.Acquire(ctx, l.weight)
	if err != nil {
		l.terminal.close()
		return nil, err
	}
	l.terminal.save()
	return l, nil
}

// end restores the terminal if a prompt may have been abandoned, and passes the turn on.
func (l *login) end() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.abandoned {
		l.terminal.restore()
	}
	l.processes = nil
	l.terminal.close()
	logins.Release(l.weight)
}

// follow adds an ssh process to the login.
func (l *login) follow(pid int) {
	if l.weight < loginsAtOnce { // this login cannot prompt
		return
	}
	p, err := process.NewProcess(int32(pid))
	if err != nil { // it has exited
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.processes = append(l.processes, p)
}

// await calls read, and keeps the session's timer from expiring while a prompt is open. It shows
// the notices that become due meanwhile.
func (l *login) await(s *session, read func() (string, error)) (string, error) {
	limit := silenceTimeout + s.patience
	s.timer.Reset(limit)
	ticker := time.NewTicker(min(silenceTimeout/4, 400*time.Millisecond)) // less than any ConnectTimeout
	defer ticker.Stop()
	done := make(chan struct{})
	var watching sync.WaitGroup
	watching.Go(func() {
		for {
			select {
			case <-done:
				return
			case <-ticker.C:
			}
			l.mu.Lock()
			l.findProcesses()
			prompting := slices.ContainsFunc(l.processes, prompts)
			l.mu.Unlock()
			if prompting {
				s.timer.Reset(limit)
			}
			s.notices.show(prompting)
		}
	})
	text, err := read()
	close(done)
	watching.Wait()
	if err != nil && !s.replied {
		l.abandon() // when its own timeout expires, ssh leaves the prompt of a jump host behind
	}
	return text, err
}

// findProcesses drops the processes that have exited or detached, and adds the children of the others.
func (l *login) findProcesses() {
	gone := func(p *process.Process) bool {
		group, _ := syscall.Getpgid(int(p.Pid)) // no group if it has exited
		return group != syscall.Getpgrp()
	}
	l.processes = slices.DeleteFunc(l.processes, gone)
	for i := 0; i < len(l.processes); i++ {
		children, _ := l.processes[i].Children() // it may have exited
		for _, child := range children {
			if !gone(child) && !slices.ContainsFunc(l.processes, func(p *process.Process) bool { return p.Pid == child.Pid }) {
				l.processes = append(l.processes, child)
			}
		}
	}
}

// prompts reports whether a process has the terminal open, or is an askpass program. Only Linux
// shows open files, so elsewhere the time at a terminal's prompt counts against the timeout.
func prompts(p *process.Process) bool {
	files, _ := p.OpenFiles() // it may have exited
	command, _ := p.Cmdline()
	askpass := os.Getenv("SSH_ASKPASS")
	isAskpass := strings.Contains(command, "askpass") || (askpass != "" && strings.Contains(command, askpass))
	return isAskpass || slices.ContainsFunc(files, func(f process.OpenFilesStat) bool { return f.Path == terminalPath })
}

// abandon kills the login's processes, so that none is left to read from the terminal.
func (l *login) abandon() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.findProcesses()
	for _, p := range l.processes {
		_ = p.Kill() // it may have exited
	}
	l.abandoned = true
}
