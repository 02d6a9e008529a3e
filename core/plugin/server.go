package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/engine"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
)

// Register registers all of a plugin's gRPC services for a driver. Plugins call Serve
// instead; Register is for tests that run their own server.
func Register(on grpc.ServiceRegistrar, d driver.Driver) {
	s := newServer(d)
	driverpb.RegisterDriverServer(on, s)
	driverpb.RegisterPairingServer(on, s)
	driverpb.RegisterMetricsServer(on, s)
	driverpb.RegisterInspectionServer(on, s)
}

// NewServer returns only the gRPC service named Driver. That service is enough for all
// runs except paired runs, but it offers no server metrics and inspects no cluster.
func NewServer(d driver.Driver) driverpb.DriverServer { return newServer(d) }

func newServer(d driver.Driver) *server {
	return &server{driver: d, led: make(chan *engine.Lead, 1), paired: make(chan *engine.Turns, 1)}
}

type server struct {
	prober prober

	driverpb.UnimplementedDriverServer
	driverpb.UnimplementedPairingServer
	driverpb.UnimplementedMetricsServer
	driverpb.UnimplementedInspectionServer
	driver driver.Driver

	mu      sync.Mutex
	stop    context.CancelFunc // stops the run in progress
	proceed chan struct{}      // the run waits on it after a phase with faults
	led     chan *engine.Lead  // holds the Lead of a coordinated run in progress
	paired  chan *engine.Turns // holds the Turns of a paired run in progress

	recovered chan int // see engine.Plan.Recovered; guarded by mu
}

// failure converts an error into a gRPC status with the given code. If the error is the
// failure of a driver in another process, the status instead gets the code for a plugin
// failure.
func failure(code codes.Code, err error) error {
	var fault *engine.Fault
	switch {
	case errors.As(err, &fault) && fault.Gone:
		code = codes.Unavailable
	case fault != nil:
		code = codes.DataLoss
	}
	return status.Error(code, err.Error())
}

func (s *server) Describe(context.Context, *driverpb.DescribeRequest) (*driverpb.DescribeReply, error) {
	description, err := json.Marshal(protocol.Describe(s.driver))
	return &driverpb.DescribeReply{DescriptionJson: description}, err
}

func (s *server) Prepare(ctx context.Context, request *driverpb.PrepareRequest) (*driverpb.PrepareReply, error) {
	setup, err := s.setup(request.SetupJson)
	if err != nil {
		return nil, err
	}
	servers, missing := s.findServers(ctx, setup)
	if missing { // an error could name only one of them
		document, err := json.Marshal(driver.Guarantees{Servers: servers})
		return &driverpb.PrepareReply{GuaranteesJson: document}, err
	}
	guarantees, err := s.driver.Guarantees(ctx, setup)
	if err != nil {
		return nil, failure(codes.InvalidArgument, err)
	}
	guarantees.Servers = servers
	if p, ok := s.driver.(driver.Profiler); ok && len(setup.Profile) > 0 && !setup.External {
		if err := p.CheckProfile(setup); err != nil {
			return nil, status.Errorf(codes.InvalidArgument, "cannot profile: %v", err)
		}
	}
	reply := &driverpb.PrepareReply{}
	if reply.GuaranteesJson, err = json.Marshal(guarantees); err != nil {
		return nil, err
	}
	if p, ok := s.driver.(driver.Provisioner); ok {
		ports, err := p.Ports(ctx, setup)
		if err != nil {
			return nil, failure(codes.InvalidArgument, err)
		}
		if ports < 0 || ports > protocol.MaxPorts {
			return nil, status.Errorf(codes.Internal, "the driver asks for %d ports per node: want 0 to %d", ports, protocol.MaxPorts)
		}
		reply.PortsPerNode = int32(ports)
	}
	return reply, nil
}

func (s *server) Provision(ctx context.Context, request *driverpb.ProvisionRequest) (*driverpb.ProvisionReply, error) {
	p, ok := s.driver.(driver.Provisioner)
	if !ok {
		return nil, status.Error(codes.Unimplemented, "the plugin cannot deploy its store: give the endpoints of an existing cluster")
	}
	setup, places, err := s.placed(request.SetupJson, request.PlacesJson)
	if err != nil {
		return nil, err
	}
	nodes, err := p.Provision(ctx, setup, places)
	if err != nil {
		return nil, failure(codes.FailedPrecondition, err)
	}
	reply := &driverpb.ProvisionReply{}
	reply.NodesJson, err = json.Marshal(nodes)
	return reply, err
}

func (s *server) Initiate(ctx context.Context, request *driverpb.InitiateRequest) (*driverpb.InitiateReply, error) {
	i, ok := s.driver.(driver.Initiator)
	if !ok {
		return nil, status.Error(codes.Unimplemented, "the plugin's nodes need no cluster initialization")
	}
	setup, places, err := s.placed(request.SetupJson, request.PlacesJson)
	if err != nil {
		return nil, err
	}
	if err := i.Initiate(ctx, setup, places); err != nil {
		return nil, failure(codes.FailedPrecondition, err)
	}
	return &driverpb.InitiateReply{}, nil
}

// placed decodes a setup and the places of its nodes.
func (s *server) placed(setupJSON, placesJSON []byte) (driver.Setup, []driver.Place, error) {
	setup, err := s.setup(setupJSON)
	if err != nil {
		return setup, nil, err
	}
	var places []driver.Place
	if err := json.Unmarshal(placesJSON, &places); err != nil {
		return setup, nil, status.Errorf(codes.InvalidArgument, "places: %v", err)
	}
	return setup, places, nil
}

func (s *server) ControlNode(ctx context.Context, request *driverpb.ControlNodeRequest) (*driverpb.ControlNodeReply, error) {
	nodes, ok := s.driver.(driver.NodeController)
	if !ok {
		return nil, status.Error(codes.Unimplemented, "the plugin has no in-process nodes")
	}
	var err error
	switch request.Action {
	case driverpb.ControlNodeRequest_ACTION_START:
		err = nodes.StartNode(ctx, request.Node)
	case driverpb.ControlNodeRequest_ACTION_STOP:
		err = nodes.StopNode(ctx, request.Node)
	case driverpb.ControlNodeRequest_ACTION_KILL:
		err = nodes.KillNode(ctx, request.Node)
	default:
		return nil, status.Errorf(codes.InvalidArgument, "action %v is unknown", request.Action)
	}
	if err != nil {
		return nil, failure(codes.FailedPrecondition, err)
	}
	return &driverpb.ControlNodeReply{}, nil
}

func (s *server) Operate(ctx context.Context, request *driverpb.OperateRequest) (*driverpb.OperateReply, error) {
	what := driver.Capability(request.What)
	if !slices.Contains(driver.OperationsOf(s.driver), what) {
		return s.await(ctx, request)
	}
	setup, err := s.setup(request.SetupJson)
	if err != nil {
		return nil, err
	}
	if err := driver.Operate(ctx, s.driver, setup, what, request.Endpoint); err != nil {
		return nil, failure(codes.FailedPrecondition, err)
	}
	return &driverpb.OperateReply{}, nil
}

func (s *server) Run(request *driverpb.RunRequest, stream driverpb.Driver_RunServer) error {
	p, err := s.plan(request)
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(stream.Context())
	defer stop()
	p.Proceed = s.begin(stop)
	if p.Proceed == nil {
		return status.Error(codes.FailedPrecondition, "this plugin is already executing a run")
	}
	defer s.end()
	defer s.prober.closeLibrary()
	p.Recovered = s.listenForRecovery(len(p.Load.Stages()))
	if !p.Alone() {
		p.Lead = engine.NewLead(len(p.Load.Stages()))
		s.led <- p.Lead
		defer func() { <-s.led }()
	}
	if p.Setup.Paired {
		p.Turns = engine.NewTurns()
		s.paired <- p.Turns
		defer func() { <-s.paired }()
	}

	dir := request.SpillDir
	if dir == "" {
		dir = os.TempDir()
	}
	outbox := engine.NewOutbox(dir, engine.OutboxMemory)
	defer outbox.Release()
	sent := make(chan error, 1)
	go func() {
		err := deliver(outbox, stream)
		if err != nil {
			stop()
		}
		sent <- err
	}()
	err = engine.Run(ctx, p, outbox)
	outbox.Close()
	if sendErr := <-sent; sendErr != nil {
		return sendErr
	}
	if err != nil {
		return failure(codes.Aborted, err)
	}
	return nil
}

// deliver sends events until the outbox is closed and empty.
func deliver(outbox *engine.Outbox, stream driverpb.Driver_RunServer) error {
	for {
		event, err := outbox.Take()
		if event == nil || err != nil {
			return err
		}
		if err := stream.Send(event); err != nil {
			outbox.Fail(errors.New("lost the connection to benchctl"))
			return err
		}
	}
}

func (s *server) Stop(context.Context, *driverpb.StopRequest) (*driverpb.StopReply, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stop != nil {
		s.stop()
	}
	return &driverpb.StopReply{}, nil
}

func (s *server) Proceed(context.Context, *driverpb.ProceedRequest) (*driverpb.ProceedReply, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case s.proceed <- struct{}{}:
	default: // there is no run, or it was already signalled
	}
	return &driverpb.ProceedReply{}, nil
}

// begin registers a run and returns its Proceed channel, or nil if another run is in
// progress.
func (s *server) begin(stop context.CancelFunc) <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stop != nil {
		return nil
	}
	s.stop, s.proceed = stop, make(chan struct{}, 1)
	return s.proceed
}

func (s *server) end() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stop = nil
}

// setup reads a setup and fills in its options.
func (s *server) setup(document []byte) (driver.Setup, error) {
	var setup driver.Setup
	if err := json.Unmarshal(document, &setup); err != nil {
		return setup, status.Errorf(codes.InvalidArgument, "setup: %v", err)
	}
	info := s.driver.Info()
	declared := driver.OptionsOn(setup.Nodes, info.Options)
	if setup.RemoteNodes() {
		declared = driver.WithoutLookup(declared, setup.Options)
	}
	options, err := driver.FillOptions(info.Name, declared, setup.Options)
	if err != nil {
		return setup, status.Error(codes.InvalidArgument, err.Error())
	}
	setup.Options = options
	if setup.Nodes < 1 || setup.Nodes > protocol.MaxNodes {
		return setup, status.Errorf(codes.InvalidArgument, "setup: invalid node count %d: want 1 to %d", setup.Nodes, protocol.MaxNodes)
	}
	return setup, nil
}

func (s *server) plan(message *driverpb.RunRequest) (engine.Plan, error) {
	refuse := func(format string, args ...any) (engine.Plan, error) {
		return engine.Plan{}, status.Errorf(codes.InvalidArgument, format, args...)
	}
	setup, err := s.setup(message.SetupJson)
	if err != nil {
		return engine.Plan{}, err
	}
	r, err := protocol.ReadRunRequest(message)
	if err != nil {
		return refuse("%v", err)
	}
	if err := r.Load.Validate(); err != nil {
		return refuse("workload: %v", err)
	}
	if r.Threads < 1 || r.Threads > protocol.MaxThreads {
		return refuse("invalid thread count %d: want 1 to %d", r.Threads, protocol.MaxThreads)
	}
	if n := r.Load.GroupThreads(); n > 0 && n != r.Threads {
		return refuse("the run has %d threads, but the workload's groups have %d", r.Threads, n)
	}
	if own := r.Own(); own.First < 0 || own.Threads < 1 || own.First+own.Threads > r.Threads {
		return refuse("%d threads starting at thread %d are outside the run's %d threads", own.Threads, own.First, r.Threads)
	}
	if why := r.Load.Undivided(); why != "" && !r.Alone() {
		return refuse("workload: %s", why)
	}
	if setup.Paired && !r.Alone() {
		return refuse("a paired run has only one load generator")
	}
	if r.Verify == "" {
		r.Verify = load.VerifyNone
	}
	if !slices.Contains(load.Verifications, r.Verify) {
		return refuse("verify: invalid value %q: want one of %v", r.Verify, load.Verifications)
	}
	r.Setup = setup
	return engine.Plan{Driver: s.driver, RunRequest: r}, nil
}
