package workload

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// canonicalForm is the hashed form of a definition. It must never change for a released
// definition, so fields added later are omitted when unused.
type canonicalForm struct {
	Name    string           `json:"name"`
	Version int              `json:"version"`
	Seed    uint64           `json:"seed"`
	Params  []canonicalParam `json:"params"`
	Space   string           `json:"space"`
	Choose  string           `json:"choose"`
	Count   string           `json:"count"`
	Size    string           `json:"size"`
	canonicalKeys
	canonicalValues
	Phases  []canonicalPhase `json:"phases"`
	Groups  []canonicalGroup `json:"groups,omitempty"`
	Require []string         `json:"require,omitempty"`
	Clients string           `json:"clients,omitempty"`

	Timeout   int64 `json:"timeout_ns,omitempty"`
	LargeData bool  `json:"large_data,omitempty"`
	Nodes     int   `json:"nodes,omitempty"`

	SessionTimeout string `json:"session_timeout,omitempty"`
	AutoThreads    bool   `json:"auto_threads,omitempty"`
}

type canonicalParam struct {
	Name    string    `json:"name"`
	Type    ParamType `json:"type"`
	Default string    `json:"default"`
	Presets presets   `json:"presets,omitempty"`
	Scale   *scale    `json:"scale,omitempty"`
}

type canonicalPhase struct {
	Name   string           `json:"name"`
	Warmup bool             `json:"warmup"`
	Mix    []canonicalShare `json:"mix"`
	For    string           `json:"for"`
	Ops    string           `json:"ops"`
	Fill   bool             `json:"fill"`
	canonicalPace
	KeysPerTransaction string           `json:"keys_per_transaction,omitempty"`
	Watchers           string           `json:"watchers,omitempty"`
	Faults             []canonicalFault `json:"faults,omitempty"`
	Native             bool             `json:"native,omitempty"`
	Groups             []canonicalPhase `json:"groups,omitempty"`
	Limit              string           `json:"limit,omitempty"`
	PageSize           string           `json:"page_size,omitempty"`
	TTL                string           `json:"ttl,omitempty"`
	InFlight           string           `json:"in_flight,omitempty"`
	CompactEvery       string           `json:"compact_every,omitempty"`
	TotalOps           string           `json:"total_ops,omitempty"`
	TimeLimit          string           `json:"time_limit,omitempty"`
	UntilRecovered     string           `json:"until_recovered,omitempty"`
	Bulk               bool             `json:"bulk,omitempty"`
	Optional           bool             `json:"optional,omitempty"`
	LiveClients        string           `json:"live_clients,omitempty"`
	When               string           `json:"when,omitempty"`
	Hold               string           `json:"hold,omitempty"`
}

type canonicalShare struct {
	Op     sample.Op `json:"op"`
	Weight string    `json:"weight"`
}

// Canonical returns the definition's canonical form: JSON with a fixed field order,
// defaults filled in and values normalized. Definitions that differ only in notation have
// the same canonical form.
func (d *Definition) Canonical() []byte { return d.form().document() }

// WithoutFaults returns the canonical form without the definition's faults, targets, name,
// version, and its defaults for parameters and nodes.
func (d *Definition) WithoutFaults() string {
	form := d.form()
	form.Name, form.Version = "", 0
	form.Require = nil
	form.Nodes = 0
	form.Params = slices.DeleteFunc(form.Params, func(p canonicalParam) bool { return p.Presets == nil })
	for i := range form.Params {
		form.Params[i].Default = ""
	}
	if len(form.Params) == 0 {
		form.Params = nil
	}
	for i := range form.Phases {
		form.Phases[i].Faults = nil
	}
	return string(form.document())
}

func (d *Definition) form() canonicalForm {
	form := canonicalForm{
		Name: d.Name, Version: d.Version, Seed: d.Seed,
		Space:           d.keys.text("space", ""),
		Choose:          d.keys.text("choose", string(load.ChooseSequential)),
		Count:           d.keys.text("count", ""),
		Size:            d.values.fields.text("size", ""),
		Clients:         d.top.used("clients", "0"),
		Timeout:         d.Timeout.Nanoseconds(),
		LargeData:       d.largeData,
		Nodes:           d.Nodes,
		SessionTimeout:  d.top.text("session-timeout", ""),
		AutoThreads:     d.autoThreads,
		canonicalKeys:   d.keys.canonicalKeys(),
		canonicalValues: d.values.canonical(),
		Params:          []canonicalParam{}, Phases: []canonicalPhase{},
	}
	for _, p := range d.Params {
		form.Params = append(form.Params, canonicalParam{p.Name, p.Type, p.Default, d.presets[p.Name], d.scales[p.Name]})
	}
	slices.SortFunc(form.Params, func(a, b canonicalParam) int { return strings.Compare(a.Name, b.Name) })
	for _, p := range d.phases {
		form.Phases = append(form.Phases, p.canonical())
	}
	for _, f := range d.require {
		form.Require = append(form.Require, f.text)
	}
	for _, g := range d.groups {
		form.Groups = append(form.Groups, g.canonical())
	}
	return form
}

func (form canonicalForm) document() []byte {
	document, err := json.Marshal(form)
	if err != nil {
		panic(err) // marshaling strings and numbers cannot fail
	}
	return document
}

func (p phaseDefinition) canonical() canonicalPhase {
	form := canonicalPhase{
		Name: p.name, Warmup: p.warmup, Fill: p.fill, Native: p.native, Bulk: p.bulk, Optional: p.optional,
		For: p.fields.text("for", ""),
		Ops: p.fields.text("ops", ""),

		canonicalPace:      p.fields.canonicalPace(),
		KeysPerTransaction: p.fields.text("keys-per-transaction", ""),
		Watchers:           p.fields.used("watchers", "0"),
		Limit:              p.fields.used("limit", "0"),
		PageSize:           p.fields.used("page-size", "0"),
		TTL:                p.fields.used("ttl", load.DefaultTTL.String()),
		InFlight:           p.fields.used("in-flight", "1"),
		CompactEvery:       p.fields.used("compact-every", "0s"),
		TotalOps:           p.fields.text("total-ops", ""),
		TimeLimit:          p.fields.text("time-limit", ""),
		UntilRecovered:     p.fields.text("until-recovered", ""),
		LiveClients:        p.fields.used("live-clients", "0"),
		When:               p.fields.text("when", ""),
		Hold:               p.fields.used("hold", "0s"),
	}
	for _, own := range p.groups {
		form.Groups = append(form.Groups, own.canonical())
	}
	slices.SortFunc(form.Groups, func(a, b canonicalPhase) int { return strings.Compare(a.Name, b.Name) })
	for _, f := range p.faults {
		form.Faults = append(form.Faults, f.canonical())
	}
	for _, s := range p.mix {
		form.Mix = append(form.Mix, canonicalShare{s.op, s.weight.text})
		if s.op.Several() {
			form.KeysPerTransaction = cmp.Or(form.KeysPerTransaction, strconv.Itoa(defaultKeysPerTransaction))
		}
	}
	slices.SortFunc(form.Mix, func(a, b canonicalShare) int { return int(a.Op) - int(b.Op) })
	return form
}

// SHA256 returns the hash of the canonical form in hexadecimal.
func (d *Definition) SHA256() string {
	sum := sha256.Sum256(d.Canonical())
	return hex.EncodeToString(sum[:])
}
