package node

import (
	"context"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

func TestDetectsLostNode(t *testing.T) {
	c, _, _ := one(t)
	if err := c.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	lost := func() []string { return c.Lost(t.Context()) }
	if names := lost(); len(names) > 0 {
		t.Errorf("lost though they serve: %v", names)
	}
	processes, _ := c.nodes[0].state()
	pid := processes[0].ID()
	processes[0].Signal(syscall.SIGSTOP) // unlike PauseNode, this does not tell the cluster
	// The node cannot respond, so a short deadline only saves time.
	brief, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if names := c.Lost(brief); !slices.Equal(names, []string{"a"}) {
		t.Errorf("lost when it hangs: %v", names)
	}
	if err := syscall.Kill(pid, syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	if names := lost(); len(names) > 0 {
		t.Errorf("lost though it serves again: %v", names)
	}
	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the node has ended", func() bool { return len(c.Running()) == 0 })
	if names := lost(); !slices.Equal(names, []string{"a"}) {
		t.Errorf("lost when it has ended: %v", names)
	}
}

func TestInPluginNodeIsLostAfterKill(t *testing.T) {
	d := deploymentOf(t, driver.Node{Name: "a"}, driver.Node{Name: "b"})
	d.Inside = &insider{dir: d.Dir}
	c, err := Deploy(t.Context(), d)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(false)
	if names := c.Lost(t.Context()); len(names) > 0 {
		t.Errorf("lost: %v", names)
	}
	if err := c.KillNode(t.Context(), "b"); err != nil {
		t.Fatal(err)
	}
	if names := c.Lost(t.Context()); !slices.Equal(names, []string{"b"}) {
		t.Errorf("lost: %v", names)
	}
}
