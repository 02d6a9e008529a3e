package record

// Severity is how much a warning limits the use of a result.
type Severity string

// The severities.
const (
	SeverityInvalid Severity = "invalid" // do not use the affected numbers
	SeverityCaution Severity = "caution" // the affected numbers may be distorted
	SeverityNote    Severity = "note"    // the effect is small, or the warning is informational
)

// Scope is the part of a run that a warning is about.
type Scope string

// The scopes.
const (
	ScopeRun       Scope = "run"
	ScopePhase     Scope = "phase"
	ScopeOperation Scope = "operation"
	ScopeNode      Scope = "node"
)

// Warning is a measurement warning in structured form. docs/reference/warnings.md lists the codes
// and the named values that each code carries. The codes and the value names are stable,
// but the wording of messages may change.
type Warning struct {
	Code      string             `json:"code"`
	Severity  Severity           `json:"severity"`
	Scope     Scope              `json:"scope"`
	Phase     string             `json:"phase,omitempty"`
	Ops       []string           `json:"ops,omitempty"`
	Node      string             `json:"node,omitempty"`
	Generator string             `json:"generator,omitempty"` // the load generator that reported the warning, if there are several
	Numbers   map[string]float64 `json:"numbers,omitempty"`
	Strings   map[string]string  `json:"strings,omitempty"`
	Message   string             `json:"message"` // the warning's sentence, without a prefix
	Text      string             `json:"text"`    // Message prefixed with the names of the run and phase, as in Run.Warnings
}
