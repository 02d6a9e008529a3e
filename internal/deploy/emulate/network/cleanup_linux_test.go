package network_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// caller creates a network with a process on each host, prints "ready" and waits.
func caller() error {
	n, err := network.Start(context.Background(), network.Options{Hosts: make([]network.HostOptions, 3)})
	if err != nil {
		return err
	}
	for _, h := range n.Hosts {
		if _, err := h.Start(context.Background(), network.Command{Args: []string{"sleep", "1000"}}); err != nil {
			return err
		}
	}
	fmt.Println("ready")
	select {}
}

// marked returns the network namespace of every process whose environment contains the
// given variable, by process ID.
func marked(t *testing.T, variable string) map[int]string {
	t.Helper()
	found := map[int]string{}
	entries, err := os.ReadDir("/proc")
	testenv.Must(t, err)
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		environment, err := os.ReadFile(filepath.Join("/proc", entry.Name(), "environ"))
		if err != nil || !bytes.Contains(environment, []byte(variable)) {
			continue
		}
		found[pid], _ = os.Readlink(filepath.Join("/proc", entry.Name(), "ns/net")) // the process may have exited
	}
	return found
}

func TestCleansUpWhenCallerIsKilled(t *testing.T) {
	start(t, 1) // skips the test if namespaces are unavailable
	mine, err := os.Readlink("/proc/self/ns/net")
	testenv.Must(t, err)
	for _, state := range []string{"running", "stopped"} {
		t.Run(state, func(t *testing.T) {
			mark := fmt.Sprintf("NETWORK_TEST_MARK=%d.%s", os.Getpid(), state)
			cmd := exec.Command("/proc/self/exe")
			cmd.Env = append(playing("caller"), mark)
			out, err := cmd.StdoutPipe()
			testenv.Must(t, err)
			testenv.Must(t, cmd.Start())
			defer func() {
				_ = cmd.Process.Kill()
				_ = cmd.Wait() // it was killed
			}()
			word := make([]byte, 100)
			if n, err := out.Read(word); err != nil || string(word[:n]) != "ready\n" {
				t.Fatalf("%s: %v", word[:n], err)
			}
			during := marked(t, mark)
			namespaces := map[string]bool{}
			for pid, namespace := range during {
				namespaces[namespace] = true
				if state == "stopped" && pid != cmd.Process.Pid { // stopped processes cannot notice the caller's exit, so the kernel must kill them
					testenv.Suspend(t, pid)
				}
			}
			delete(namespaces, mine)
			if len(during) != 1+1+3*2 || len(namespaces) != 1+3 {
				t.Errorf("%d processes in %d namespaces, want the caller, the hub and two for each host: %v", len(during), len(namespaces), during)
			}
			testenv.Must(t, cmd.Process.Kill())
			for len(marked(t, mark)) > 1 { // the caller may remain until it is reaped
				time.Sleep(time.Millisecond)
			}
			links, err := filepath.Glob("/sys/class/net/*")
			testenv.Must(t, err)
			for _, link := range links {
				if name := filepath.Base(link); name == "links" || strings.HasPrefix(name, "host") {
					t.Errorf("%s is left", name)
				}
			}
		})
	}
}

func TestCleansUpWhenCallerIsKilledAtAnyTime(t *testing.T) {
	start(t, 1) // skips the test if namespaces are unavailable
	for i := range 10 {
		mark := fmt.Sprintf("NETWORK_TEST_MARK=%d.%d.", os.Getpid(), i)
		cmd := exec.Command("/proc/self/exe")
		cmd.Env = append(playing("caller"), mark)
		testenv.Must(t, cmd.Start())
		time.Sleep(rand.N(100 * time.Millisecond)) // kill it at a random point during or after setup
		testenv.Must(t, cmd.Process.Kill())
		_ = cmd.Wait() // the process was killed
		for len(marked(t, mark)) > 0 {
			time.Sleep(5 * time.Millisecond)
		}
	}
}

// TestAsAnOrdinaryUser reruns the other tests as an unprivileged user.
func TestAsAnOrdinaryUser(t *testing.T) {
	if os.Geteuid() != 0 {
		return // the other tests already ran unprivileged
	}
	start(t, 1) // skips the test if namespaces are unavailable
	cmd := exec.Command("/proc/self/exe", "-test.skip", "TestAsAnOrdinaryUser|TestWhatANetworkCosts", "-test.v", "-test.timeout", "2m")
	cmd.Dir = "/"
	cmd.Env = append(os.Environ(), "CI=true", "TMPDIR=/tmp")
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 65534, Gid: 65534}}
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	testenv.Must(t, err)
}

// refused simulates a machine that denies user namespaces. As root of a user namespace, it
// sets the limit on further user namespaces to 0, and then runs [network.Check] as another
// user.
func refused() error {
	if os.Getuid() == 0 {
		if err := os.WriteFile("/proc/sys/user/max_user_namespaces", []byte("0"), 0); err != nil {
			return err
		}
		cmd := exec.Command("/proc/self/exe")
		cmd.Stdout = os.Stdout
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 1, Gid: 1}}
		return cmd.Run()
	}
	err := network.Check(context.Background(), "")
	fmt.Println(errors.Is(err, network.ErrImpossible), err)
	return nil
}

func TestCheckReportsMissingRequirement(t *testing.T) {
	start(t, 1) // skips the test if namespaces are unavailable
	testenv.Must(t, network.Check(t.Context(), ""))
	if os.Geteuid() != 0 {
		return // only root can map two users
	}
	cmd := exec.Command("/proc/self/exe")
	cmd.Env = playing("refused")
	ids := []syscall.SysProcIDMap{{ContainerID: 0, HostID: 0, Size: 1}, {ContainerID: 1, HostID: 65534, Size: 1}}
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWUSER, UidMappings: ids, GidMappings: ids, GidMappingsEnableSetgroups: true}
	out, err := cmd.CombinedOutput()
	const want = "true create a virtual network: virtual hosts need root or user namespaces, which are disabled on this machine: on a disposable test machine only, lift that protection for all users with sysctl user.max_user_namespaces=10000\n"
	if err != nil || string(out) != want {
		t.Errorf("%v: %s", err, out)
	}
}
