// Package warning is the catalogue of measurement warnings. It creates and renders
// warnings, decides their severity, and defines how they are grouped and ranked. No code
// depends on the wording of a warning.
//
// To add a warning, define a Kind in the file messages*.go of its topic, call its New method, and
// regenerate docs/reference/warnings.md with `UPDATE=1 go test -run TestWarningsPage ./docs`.
package warning

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Kind is an entry of the catalogue.
type Kind struct {
	Code          string
	Scope         record.Scope
	Severity      record.Severity // the default, which Grade may raise
	Grade         Grade
	Rank          string // name of the number that ranks warnings of this kind; may be empty
	RankPer       string // name of a count by which that number is divided; may be empty
	Prominence    Prominence
	FollowsFaults bool   // an injected fault explains it
	Predicate     bool   // the message has no subject, and must follow the name of its store
	Remark        string // if the prominence is Marked, the words beside a drawn value
	Retired       bool   // only the archives of earlier releases have it

	// Template is the message, with the names of values in braces. A part in square
	// brackets is omitted if one of its values is missing or empty.
	Template string

	Meaning, Effect, Remedy string
}

// Prominence says where a short answer shows a warning. An invalid one is always an alert.
type Prominence int

// The prominences.
const (
	Ordinary   Prominence = iota // shown if it is the main caveat, and otherwise named by its code
	Stated                       // the answer's tables or its footer say the same
	Essential                    // always shown, because it explains a missing result or certainly biases one
	Marked                       // always shown with a mark on its results, because they measure something else than their rivals
	Unlike                       // an alert, because the sides are not like for like
	NotAsAsked                   // an alert, because something else was measured than the user asked for
)

// KindOf returns the kind of a warning, which is [Unclassified] if its code is unknown.
func KindOf(w record.Warning) *Kind { return cmp.Or(Lookup(w.Code), Unclassified) }

// Grade raises the severity when a number reaches a threshold. A threshold of 0 is unused.
type Grade struct {
	By               string
	Caution, Invalid float64
}

const (
	invalid = record.SeverityInvalid
	caution = record.SeverityCaution
	note    = record.SeverityNote

	run       = record.ScopeRun
	phase     = record.ScopePhase
	operation = record.ScopeOperation
	node      = record.ScopeNode
)

var catalogue = map[string]*Kind{}

func define(k Kind) *Kind {
	if catalogue[k.Code] != nil {
		panic("warning code " + k.Code + " is defined twice")
	}
	catalogue[k.Code] = &k
	return &k
}

// Lookup returns the kind that has the given code, or nil. A newer plugin or archive may
// use unknown codes.
func Lookup(code string) *Kind { return catalogue[code] }

// Codes returns all codes in alphabetical order.
func Codes() []string { return slices.Sorted(maps.Keys(catalogue)) }

// New creates a warning of this kind.
func (k *Kind) New(values ...Value) record.Warning {
	w := record.Warning{Code: k.Code, Severity: k.Severity, Scope: k.Scope}
	texts := make(map[string]string, len(values))
	for _, v := range values {
		v.store(&w)
		texts[v.name] = v.text
	}
	switch g, n := k.Grade, w.Numbers[k.Grade.By]; {
	case g.Invalid > 0 && n >= g.Invalid:
		w.Severity = invalid
	case g.Caution > 0 && n >= g.Caution:
		w.Severity = caution
	}
	w.Message = render(k.Template, texts)
	return Named("", w)
}

// Named returns w with its Text set. The text consists of the run's name (which may be
// empty), the warning's phase and load generator, and the message.
func Named(name string, w record.Warning) record.Warning {
	w.Text = w.Message
	if place := Place(name, w); place != "" {
		w.Text = place + ": " + w.Message
	}
	return w
}

// Place names the run or series, the phase and the load generator of a warning.
func Place(name string, w record.Warning) string {
	var parts []string
	if name != "" {
		parts = append(parts, name)
	}
	if w.Phase != "" {
		parts = append(parts, "phase "+w.Phase)
	}
	if w.Generator != "" {
		parts = append(parts, "load generator "+w.Generator)
	}
	return strings.Join(parts, ", ")
}

// Line is a warning as it is printed: its text, severity and code.
func Line(w record.Warning) string { return fmt.Sprintf("%s [%s: %s]", w.Text, w.Severity, w.Code) }

// Lines returns the Line of each warning.
func Lines(warnings []record.Warning) []string {
	var lines []string
	for _, w := range warnings {
		lines = append(lines, Line(w))
	}
	return lines
}

// Texts returns the text of each warning, for the fields that predate codes.
func Texts(warnings []record.Warning) []string {
	var texts []string
	for _, w := range warnings {
		texts = append(texts, w.Text)
	}
	return texts
}

// FromText wraps a warning that has only a text.
func FromText(text string) record.Warning {
	return record.Warning{Code: Unclassified.Code, Severity: Unclassified.Severity, Scope: Unclassified.Scope, Message: text, Text: text}
}

// Join returns a warning for each text. It uses the matching entry of `details` if there
// is one, and otherwise creates an [Unclassified] warning.
func Join(texts []string, details []record.Warning) []record.Warning {
	var all []record.Warning
	for _, text := range texts {
		if i := slices.IndexFunc(details, func(w record.Warning) bool { return w.Text == text }); i >= 0 {
			all = append(all, details[i])
		} else {
			all = append(all, FromText(text))
		}
	}
	return all
}

// Add appends warnings to a run's Warnings and WarningDetails, and skips any that the run
// already has. It does not modify the old slices, which several runs may share.
func Add(r *record.Run, warnings ...record.Warning) {
	r.Warnings, r.WarningDetails = slices.Clip(r.Warnings), slices.Clip(r.WarningDetails)
	for _, w := range warnings {
		if !slices.Contains(r.Warnings, w.Text) {
			r.Warnings, r.WarningDetails = append(r.Warnings, w.Text), append(r.WarningDetails, w)
		}
	}
}

// Remove deletes a warning from a run, with or without its details. Like [Add], it does not modify the old slices.
func Remove(r *record.Run, w record.Warning) {
	r.Warnings = slices.Clone(r.Warnings)
	r.Warnings = slices.DeleteFunc(r.Warnings, func(text string) bool { return text == w.Text })
	r.WarningDetails = slices.Clone(r.WarningDetails)
	r.WarningDetails = slices.DeleteFunc(r.WarningDetails, func(own record.Warning) bool { return own.Text == w.Text })
}

// IsIn reports whether a run has a warning of this kind.
func (k *Kind) IsIn(r *record.Run) bool {
	return slices.ContainsFunc(r.WarningDetails, func(w record.Warning) bool { return w.Code == k.Code })
}

// OfRun returns the warnings of a run, the most severe first.
func OfRun(r *record.Run) []record.Warning {
	all := Join(r.Warnings, r.WarningDetails)
	slices.SortStableFunc(all, func(a, b record.Warning) int { return Weight(b.Severity) - Weight(a.Severity) })
	return all
}

// Unclassified is the kind of warnings that have only a text.
var Unclassified = define(Kind{
	Code: "unclassified", Scope: run, Severity: caution,
	Meaning: "The warning has a message but no code. It comes from an archive or a plugin of an earlier release, or from an imported file.",
	Effect:  "The effect is unknown: read the message. Such warnings are grouped only if their messages are identical.",
	Remedy:  "For future runs, rebuild the plugin with the current SDK.",
})
