package experiment

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hint"
	"github.com/benchctl/benchctl/internal/values/limits"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// This file rejects a spec that cannot be planned.

func (s Spec) check() error {
	if len(s.Stores) == 0 {
		return hint.With(hint.NameStore, errkind.Errorf(ErrNoStore, "no store is given"))
	}
	if err := checkNumber("repeats", hint.ChangeRepeat, s.Repeat, limits.Runs.Int()); err != nil {
		return err
	}
	if err := s.checkDecided(); err != nil {
		return err
	}
	for _, threads := range s.Threads {
		if err := checkNumber("threads", hint.ChangeThreads, threads, protocol.MaxThreads); err != nil {
			return err
		}
	}
	for _, setup := range s.Setups {
		if err := s.checkSetup(setup); err != nil {
			return err
		}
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

// checkKind rejects a spec that mixes kinds of experiment, or that its kind cannot execute.
func (s Spec) checkKind() error {
	return cmp.Or(s.Fields().Check(), s.checkHeadline(), s.checkGate(), s.checkCapacity(), s.checkSizing())
}

func checkNumber(of string, remedy hint.Remedy, n, most int) error {
	switch {
	case n < 1:
		return hint.With(remedy, errkind.Errorf(ErrNumber, "invalid number of %s %d: want at least 1", of, n))
	case n > most:
		return hint.With(remedy, errkind.Errorf(ErrNumber, "invalid number of %s %d: want at most %d", of, n, most))
	}
	return nil
}

func (s Spec) checkSetup(setup Setup) error {
	for _, nodes := range setup.Nodes {
		if err := checkNumber("nodes", hint.ChangeNodes, nodes, protocol.MaxNodes); err != nil {
			return err
		}
	}
	for _, store := range s.Stores {
		if storename.Driver(store) != store && len(setup.Endpoints[store]) == 0 && !s.isSecondBuild(setup, store) {
			return errkind.Errorf(ErrEndpoints, "%s has no endpoints: "+
				"a deployed store can have a name only with an option of its own, and beside another of its driver", store)
		}
	}
	for store, endpoints := range setup.Endpoints {
		if err := CheckEndpoints(store, endpoints); err != nil {
			return err
		}
		if !s.allowsOtherSizes() && !slices.Equal(setup.Nodes, []int{len(endpoints)}) {
			invalid := errkind.Errorf(ErrEndpoints, "store %s has %s, so the number of nodes must be %d",
				store, count(len(endpoints), "endpoint"), len(endpoints))
			return hint.With(hint.ChangeNodes, invalid)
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
			invalid := errkind.Errorf(ErrOption, "an option is set for store %s, but the experiment uses only %s", store, strings.Join(s.Stores, ", "))
			return hint.With(hint.ChangeOption, invalid)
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
