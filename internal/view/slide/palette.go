package slide

import (
	"hash/fnv"
	"image/color"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/model/storename"
)

// Ink is a colour on a light and on a dark background. Only the canvas chooses, so one drawing serves for both.
type Ink [2]uint32

// RGBA implements [color.Color], for a light background.
func (i Ink) RGBA() (r, g, b, a uint32) { return i.On(false).RGBA() }

// On returns the colour for a background.
func (i Ink) On(dark bool) color.RGBA {
	hex := i[0]
	if dark {
		hex = i[1]
	}
	return color.RGBA{R: uint8(hex >> 16), G: uint8(hex >> 8), B: uint8(hex), A: 0xff}
}

// Shaded mixes the ink with a fraction of the background, or of the text's colour if the fraction is negative.
func (i Ink) Shaded(fraction float64) Ink {
	other := white
	if fraction < 0 {
		other = black
	}
	return i.Mixed(other, min(math.Abs(fraction), 1))
}

// Mixed returns the ink that lies a fraction of the way to another.
func (i Ink) Mixed(other Ink, fraction float64) (mixed Ink) {
	for theme := range i {
		for shift := 0; shift < 24; shift += 8 {
			from, to := float64(uint8(i[theme]>>shift)), float64(uint8(other[theme]>>shift))
			mixed[theme] |= uint32(math.Round(from+fraction*(to-from))) << shift
		}
	}
	return mixed
}

var (
	black = Ink{0x1a1a1a, 0xe8e8e8}
	grey  = Ink{0x595959, 0xb4b4b4}
	red   = Ink{0xc01818, 0xff8a80}
	white = Ink{0xffffff, 0x161a20}
	faint = Ink{0xdfdfdf, 0x343a44}
	shade = Ink{0xf0f0f0, 0x242a32}
)

// Inks are the colours of everything but the stores.
var Inks = struct {
	Black, Grey, Red, White, Faint Ink

	Shade  Ink   // the background of a period
	Heat   []Ink // from low to high values
	Ratios []Ink // from below 1 to above 1
}{
	Black: black, Grey: grey, Red: red, White: white, Faint: faint, Shade: shade,
	Heat:   []Ink{{0xd6e6f5, 0x24384f}, {0x6fa8dc, 0x2f6fb0}, {0x1f5fa8, 0x7fb8ea}, {0x061a33, 0xeaf5ff}},
	Ratios: []Ink{hues[3], shade, hues[4]},
}

// hues has no red, which is for results that must not be trusted. A search moved all but the first two until
// they were distinct for every type of colour vision, so they differ in lightness too.
var hues = []Ink{
	{0x2563c9, 0x6ea1f5}, // blue
	{0xd9730d, 0xf5a343}, // orange
	{0x515457, 0x939498}, // grey
	{0x028967, 0x56d4a8}, // green
	{0x752479, 0xad58b2}, // purple
	{0x359eb5, 0xa6ebff}, // cyan
	{0x6a4a1c, 0xa37a40}, // brown
	{0xbc6895, 0xe0a7cb}, // pink
	{0x9b7df8, 0x7868fc}, // violet
	{0x8f975f, 0xd5e495}, // olive
}

// hueOwners lists the stores that have the first hues.
var hueOwners = []string{"etcd", "zookeeper", "memory", "raftembed", "consul", "nats", "kine", "redis", "postgres"}

// reservedHues is the number of hues that no other store borrows.
const reservedHues = 3

// RedHue is the number of the [Hue] for failures.
const RedHue = -2

// Hue returns a colour for a series that is no store, counting from 1. Other numbers give grey, except [RedHue].
func Hue(n int) Ink {
	switch {
	case n == RedHue:
		return red
	case n < 1:
		return hues[reservedHues-1]
	}
	order := []int{4, 5, 9, 7, 3, 6, 8} // the first few differ most on thin lines
	return hues[order[(n-1)%len(order)]]
}

// Hues gives each store its own hue, as long as one is left. The order of the stores does not matter.
func Hues(stores []string) map[string]Ink {
	chosen := map[string]Ink{}
	taken := map[Ink]bool{}
	for i, store := range hueOwners {
		chosen[store] = hues[i]
		taken[hues[i]] = slices.Contains(stores, store)
	}
	var unknown []string
	for _, store := range slices.Compact(slices.Sorted(slices.Values(stores))) {
		owner := slices.Index(hueOwners, storename.Driver(store))
		switch {
		case slices.Contains(hueOwners, store):
		case store == "":
			chosen[store] = Hue(0)
		case owner >= 0 && !taken[hues[owner]]: // as by etcd/staging, if it is the only etcd
			chosen[store] = hues[owner]
			taken[hues[owner]] = true
		default:
			unknown = append(unknown, store)
		}
	}
	for _, store := range unknown {
		hash := fnv.New32a()
		hash.Write([]byte(store))
		others := hues[reservedHues:]
		first := int(hash.Sum32() % uint32(len(others)))
		others = slices.Concat(others[first:], others[:first])
		free := slices.IndexFunc(others, func(hue Ink) bool { return !taken[hue] })
		chosen[store] = others[max(free, 0)]
		taken[chosen[store]] = true
	}
	return chosen
}
