package executor

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/process"
	"github.com/benchctl/benchctl/internal/loadgen/adapter"
	"github.com/benchctl/benchctl/internal/loadgen/failover"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// This file adds clients of the store's own library to a failover. They run in the first load generator.

// libraryLoader is a Loader that can run such clients. *client.Client implements it.
type libraryLoader interface {
	AwaitResult(ctx context.Context, setup driver.Setup, until protocol.Condition, arguments []byte) ([]byte, error)
}

func (f *faults) askLibrary(ctx context.Context, until protocol.Condition, r failover.LibraryRequest) ([]byte, error) {
	l, ok := f.loaders[0].(libraryLoader)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	arguments, err := json.Marshal(r)
	if err != nil {
		return nil, err
	}
	return l.AwaitResult(ctx, f.store.setup, until, arguments)
}

// openLibrary opens the clients if the driver has them. The failure waits until they have settled.
func (f *faults) openLibrary(stage load.Stage) {
	request := failover.LibraryRequest{Members: stage.LiveClients, Silent: stage.Faults[0].Do == load.Pause}
	request.Adapters = f.findAdapters()
	timeout := probeTimeout + failover.LongestJoin + failover.LongestSettling
	if len(request.Adapters) > 0 {
		timeout += failover.LongestAdapterDelay
	}
	ctx, cancel := context.WithTimeout(f.coming, timeout)
	defer cancel()
	request.RunTime = time.Since(f.zero) + f.transit.generator
	_, err := f.askLibrary(ctx, protocol.LibraryOpened, request)
	f.hasLibrary = err == nil
	f.warnOfLibrary(err)
}

func (f *faults) findAdapters() (programs []adapter.Program) {
	ctx, cancel := context.WithTimeout(f.coming, probeTimeout)
	defer cancel()
	store := storename.Driver(f.run.Store)
	names := adapter.Names(f.run.Libraries)
	for i, name := range f.run.Libraries {
		command, err := adapter.Command(ctx, store, name, process.MakeEnv(f.run.Env))
		program := adapter.Program{Name: names[i], Command: command, Shipped: adapter.Shipped(store, name)}
		if err != nil {
			program.Error = err.Error()
		}
		programs = append(programs, program)
	}
	return programs
}

// observeLibrary archives the report on the clients. If they have not recovered, it returns only once their
// sessions could have expired. The load has ended by then, so that its results do not depend on them.
func (f *faults) observeLibrary(r record.Fault, outage time.Duration, storeBack bool) {
	if !f.hasLibrary {
		return
	}
	ctx, cancel := context.WithTimeout(f.running, failover.LongestObservation+2*probeTimeout)
	defer cancel()
	arrival := time.Since(f.zero) + f.transit.generator
	request := failover.LibraryRequest{RunTime: arrival, Since: arrival - r.Injected, Outage: outage, StoreBack: storeBack}
	result, err := f.askLibrary(ctx, protocol.LibraryObserved, request)
	var report failover.LibraryReport
	if err == nil {
		err = json.Unmarshal(result, &report)
	}
	if err != nil {
		f.warnOfLibrary(err)
		return
	}
	report.Fault = r.Number
	completeReport(&report)
	if report.Unmeasured() != "" {
		f.warnOfLibrary(errors.New(report.Unmeasured()))
	}
	if report.Remedied != nil {
		completeReport(report.Remedied)
	}
	if report.RemedyError != "" {
		f.warnOfLibrary(errors.New("with " + report.Remedy + ": " + protocol.Line(report.RemedyError)))
	}
	for i := range report.Adapters {
		a := &report.Adapters[i]
		a.Adapter = protocol.Line(a.Adapter)
		a.Error = protocol.Line(a.Error)
		if a.Report != nil {
			a.Report.Fault = r.Number
			completeReport(a.Report)
		}
	}
	// Marshal cannot fail, because the report has only strings and numbers.
	detail, _ := json.Marshal(report)
	_ = f.writer.Event(record.Event{At: r.Injected, Kind: metric.LibraryEvent, Detail: string(detail)}) // see RunWriter
}

// completeReport notes the baseline in the report on one group of clients, and sanitizes the plugin's texts.
func completeReport(l *failover.LibraryReport) {
	l.HasBaseline = true
	for _, text := range []*string{&l.Name, &l.Settings, &l.Remedy, &l.RemedyOption, &l.Caveat, &l.BaselineError} {
		*text = protocol.Line(*text)
	}
}

func (f *faults) warnOfLibrary(err error) {
	if err != nil && !errors.Is(err, errors.ErrUnsupported) && f.running.Err() == nil {
		f.warn(warning.LibraryUnmeasured.New(warning.Detail(err.Error())))
	}
}
