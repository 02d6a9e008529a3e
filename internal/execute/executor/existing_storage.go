package executor

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// announceStorage shows the risks to the cluster's storage, and warns if a budget applies to the run.
func (e *execution) announceStorage(p *prepared, a safety.Admission) {
	policy := a.Policy()
	observer, summarizes := e.executor.Observer.(NoticeObserver)
	if summarizes {
		observer.Notify(quota.Notice{
			Driver:       storename.Driver(a.Run.Store),
			Policy:       policy,
			MemoryRisk:   a.Resource().MemoryRisk(a.Cluster.Space, a.Terms.NamedLimits) != "",
			KeepsSpace:   a.Reclaim() != "",
			SizesIgnored: !policy.Given && (len(a.Terms.NamedLimits) > 0 || a.Terms.FreeSpace > 0 || a.Terms.StorageLimit > 0),
		})
	}
	if policy.Budget == 0 {
		return
	}
	w := warning.StorageBudget.New(warning.Detail(a.Budget(policy)))
	p.warn(w)
	if policy.Given && policy.Free == 0 {
		w = warning.StorageAssumedFree.New(warning.Size("limit_bytes", policy.Budget))
		p.warn(w)
	} else if summarizes {
		return
	}
	e.advise(a.SuggestLimit(errors.New(warning.Line(w))))
}

// executeWithinStorage executes the load under the storage policy of an existing cluster.
func (r *running) executeWithinStorage(ctx context.Context, p prepared, request protocol.RunRequest, into *sink) error {
	if !p.setup.External {
		return r.execute(ctx, request, into)
	}
	a := safety.Admission{Run: r.run, Cluster: p.cluster, Terms: r.execution.plan.Terms, Names: r.execution.plan.Clusters.Names, Paired: r.side != nil}
	policy := a.Policy()
	terms := protocol.StorageTerms{Space: p.cluster.Space, Free: policy.Free, Allowance: p.allowance}
	terms.Heartbeat = r.run.Load.Writes() // a read-only run has no keys to protect, and may lack the consent to write
	// A plugin gets only the resulting bound, because it would trust any size from the user.
	switch {
	case policy.Budget > 0:
		terms.Space = nil
		terms.Limit = policy.Budget
	case policy.Given:
		terms.Limit = policy.Limit
	}
	allowed := max(policy.Budget-r.execution.spent.Add(a, 0), 0) / int64(a.Sides())
	terms.Spent = policy.Budget - allowed // the other sides' parts of the remaining budget count as spent
	request.Storage = &terms

	s := &storageSink{sink: into, announced: &r.execution.announced}
	err := r.execute(ctx, request, s)
	switch {
	case err != nil && s.reports < max(p.generators, 1) && r.journal.begun():
		s.used.Bytes = allowed // a load generator died, so its writes are unknown
	case err != nil && (s.used.AtBudget || s.stopped):
		err = usererr.Errorf(safety.ErrGuard, "%w", a.SuggestLimit(err))
	}
	if err != nil && s.refused {
		err = usererr.Errorf(safety.ErrGuard, "%w", err)
	}
	if p.cluster.WriteCost.History {
		r.execution.spent.Add(a, s.used.Bytes)
	}
	return err
}

// storageSink keeps account of a run's writes to an existing cluster.
type storageSink struct {
	*sink
	used    protocol.StorageUse // by all load generators
	reports int
	stopped bool // by the plugin's guard
	refused bool // a connection, by a server's limit

	announced *sync.Map // see execution.announced
}

var _ protocol.StorageSink = (*storageSink)(nil)

// Incident notes a stop by the guard, and archives the incident.
func (s *storageSink) Incident(at time.Duration, i driver.Incident) error {
	if i.Kind == driver.SessionRefused { // it may precede the run start, and the run's error reports it
		s.refused = true
		return nil
	}
	s.stopped = s.stopped || i.Kind == protocol.SpaceStop
	return s.sink.Incident(at, i)
}

// Finished shows which phases the plugin has shortened, and archives its final report.
func (s *storageSink) Finished(f protocol.Finished) error {
	for _, w := range f.WarningDetails {
		if w.Code == warning.PhaseShortened.Code {
			s.showShortened(w)
		}
	}
	return s.sink.Finished(f)
}

// showShortened shows the first shortened phase of the experiment. The others are among the result's notes.
func (s *storageSink) showShortened(w record.Warning) {
	if _, shown := s.announced.LoadOrStore(w.Code, true); !shown {
		s.observer.Left(warning.Line(warning.Named(s.run.String(), w)))
	}
}

// StorageUsed adds the report of a load generator.
func (s *storageSink) StorageUsed(use protocol.StorageUse) {
	s.reports++
	s.used.Bytes += min(max(use.Bytes, 0), 1<<50)
	s.used.AtBudget = s.used.AtBudget || use.AtBudget
}
