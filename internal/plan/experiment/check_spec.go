package experiment

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file rejects a spec that cannot be planned.

func (s Spec) check() error {
	if len(s.Stores) == 0 {
		return usererr.With(usererr.NameStore, usererr.Errorf(ErrNoStore, "no store is given"))
	}
	if err := CheckRepeat(s.repeats()); err != nil {
		return err
	}
	if err := s.checkDecided(); err != nil {
		return err
	}
	if err := s.checkThreadsAndSetups(); err != nil {
		return err
	}
	if err := s.checkWorkloads(); err != nil {
		return err
	}
	if err := s.checkKind(); err != nil {
		return err
	}
	if err := s.checkValues(); err != nil {
		return err
	}
	return checkRunCount(s.size())
}

func (s Spec) checkThreadsAndSetups() error {
	for _, threads := range s.Threads {
		if err := checkNumber("threads", usererr.ChangeThreads, threads, protocol.MaxThreads); err != nil {
			return err
		}
	}
	for _, setup := range s.Setups {
		if err := s.checkSetup(setup); err != nil {
			return err
		}
	}
	return nil
}

// checkKind rejects a spec that mixes kinds of experiment, or that its kind cannot execute.
func (s Spec) checkKind() error {
	return cmp.Or(s.Fields().Check(), s.checkHeadline(), s.checkGate(), s.checkCapacity(), s.checkSizing())
}

// CheckRepeat rejects a number of repeats that is out of range.
func CheckRepeat(n int) error {
	return checkNumber("repeats", usererr.ChangeRepeat, n, limits.Runs.Int())
}

func checkNumber(noun string, remedy usererr.Remedy, n, limit int) error {
	switch {
	case n < 1:
		return usererr.With(remedy, usererr.Errorf(ErrNumber, "invalid number of %s %d: want at least 1", noun, n))
	case n > limit:
		return usererr.With(remedy, usererr.Errorf(ErrNumber, "invalid number of %s %d: want at most %d", noun, n, limit))
	}
	return nil
}

func (s Spec) checkSetup(setup Setup) error {
	if err := CheckHosts(slices.Concat(s.Hosts, setup.NodeHosts)...); err != nil {
		return err
	}
	for _, nodes := range setup.Nodes {
		if err := checkNumber("nodes", usererr.ChangeNodes, nodes, protocol.MaxNodes); err != nil {
			return err
		}
	}
	for _, store := range s.Stores {
		if storename.Driver(store) != store && len(setup.Endpoints[store]) == 0 && !s.isSecondBuild(setup, store) {
			return usererr.Errorf(ErrEndpoints, "%s has no endpoints: "+
				"a deployed store can have a name only with an option of its own, and beside another of its driver", store)
		}
	}
	for store, endpoints := range setup.Endpoints {
		if err := CheckEndpoints(store, endpoints); err != nil {
			return err
		}
	}
	if err := setup.checkDimensions(); err != nil {
		return err
	}
	if err := setup.checkHardware(); err != nil {
		return err
	}
	if err := setup.checkLogDir(); err != nil {
		return err
	}
	if err := setup.checkNetwork(); err != nil {
		return err
	}
	for store := range setup.Options {
		if !slices.Contains(s.Stores, store) {
			invalid := usererr.Errorf(ErrOption, "an option is set for store %s, but the experiment uses only %s", store, strings.Join(s.Stores, ", "))
			return usererr.With(usererr.ChangeOption, invalid)
		}
	}
	if _, taken := s.Labels[selection.SetupLabel]; taken && setup.Name != "" {
		return fmt.Errorf("the label %q is reserved for setup names such as %q: rename your label", selection.SetupLabel, setup.Name)
	}
	return nil
}

// isSecondBuild tells a named store that is meant to be deployed from a cluster whose endpoints were forgotten.
func (s Spec) isSecondBuild(setup Setup, store string) bool {
	isRival := func(other string) bool {
		return other != store && storename.Driver(other) == storename.Driver(store) && len(setup.Endpoints[other]) == 0
	}
	return len(setup.Options[store])+len(setup.Libraries[store]) > 0 && slices.ContainsFunc(s.Stores, isRival)
}

func (s Setup) checkLogDir() error {
	given := slices.ContainsFunc(normalForms(dimension.LogDir, s.LogDir), func(dir string) bool { return dir != "" })
	if given && len(s.Endpoints) > 0 {
		return errors.New("cannot choose the log directory of an existing cluster: let benchctl deploy the store")
	}
	return nil
}

// checkHeadline rejects a spec that has a budget, but not exactly one headline to decide.
func (s Spec) checkHeadline() error {
	switch {
	case s.Precision < 0 || s.Precision >= 1:
		return fmt.Errorf("invalid precision %v: want a fraction between 0 and 1", s.Precision)
	case s.Budget == 0 && s.Precision > 0:
		return errors.New("`precision` needs a `budget`, and no `fail_on` or `raise`")
	case s.Budget == 0:
		return nil
	case s.Budget < 0:
		return fmt.Errorf("invalid budget %v: want a positive duration", s.Budget)
	case s.ReuseClusters:
		return errors.New("a budget for deciding the headline cannot be combined with reused clusters, whose runs count as one repeat")
	case len(s.Workloads) != 1:
		return fmt.Errorf("a budget without `fail_on` or `raise` needs one workload, whose headline it decides, but the experiment has %d", len(s.Workloads))
	case s.of(s.Workloads[0]).Repeat > stats.MaxLooks:
		invalid := usererr.Errorf(ErrNumber, "invalid number of repeats for an experiment with a budget: want at most %d", stats.MaxLooks)
		return usererr.With(usererr.ChangeRepeat, invalid)
	}
	return nil
}

func (s Spec) checkGate() error {
	switch {
	case s.Gate == nil:
		return nil
	case s.SkipUnsupported:
		return errors.New("`fail_on` cannot be combined with `skip_unsupported`: a gate must judge all its workloads")
	}
	return s.checkBudget()
}
