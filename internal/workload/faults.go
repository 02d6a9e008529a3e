package workload

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

// ParamFaults is a parameter that every definition accepts. It adds faults to each
// measured phase. Its value is either a space-separated list of faults such as
// "kill:leader@5s", or NoFaults. With NoFaults, the run does not record the parameter.
const (
	ParamFaults = "faults"
	NoFaults    = "none"
)

type faultDefinition struct {
	place
	fields fields
}

var faultFields = []fieldType{
	{"do", ParamString, UnitNone}, {"by", ParamString, UnitNone}, {"to", ParamString, UnitNone},
	{"from", ParamString, UnitNone}, {"way", ParamString, UnitNone},
	{"at", ParamString, UnitNone}, {"every", ParamString, UnitNone}, {"for", ParamString, UnitNone},
}

// faultTimes are the fields that take a duration or a percentage of the phase.
var faultTimes = []string{"at", "every", "for"}

func (r *reading) readFaults(e yamlfile.Entry) (faults []faultDefinition) {
	items := r.Items(e)
	if len(items) == 0 {
		r.Fail(e.At, "`faults` is empty: add a fault, such as {do: kill, to: leader, at: 5s}, or remove the field")
	}
	for _, item := range items {
		r.Try(func() { faults = append(faults, r.readFault(item.Value)) })
	}
	return faults
}

func (r *reading) readFault(node yamlfile.Node) faultDefinition {
	fault := faultDefinition{place: r.At(node), fields: r.scalars(node, "a fault", faultFields)}
	if !fault.fields["do"].given {
		r.Report(fault.place, "a fault needs an action (`do`): one of %s", load.ActionNames())
		r.unread[fault.place] = true
	}
	if fault.fields["at"].given == fault.fields["every"].given {
		r.Report(fault.place, "a fault needs exactly one of `at` and `every`")
		r.unread[fault.place] = true
	}
	for _, name := range faultTimes {
		f := fault.fields[name]
		if _, ok := f.param(); ok || !f.given {
			continue
		}
		var err error
		if f.text, err = spelledField(name, f.text); err != nil {
			r.reject(f, "%s: %v", name, err)
		}
		fault.fields[name] = f
	}
	if f := fault.fields["by"]; f.given {
		if _, ok := f.param(); !ok {
			amount, err := load.ParseAmount(joinSymbol(f.text))
			if err != nil {
				r.reject(f, "by: %v", err)
			}
			f.text = amount.String()
			fault.fields["by"] = f
		}
	}
	return fault
}

// share parses a percentage of the phase's duration, such as 25%.
func share(text string) (percent float64, ok bool) {
	number, ok := strings.CutSuffix(joinSymbol(text), "%")
	if !ok {
		return 0, false
	}
	percent, err := strconv.ParseFloat(number, 64)
	return percent, err == nil && percent >= 0 && percent <= 100
}

// spelledTime returns a fault's time or duration in canonical form.
func spelledTime(text string) (string, error) {
	if percent, ok := share(text); ok {
		return strconv.FormatFloat(percent, 'f', -1, 64) + "%", nil
	}
	d, err := input.Duration(text)
	if err != nil {
		return "", fmt.Errorf("%q is not a duration such as 500ms, 10s or 2m, or a percentage of the phase such as 25%%", text)
	}
	return d.String(), nil
}

// faults binds the faults that a phase declares. For a measured phase it also binds the
// faults given in ParamFaults.
func (b *binder) faults(p phaseDefinition, phase *load.Phase) {
	definitions := p.faults
	if text := b.values[ParamFaults]; text != "" && !phase.Warmup {
		common, err := parseFaults(text)
		if err != nil {
			b.fail(p.place, "%v", err)
		}
		definitions = append(definitions[:len(definitions):len(definitions)], common...)
	}
	for _, f := range definitions {
		fault := load.PlannedFault{
			Do: load.Action(b.value(f.fields["do"])), By: b.amount(f.fields), To: load.Target(b.value(f.fields["to"])),
			From: load.Peers(b.value(f.fields["from"])), Way: load.Way(b.value(f.fields["way"])),
			At: b.timeOf(f, "at", phase), Every: b.timeOf(f, "every", phase), For: b.timeOf(f, "for", phase),
			Held: isHeld(b.value(f.fields["for"])),
		}
		if f.place != (place{}) { // faults from ParamFaults have no position and are validated with the phase
			if !b.failed[f.place] && !b.anyInvalid(f.fields) {
				b.report(f.place, f.fields, fault.Breach(*phase))
			}
			if b.failed[f.place] || b.anyInvalid(f.fields) {
				continue
			}
		}
		phase.Faults = append(phase.Faults, fault)
	}
	phase.Faulty = len(phase.Faults) > 0
}

// untilRecovered binds the field of that name, or the wait for a failover, after the phase's duration and faults.
func (b *binder) untilRecovered(p phaseDefinition, phase *load.Phase) {
	const name = "until-recovered"
	f, longest := p.fields[name], b.duration(p.fields, name)
	switch {
	case f.given && phase.HoldsFault():
		b.fail(f.place, "a fault that lasts until the failover has its own limit: remove `%s`, or give the fault a duration", name)
	case phase.HoldsFault():
		phase.Hold()
	case f.given && longest <= 0:
		b.fail(f.place, "%s: want a duration above 0", b.what(name, f))
	case !p.endUnread && !b.turnedOff(p) && !b.invalid(p.fields["for"]) && len(phase.Faults) >= len(p.faults): // an invalid field has its own error
		phase.UntilRecovered = longest
	}
}

// amount returns the magnitude of a fault.
func (b *binder) amount(fs fields) load.Amount {
	f := fs["by"]
	if !f.given {
		return load.Amount{}
	}
	amount, err := load.ParseAmount(joinSymbol(b.value(f)))
	if err != nil {
		b.fail(f.place, "%s: %v", b.what("by", f), err)
	}
	return amount
}

// timeOf returns one of a fault's time fields, or 0 if it is absent.
func (b *binder) timeOf(of faultDefinition, name string, phase *load.Phase) time.Duration {
	f := of.fields[name]
	if !f.given {
		return 0
	}
	text := b.value(f)
	if percent, ok := share(text); ok {
		if phase.For == 0 {
			b.fail(f.place, "%s: %s needs a phase with a duration (`for`): use a time such as 5s", b.what(name, f), text)
		}
		return time.Duration(percent / 100 * float64(phase.For)).Round(time.Millisecond)
	}
	parse := input.Duration
	if name == "for" && isHeld(text) {
		parse = parseHeld
	}
	d, err := parse(text)
	if err != nil {
		_, err = spelledField(name, text)
		b.fail(f.place, "%s: %v", b.what(name, f), err)
	}
	return b.limited(name, f, d)
}

// word formats the fault as parseFault accepts it.
func (f faultDefinition) word() string {
	var word strings.Builder
	word.WriteString(f.fields.text("do", ""))
	if by := f.fields.text("by", ""); by != "" {
		word.WriteString("=" + by)
	}
	for _, target := range []string{f.fields.text("to", ""), f.fields.used("from", string(load.FromAll)), f.fields.used("way", string(load.Both))} {
		if target != "" {
			word.WriteString(":" + target)
		}
	}
	if at := f.fields.text("at", ""); at != "" {
		word.WriteString("@" + at)
	}
	if every := f.fields.text("every", ""); every != "" {
		word.WriteString("/" + every)
	}
	if lasts := f.fields.used("for", "0s"); lasts != "" {
		word.WriteString("+" + lasts)
	}
	return word.String()
}

// spell formats faults as parseFaults accepts them.
func spell(faults []faultDefinition) string {
	if len(faults) == 0 {
		return NoFaults
	}
	return strings.Join(moreslices.Map(faults, faultDefinition.word), " ")
}

// canonicalFault is the canonical form of a fault.
type canonicalFault struct {
	Do    string `json:"do"`
	By    string `json:"by,omitempty"`
	To    string `json:"to,omitempty"`
	From  string `json:"from,omitempty"`
	Way   string `json:"way,omitempty"`
	At    string `json:"at,omitempty"`
	Every string `json:"every,omitempty"`
	For   string `json:"for,omitempty"`
}

func (f faultDefinition) canonical() canonicalFault {
	return canonicalFault{
		Do: f.fields.text("do", ""), By: f.fields.text("by", ""), To: f.fields.text("to", ""),
		From: f.fields.used("from", string(load.FromAll)), Way: f.fields.used("way", string(load.Both)),
		At: f.fields.text("at", ""), Every: f.fields.text("every", ""), For: f.fields.used("for", "0s"),
	}
}
