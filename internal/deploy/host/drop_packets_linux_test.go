package host

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/process"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// startHolding starts a process group that holds some files open.
func startHolding(t *testing.T, files ...*os.File) *localProcess {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sleep", "600")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.ExtraFiles = files
	err := cmd.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	return &localProcess{cmd: cmd, tree: process.Group(cmd.Process.Pid)}
}

func TestDroppedPacketsAreNeitherAcceptedNorRefused(t *testing.T) {
	t.Run("plain TCP", func(t *testing.T) { testDroppedPackets(t, false) })
	t.Run("multipath TCP", func(t *testing.T) { testDroppedPackets(t, true) })
}

func testDroppedPackets(t *testing.T, multipath bool) {
	var config net.ListenConfig
	config.SetMultipathTCP(multipath)
	listener, err := config.Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	socket, err := listener.(*net.TCPListener).File()
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	before, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer before.Close()
	err = startHolding(t, socket).DropPackets()
	predicted := CheckDropPackets()
	if !multipath && (predicted == nil) != (err == nil) { // a multipath listener takes no filter
		t.Fatalf("the check before a run returns %v, but dropping packets returns %v", predicted, err)
	}
	if errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.ENOSYS) {
		testenv.Skip(t, testenv.Root, err.Error())
	}
	if err != nil {
		t.Fatal(err)
	}
	_, err = net.DialTimeout("tcp", listener.Addr().String(), 200*time.Millisecond)
	var failure net.Error
	if !errors.As(err, &failure) || !failure.Timeout() {
		t.Errorf("a connection ends with %v, want a timeout", err)
	}
}

func TestAProcessWithoutSocketsDropsNoPackets(t *testing.T) {
	if startHolding(t).DropPackets() == nil {
		t.Error("packets count as dropped")
	}
}
