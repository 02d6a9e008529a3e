package ramp

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// MethodParam is the parameter in which a run records its [Method]. Runs without it are judged one by
// one, and all their steps are equally long.
const MethodParam = "sizing_method"

// IsParam reports whether a parameter is set by a sizing experiment rather than by the user.
func IsParam(name string) bool { return name == Param || name == MethodParam }

// Method holds the settings of a sizing experiment that judges the runs of a step together.
type Method struct {
	// Hold is the least time for which a run measures the stated load.
	Hold time.Duration
	// Enough is the time in which the stated load yields enough samples for every target.
	Enough time.Duration
	// Raised holds, by group, the factor of a rate that would otherwise yield too few samples.
	Raised map[string]float64
	// Wait is the longest time for which a failed leader stays down, if a target limits the outage.
	Wait time.Duration
	// Failovers is how often each failure of the leader is measured, if more than once.
	Failovers int
	// Runs is the least number of runs that measure the stated load, if more than [ConfirmingRuns].
	Runs int
}

// The words of [MethodParam].
const (
	pooledWord    = "pooled"
	holdWord      = "hold"
	enoughWord    = "enough"
	waitWord      = "wait"
	failoversWord = "failovers"
	runsWord      = "runs"
	raisePrefix   = "raise:"
)

// String returns the value of [MethodParam].
func (m Method) String() string {
	words := []string{pooledWord}
	if m.Hold > 0 {
		words = append(words, holdWord+"="+m.Hold.String())
	}
	if m.Enough > 0 {
		words = append(words, enoughWord+"="+m.Enough.String())
	}
	for _, group := range slices.Sorted(maps.Keys(m.Raised)) {
		words = append(words, raisePrefix+group+"="+formatMultiple(m.Raised[group]))
	}
	if m.Wait > 0 {
		words = append(words, waitWord+"="+m.Wait.String())
	}
	if m.Failovers > 1 {
		words = append(words, failoversWord+"="+strconv.Itoa(m.Failovers))
	}
	if m.Runs > ConfirmingRuns {
		words = append(words, runsWord+"="+strconv.Itoa(m.Runs))
	}
	return strings.Join(words, " ")
}

// ParseMethod parses the value of [MethodParam].
func ParseMethod(text string) (Method, error) {
	m := Method{Raised: map[string]float64{}}
	for word := range strings.FieldsSeq(text) {
		name, value, _ := strings.Cut(word, "=")
		group, raises := strings.CutPrefix(name, raisePrefix)
		var err error
		valid := word == pooledWord
		switch {
		case name == holdWord:
			m.Hold, err = time.ParseDuration(value)
			valid = m.Hold > 0
		case name == enoughWord:
			m.Enough, err = time.ParseDuration(value)
			valid = m.Enough > 0
		case name == waitWord:
			m.Wait, err = time.ParseDuration(value)
			valid = m.Wait > 0 && m.Wait <= LongestWait
		case name == failoversWord:
			m.Failovers, err = strconv.Atoi(value)
			valid = m.Failovers > 1
		case name == runsWord:
			m.Runs, err = strconv.Atoi(value)
			valid = m.Runs > ConfirmingRuns
		case raises:
			m.Raised[group], err = strconv.ParseFloat(value, 64)
			valid = m.Raised[group] > 1 && !math.IsInf(m.Raised[group], 0)
		}
		if err != nil || !valid {
			return m, fmt.Errorf("invalid setting %.40q in %s", word, MethodParam)
		}
	}
	return m, nil
}

// ConfirmingRuns is the number of runs on which a deciding result should rest.
const ConfirmingRuns = 2

// Sharing returns the number of runs among which the time and the samples of the stated load are divided.
func Sharing(repeats, wanted int) int { return min(repeats, max(wanted, ConfirmingRuns)) }
