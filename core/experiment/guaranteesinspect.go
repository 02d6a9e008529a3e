package experiment

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
)

// guaranteesWriter is a RunWriter that can correct the guarantees with which its run began.
type guaranteesWriter interface {
	ReplaceGuarantees(document json.RawMessage) error
}

// inspectDurability records the durability of the running servers if it is weaker than the declared one.
func (r *running) inspectDurability(ctx context.Context, p *prepared) error {
	plugin, canInspect := r.deployment.generator().Setups.(inspector)
	writer, canRecord := r.writer.(guaranteesWriter)
	if !canInspect || !canRecord || !p.description.InspectsDurability || !p.hasOpaqueSettings() {
		return nil
	}
	inspection, err := plugin.Inspect(ctx, p.setup, false)
	if err != nil || inspection.Writes == nil || !isLessDurable(*inspection.Writes, p.guarantees) {
		return err
	}
	found := inspection.Writes.Of(p.setup)
	p.guarantees.Durability = found.Durability
	p.guarantees.Window = found.Window
	p.guarantees.HeldBy = found.HeldBy
	p.guarantees.Notes = append(p.guarantees.Notes, "the running servers showed that a binary, setting or variable has weakened their durability")
	document, err := encodeGuarantees(p.guarantees)
	if err != nil {
		return err
	}
	return writer.ReplaceGuarantees(document)
}

// hasOpaqueSettings reports whether the user gave a program, a variable or free text, whose effects a driver cannot foresee.
func (p prepared) hasOpaqueSettings() bool {
	for name, value := range p.run.Options {
		understood := slices.ContainsFunc(p.description.Options, func(o driver.Option) bool {
			return o.Name == name && (len(o.Allowed) > 0 || o.Type == driver.Int || o.Type == driver.Bool || o.Type == driver.Duration)
		})
		if value != "" && !understood {
			return true
		}
	}
	return len(p.run.Env) > 0
}

func isLessDurable(found, declared driver.Guarantees) bool {
	if found.Durability == driver.DurableInterval {
		return declared.Durability == driver.DurableFsync || declared.Durability == driver.DurableInterval && found.Window > declared.Window
	}
	return found.Durability == driver.DurableMemory && declared.Durability != driver.DurableMemory
}
