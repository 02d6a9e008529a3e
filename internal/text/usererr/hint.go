// Package usererr gives an error its kind, such as a usage error, and its remedy, such as the right spelling.
//
// Lower packages do not know the command line, so an error's message states only the cause.
// A [Hint] names the remedy as a value, and internal/cli turns it into the flag to use. Hints
// survive wrapping with %w and errors.Join, and never change an error's message.
package usererr

import (
	"regexp"
	"slices"
)

// A Remedy is something that the user can do about an error.
type Remedy int

// Remedies for an experiment.
const (
	NameStore Remedy = iota
	ChangeRepeat
	ChangeThreads
	ChangeNodes
	ChangeOption
	OtherDataDir
	FreeDataDir
	OtherLogDir
	LongerReadyTimeout
	LocalLoad      // generate the load in one local process
	SeparateNodes  // run embedded nodes as processes, or else apply LocalLoad
	FewerHosts     // use fewer hosts or more threads
	ReachableNodes // put the nodes where remote load generators can connect to them
	RemoteLoad     // the value is an example of a host
	AllowChangedPlugin
	AllowEffects     // the value lists the effects
	AllowHazards     // likewise
	GiveStorageLimit // the value names the sizes, and says how to look them up
	GiveConnectionLimit
	ListMembers
	FewerConnections // the value lists the parameters that fit, separated by spaces
	TrustPlan
	NameImage
	OtherStores
	AcceptDifference // the value lists the differences
	MatchStore       // the value is the store that answers at the endpoints
	GiveTarget
	AllowOverload
	ChangeTimeout // of the clients' requests
	ChooseWarmUp
	LimitPods
	RunThrough // the value is the start of a command line that runs benchctl with the permissions that it lacks

	// Remedies for a bisection.

	LongerRuns
	InspectRun
	WorkingEnd
	FreshBisection

	// Remedies for an archive.

	CreateArchive
	CreateArchiveDir
	OtherArchive
	WritableArchive
	LocalArchive
	RepairArchive
	ReplaceFile
	RaiseWorkloadVersion // the value is the next version
	ListUnprunedRuns

	// Remedies for a chart.

	RunSweep
	RunNodeCounts
	RunThreadCounts
	RunFaults
	ChooseOver // the value is a key that varies
	ChangeOver
	LabelRuns
	ChangeBy
	ChangeYRange
	PositiveYRange
	NoXScale
	LinearX
	LinearY
	LargerChart

	// Count is the number of remedies.
	Count
)

// A Hint is a remedy, with a value for the remedies that suggest one.
type Hint struct {
	Remedy Remedy
	Value  string
}

// With attaches a remedy to err, which must not be nil.
func With(remedy Remedy, err error) error { return WithValue(remedy, "", err) }

// WithValue is like [With] for a remedy that suggests a value.
func WithValue(remedy Remedy, value string, err error) error {
	return &hinted{err, Hint{remedy, value}}
}

// ForSetting attaches a remedy to the error about an unknown option or parameter, if its name means a
// setting of the experiment.
func ForSetting(name string, err error) error {
	if timeoutName.MatchString(name) {
		return With(ChangeTimeout, err)
	}
	return err
}

var timeoutName = regexp.MustCompile(`(?i)^((client|request|operation|op|command)[-_]?)?timeout$`)

// Without hides the hints in err. Use it when the hints are known not to apply.
func Without(err error) error { return &hidden{err} }

// HintOf returns the distinct hints in err's tree, outermost first.
func HintOf(err error) []Hint { return collect(nil, err) }

func collect(hints []Hint, err error) []Hint {
	switch e := err.(type) { //nolint:errorlint // This function walks the tree itself.
	case *hidden:
	case *hinted:
		if !slices.Contains(hints, e.hint) {
			hints = append(hints, e.hint)
		}
		return collect(hints, e.error)
	case interface{ Unwrap() error }:
		return collect(hints, e.Unwrap())
	case interface{ Unwrap() []error }:
		for _, cause := range e.Unwrap() {
			hints = collect(hints, cause)
		}
	}
	return hints
}

type hinted struct {
	error
	hint Hint
}

func (e *hinted) Unwrap() error { return e.error }

type hidden struct{ error }

func (e *hidden) Unwrap() error { return e.error }
