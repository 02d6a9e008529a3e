package teststores

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log"
	"maps"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/memory"
)

// defective is the memory store with defects that a gate must notice. Its nodes hold no data,
// and exist only to be lost.
type defective struct{ driver.Driver }

// The defects that affect single runs, as values of the option "defect".
const (
	FailedRun = "failed-run"
	LostNode  = "lost-node"
	LostWrite = "lost-write"
)

// NewDefective returns a memory store whose options plant failed operations, a failed run, a lost node or a lost write.
func NewDefective() driver.Driver { return defective{memory.Driver()} }

func (d defective) Info() driver.Info {
	info := d.Driver.Info()
	info.Name, info.Session, info.MaxNodes = "defective", (*defectiveSession)(nil), 2
	defects := []string{"none", FailedRun, LostNode, LostWrite}
	info.Options = append(info.Options,
		driver.Option{Name: "failures", Type: driver.Int, Default: "0", Help: "the percentage of creates that fail"},
		driver.Option{Name: "defect", Type: driver.String, Default: "none", Allowed: defects, Help: "the defect of one run"},
		driver.Option{Name: "armed", Type: driver.String, Help: "a file; the run that removes it has the defect"},
		driver.Option{Name: "binary", Type: driver.Program, Help: "a wrapper of the node; with --failures, it prints the value of that option"},
	)
	return info
}

func (d defective) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	setup.Nodes = 1
	return d.Driver.Guarantees(ctx, setup)
}

func (defective) Ports(context.Context, driver.Setup) (int, error) { return 1, nil }

func (defective) Provision(_ context.Context, setup driver.Setup, places []driver.Place) (nodes []driver.Node, _ error) {
	program, err := exec.LookPath(cmp.Or(setup.Option("binary"), DefectiveNodeCommand))
	for i, place := range places {
		address := place.Address(0)
		command := []string{program, address}
		nodes = append(nodes, driver.Node{Name: driver.NodeName(i), Endpoint: address, Command: command, Ready: driver.Probe{Address: address}})
	}
	return nodes, err
}

// DefectiveNodeCommand is the name under which [RunDefectiveNode] must be installed.
const DefectiveNodeCommand = "benchctl-defective-node"

// RunDefectiveNode accepts connections, and exits when one of them sends anything.
func RunDefectiveNode() {
	listener, err := net.Listen("tcp", os.Args[1])
	for err == nil {
		var c net.Conn
		if c, err = listener.Accept(); err != nil {
			break
		}
		if n, _ := c.Read(make([]byte, 1)); n > 0 {
			os.Exit(1)
		}
		err = c.Close()
	}
	log.Fatal(err)
}

func (d defective) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	if binary := setup.Option("binary"); binary != "" {
		percent, err := exec.CommandContext(ctx, binary, "--failures").Output()
		if err != nil {
			return nil, err
		}
		setup.Options = maps.Clone(setup.Options)
		setup.Options["failures"] = strings.TrimSpace(string(percent))
	}
	opened, err := d.Driver.Open(ctx, setup)
	return defectiveStore{opened, setup, sync.OnceValue(func() string {
		if defect := setup.Option("defect"); defect != "none" && os.Remove(setup.Option("armed")) == nil {
			return defect
		}
		return ""
	})}, err
}

type defectiveStore struct {
	driver.Store
	setup  driver.Setup
	defect func() string // of this run
}

func (s defectiveStore) Session(ctx context.Context, number int) (driver.Session, error) {
	opened, err := s.Store.Session(ctx, number)
	return &defectiveSession{Session: opened, store: s}, err
}

type defectiveSession struct {
	driver.Session
	store   defectiveStore
	creates int
}

func (s *defectiveSession) Create(ctx context.Context, key, value []byte) error {
	s.creates++
	defect, percent := s.store.defect(), s.store.setup.Int("failures")
	switch {
	case defect == FailedRun, s.creates*percent%100 < percent: // evenly spread
		return errors.New("planted failure")
	case defect == LostWrite && s.creates == 50:
		return nil
	case defect == LostNode && s.creates == 50:
		if err := endNode(s.store.setup.Endpoints[1]); err != nil {
			return err
		}
	}
	return s.Session.Create(ctx, key, value)
}

// endNode makes a node exit, and waits until it has.
func endNode(address string) error {
	c, err := net.Dial("tcp", address)
	if err != nil {
		return err
	}
	defer c.Close()
	if _, err = c.Write([]byte{0}); err == nil {
		_, err = io.Copy(io.Discard, c)
	}
	return err
}
