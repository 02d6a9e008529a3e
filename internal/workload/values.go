package workload

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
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

func (r *reading) readValues(e yamlfile.Entry) (v valuesDefinition) {
	entries := r.Fields(e.Value, "values", append(names(valueFields), "sizes")...)
	v.fields = r.typedFields(entries, valueFields)
	weighed, hasSizes := entries["sizes"]
	if hasSizes {
		v.sizesPlace = weighed.At
		before := r.Errors()
		r.Try(func() { v.sizes = r.readSizes(weighed) })
		if r.Errors() > before {
			r.unread[weighed.At] = true
		}
	}
	switch size, to := v.fields["size"], v.fields["size-to"]; {
	case !size.given && !hasSizes:
		r.Report(e.At, "`values` needs `size` (in bytes) or `sizes`, such as {100: 90, 1000: 10}")
		v.fields["size"] = r.unreadField(e.At)
	case size.given && hasSizes:
		r.reject(field{place: weighed.At}, "`size` and `sizes` cannot be combined: remove one")
	case to.given && hasSizes:
		r.reject(to, "`size-to` needs `size`: use `size` instead of `sizes`, or remove `size-to`")
	}
	return v
}

// readSizes reads a histogram of sizes, whose field names are numbers.
func (r *reading) readSizes(e yamlfile.Entry) []sizeDefinition {
	if !yamlfile.IsMapping(e.Value) {
		r.Fail(r.At(e.Value), "`sizes` is %s: it should map sizes in bytes to weights, such as {100: 90, 1000: 10}", yamlfile.Describe(e.Value))
	}
	entries := r.Entries(e.Value, "sizes")
	if len(entries) == 0 || len(entries) > load.MaxSizes {
		r.Fail(e.At, "`sizes` has %d entries: want 1 to %d", len(entries), load.MaxSizes)
	}
	var histogram []sizeDefinition
	for _, entry := range entries {
		size, ok := input.Int64(UnitBytes.strip(entry.Name))
		switch problem := load.Limits.Size.Refuse(size); {
		case !ok:
			r.Report(entry.At, "sizes: %q is not an integer number of bytes", entry.Name)
		case problem != "":
			r.Report(entry.At, "sizes: %s", problem)
		case slices.ContainsFunc(histogram, func(s sizeDefinition) bool { return s.size == int(size) }):
			r.Report(entry.At, "`sizes` lists %d twice", size)
		}
		entry.Name = "the weight of " + entry.Name
		weight := r.typed(entry, ParamFloat, UnitWeight)
		r.measures(weight, UnitWeight)
		histogram = append(histogram, sizeDefinition{int(size), weight})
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
	if to := fs["size-to"]; to.given && !b.invalid(fs["size"]) && v.SizeTo < v.Size {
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
	invalidWeight := func(s sizeDefinition) bool { return b.invalid(s.weight) }
	if b.anyInvalid(fs) || d.sizes != nil && (b.failed[d.sizesPlace] || slices.ContainsFunc(d.sizes, invalidWeight)) {
		return load.Values{}
	}
	if d.sizes != nil && (!(sum > 0) || math.IsInf(sum, 0)) {
		b.fail(d.sizesPlace, "the weights of `sizes` sum to 0: give at least one size a weight above 0")
	}
	for i := range v.Sizes {
		v.Sizes[i].Weight /= sum
	}
	b.report(cmp.Or(d.sizesPlace, whole), fs, v.Breach())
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
