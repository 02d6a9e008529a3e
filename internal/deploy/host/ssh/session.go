package ssh

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

// overrides neutralize settings of the user's configuration that suit only interactive logins.
var overrides = []string{
	"ClearAllForwardings=yes", "PermitLocalCommand=no", "EscapeChar=none",
	"ControlMaster=no", // use an existing control master, but do not become one for other sessions
	"LogLevel=INFO",    // the last line of standard error must be the reason for a failure
	"RemoteCommand=none", "SessionType=default", "StdinNull=no", "ForkAfterAuthentication=no",
}

// session is a script that ssh runs on a host.
type session struct {
	*agent.Command
	name     string
	cmd      *exec.Cmd
	from     *bufio.Reader
	printed  []byte // tail of the output that was not a reply
	replied  bool
	login    *login
	notices  *notices
	patience time.Duration // added to silenceTimeout until the first reply
	timer    *time.Timer
	timedOut atomic.Bool
	unwatch  func() bool // detaches the session from its context
}

// open runs a script on a host and returns its first reply.
func open(ctx context.Context, destination, script, arguments string) (*session, string, error) {
	asked := time.Now()
	l, err := beginLogin(ctx)
	if err != nil {
		return nil, "", err
	}
	defer l.end()
	if l.terminal != nil {
		release := agent.UploadMeterOf(ctx).Hold()
		defer release()
	}
	config := readConfiguration(ctx, l, destination)
	if config.timedOutSince(asked) {
		return nil, "", fmt.Errorf("host %s was not tried, because a login through the same jump host or proxy has just timed out", destination)
	}
	options := slices.Concat(overrides, config.defaults())
	for {
		var args []string
		for _, option := range options {
			args = append(args, "-o", option)
		}
		s, err := start(ctx, l, destination, append(args, "--", destination, "exec /bin/sh -c '"+prologue+script+"' sh"+arguments))
		if err != nil {
			return nil, "", err
		}
		s.patience = config.patience()
		reply, err := l.await(s, s.reply)
		if err == nil {
			s.patience = 0
			return s, reply, nil
		}
		if s.timedOut.Load() {
			config.noteTimeout()
		}
		err = s.abort(ctx, err)
		// An older OpenSSH rejects options that it does not know. Such an option needs no
		// override, so retry without it. Setting IgnoreUnknown instead would replace the
		// user's own IgnoreUnknown list.
		_, unknown, _ := strings.Cut(s.Reason(), "command-line: line 0: Bad configuration option: ")
		i := slices.IndexFunc(options, func(o string) bool { return strings.HasPrefix(strings.ToLower(o), unknown+"=") })
		if i < 0 {
			return nil, "", err
		}
		options = slices.Delete(options, i, i+1)
	}
}

// start starts ssh. The ssh process ignores Ctrl-C, so that benchctl can shut the host
// down gracefully. It stays attached to the terminal, because it may have to prompt the
// user.
func start(ctx context.Context, l *login, destination string, arguments []string) (*session, error) {
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	program, err := exec.LookPath("ssh")
	if err != nil {
		return nil, errors.New("ssh not found on PATH: install the OpenSSH client")
	}
	args := []string{"-c", `trap "" INT; exec "$@"`, "sh", program, "-T", "-a", "-x"}
	s := &session{name: destination, login: l, cmd: exec.Command("/bin/sh", append(args, arguments...)...)}
	s.notices = &notices{host: destination, say: agent.UploadMeterOf(ctx).Say, began: time.Now()}
	s.cmd.Stderr = s.notices
	if s.Command, err = agent.StartCommand(s.cmd); err != nil {
		return nil, fmt.Errorf("start ssh: %w", prereq.Shell(err))
	}
	l.follow(s.cmd.Process.Pid)
	s.from = bufio.NewReader(io.TeeReader(s.Command, s.notices))
	s.unwatch = context.AfterFunc(ctx, s.kill)
	s.timer = time.AfterFunc(silenceTimeout, func() {
		s.timedOut.Store(true)
		s.kill()
	})
	return s, nil
}

// kill kills ssh and interrupts a pending read, even if a control master keeps the pipe
// open.
func (s *session) kill() {
	s.login.abandon()
	s.Kill()
	_ = s.Close() // the caller reports why the session ended
}

// established stops the silence timer and detaches the session from its context.
func (s *session) established() {
	s.timer.Stop()
	s.unwatch()
}

// abort ends the session after an error.
func (s *session) abort(ctx context.Context, err error) error {
	s.established()
	_ = s.Close() // err is the cause
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}

func (s *session) Read(p []byte) (int, error) { return s.from.Read(p) }

// input writes to the script. Each write counts as progress, so a slow link does not time out.
type input struct{ *session }

func (i input) Write(p []byte) (int, error) {
	i.timer.Reset(silenceTimeout)
	return i.session.Write(p)
}

// reply returns the script's next reply, and skips all other output.
func (s *session) reply() (string, error) {
	const kept = 1024 // bytes; longer than a reply
	var line []byte
	for {
		part, err := s.from.ReadSlice('\n')
		line = append(line, part...)
		if errors.Is(err, bufio.ErrBufferFull) {
			line = line[len(line)-kept:]
			continue
		}
		if _, text, found := bytes.Cut(line, []byte(marker)); found && err == nil {
			s.replied = true
			reply := strings.TrimSpace(string(text))
			if cause, failed := strings.CutPrefix(reply, "error "); failed {
				return "", fmt.Errorf("host %s: %s", s.name, cause)
			}
			return reply, nil
		}
		const shown = 200 // bytes
		s.printed = append(s.printed, line...)
		s.printed, line = s.printed[max(0, len(s.printed)-shown):], line[:0]
		if err != nil {
			return "", s.failure()
		}
	}
}

// failure explains why the script's output ended.
func (s *session) failure() error {
	reason, status := s.Reason(), sshFailed
	if reason != "" { // ssh has exited
		status = s.cmd.ProcessState.ExitCode()
	}
	sent := "it printed nothing"
	if len(s.printed) > 0 {
		sent = fmt.Sprintf("it printed %q", s.printed)
	}
	switch {
	case s.timedOut.Load():
		if reason != "" && reason != s.cmd.ProcessState.String() {
			sent += fmt.Sprintf(", and on standard error %q", reason)
		}
		return fmt.Errorf("host %s did not answer within %v; %s: check that `ssh %s true` returns without asking for input",
			s.name, silenceTimeout+s.patience, sent, s.name)
	case s.replied:
		return fmt.Errorf("host %s: benchctl's command failed: %s", s.name, reason)
	case status != sshFailed:
		return fmt.Errorf("host %s accepted the login but did not run benchctl's command (%s); %s: the account needs a shell that can run /bin/sh",
			s.name, reason, sent)
	}
	return unreachable(s.name, reason)
}

// sshFailed is the exit status of ssh for its own errors.
const sshFailed = 255
