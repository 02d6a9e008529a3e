package workload

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"github.com/goccy/go-yaml/ast"

	"github.com/benchctl/benchctl/core/internal/yamlfile"
	"github.com/benchctl/benchctl/core/load"
)

type valuesDefinition struct {
	fields     fields // nil if no values are declared
	sizes      []sizeDefinition
	sizesPlace place
}

type sizeDefinition struct {
	size   int
	weight field
}

var valueFields = []fieldType{
	{"size", ParamInt, UnitBytes}, {"size-to", ParamInt, UnitBytes}, {"compressible", ParamFloat, UnitPercent},
}

func (p *reading) readValues(e yamlfile.Entry) (v valuesDefinition) {
	entries := p.Fields(e.Value, "values", append(names(valueFields), "sizes")...)
	v.fields = p.typedFields(entries, valueFields)
	weighed, histogram := entries["sizes"]
	if histogram {
		v.sizesPlace = weighed.At
		v.sizes = p.readSizes(weighed)
	}
	switch size, to := v.fields["size"], v.fields["size-to"]; {
	case !size.given && !histogram:
		p.Fail(e.At, "`values` needs `size` (in bytes) or `sizes`, such as {100: 90, 1000: 10}")
	case size.given && histogram:
		p.Fail(weighed.At, "`size` and `sizes` cannot be combined: remove one")
	case to.given && histogram:
		p.Fail(to.place, "`size-to` needs `size`: use `size` instead of `sizes`, or remove `size-to`")
	}
	return v
}

// readSizes reads a histogram of sizes, whose field names are numbers.
func (p *reading) readSizes(e yamlfile.Entry) []sizeDefinition {
	mapping, ok := e.Value.(ast.MapNode)
	if !ok {
		p.Fail(p.At(e.Value), "`sizes` is %s: it should map sizes in bytes to weights, such as {100: 90, 1000: 10}", yamlfile.Describe(e.Value))
	}
	var histogram []sizeDefinition
	for i := mapping.MapRange(); i.Next(); {
		at := p.At(i.Key())
		text := i.Key().GetToken().Value
		size, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			p.Fail(at, "sizes: %q is not an integer number of bytes", text)
		}
		if problem := load.Limits.Size.Refuse(size); problem != "" {
			p.Fail(at, "sizes: %s", problem)
		}
		if slices.ContainsFunc(histogram, func(s sizeDefinition) bool { return s.size == int(size) }) {
			p.Fail(at, "`sizes` lists %d twice", size)
		}
		weight := p.typed(yamlfile.Entry{Name: "the weight of " + text, At: at, Value: i.Value()}, ParamFloat)
		p.measures(weight, UnitWeight)
		histogram = append(histogram, sizeDefinition{int(size), weight})
	}
	if len(histogram) == 0 || len(histogram) > load.MaxSizes {
		p.Fail(e.At, "`sizes` has %d entries: want 1 to %d", len(histogram), load.MaxSizes)
	}
	slices.SortFunc(histogram, func(a, b sizeDefinition) int { return a.size - b.size })
	return histogram
}

// bindValues binds values that are declared in the section at `whole`.
func (b *binder) bindValues(d valuesDefinition, whole place) load.Values {
	fs := d.fields
	v := load.Values{
		Size:         int(b.integer(fs, "size", load.Limits.Size)),
		SizeTo:       int(b.integer(fs, "size-to", load.Limits.Size)),
		Compressible: b.number(fs, "compressible", load.Limits.Compressible),
	}
	if to := fs["size-to"]; to.given && v.SizeTo < v.Size {
		b.fail(to.place, "%s: %d is less than size, which is %d", b.what("size-to", to), v.SizeTo, v.Size)
	}
	if v.SizeTo == v.Size {
		v.SizeTo = 0
	}
	sum := 0.0
	for _, s := range d.sizes {
		if weight := b.weight(strconv.Itoa(s.size), s.weight); weight > 0 {
			v.Sizes = append(v.Sizes, load.SizeShare{Size: s.size, Weight: weight})
			sum += weight
		}
	}
	if d.sizes != nil && (!(sum > 0) || math.IsInf(sum, 0)) {
		b.fail(d.sizesPlace, "the weights of `sizes` sum to 0: give at least one size a weight above 0")
	}
	for i := range v.Sizes {
		v.Sizes[i].Weight /= sum
	}
	b.keep(cmp.Or(d.sizesPlace, whole), fs, v.Breach())
	return v
}

// canonicalValues holds later additions to the canonical form, which are omitted when
// unused.
type canonicalValues struct {
	SizeTo       string          `json:"size_to,omitempty"`
	Sizes        []canonicalSize `json:"sizes,omitempty"`
	Compressible string          `json:"compressible,omitempty"`
}

type canonicalSize struct {
	Size   int    `json:"size"`
	Weight string `json:"weight"`
}

func (d valuesDefinition) canonical() canonicalValues {
	form := canonicalValues{
		SizeTo:       d.fields.used("size-to", d.fields["size"].text),
		Compressible: d.fields.used("compressible", "0"),
	}
	for _, s := range d.sizes {
		form.Sizes = append(form.Sizes, canonicalSize{s.size, s.weight.text})
	}
	return form
}
