package chart

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/slide"
)

// This file hands bars to package slide.

// barPanel converts a panel that has [Bars].
func (f Figure) barPanel(p Panel) slide.Panel {
	if f.Brief == nil {
		f.Brief = &Brief{}
	}
	return slide.Panel{Title: p.Title, Aside: f.Brief.Captions, Groups: f.slideGroups(p, p.slideTop())}
}

// slideTop returns the upper end of a panel's scale. It ignores the confidence intervals, which are not drawn.
func (p Panel) slideTop() float64 {
	if p.Y.To != nil {
		return *p.Y.To
	}
	top := p.Y.High
	for _, m := range p.Marks {
		switch m := m.(type) {
		case Target:
			top = max(top, m.At*targetMargin)
		case Curves:
			top = max(top, m.span().high)
		}
	}
	for _, e := range (Figure{Panels: []Panel{p}}).Estimates() {
		if !endless(e) {
			top = max(top, e.Value)
		}
	}
	if top <= 0 {
		return 1
	}
	return top
}

// slideLimit returns the target at an x position, or nil.
func (p Panel) slideLimit(place int, top float64) *slide.Rule {
	for _, m := range p.Marks {
		target, is := m.(Target)
		if is && (target.Places == nil || slices.Contains(target.Places, place)) {
			return &slide.Rule{At: target.At / top, Label: target.Label}
		}
	}
	return nil
}

func (u Unit) onSlide(e stats.Estimate) string {
	if u == Count {
		e.Value = phrase.ThreeDigits(e.Value)
	}
	return u.median(e)
}

func (f Figure) slideGroups(p Panel, top float64) (groups []slide.Group) {
	bars := p.bars()
	if f.Brief.BySeries {
		for _, s := range f.Series {
			groups = append(groups, slide.Group{Name: storename.Label(s.Name()), Store: s.Store, Limit: p.slideLimit(0, top)})
		}
	}
	for place, name := range p.Groups {
		if !f.Brief.BySeries {
			groups = append(groups, slide.Group{Name: name, Lead: textAt(bars.Leads, place), Limit: p.slideLimit(place, top)})
		}
		for i, s := range f.Series {
			bar := bars.slideBar(i, place, p.Y.Unit, top)
			if f.Brief.Labels != nil {
				bar.Text = f.Brief.Labels[i][place]
			}
			bar.Store = s.Store
			bar.Label = storename.Label(s.Name())
			group := place
			if f.Brief.BySeries {
				bar.Label = name
				group = i
			}
			if bar.Text != "" {
				groups[group].Bars = append(groups[group].Bars, bar)
			}
		}
	}
	return groups
}

func (b Bars) slideBar(series, place int, unit Unit, top float64) slide.Bar {
	e := b.Estimates[series][place]
	bar := slide.Bar{Pale: b.Unjudged.at(series, place)}
	if e.N > 0 {
		bar.Length = min(max(e.Value, 0)/top, 1)
		bar.Open = e.AtLeast || e.Value > top
		bar.Text = unit.onSlide(e) + phrase.If(b.Flags.at(series, place), ", overloaded")
	}
	if b.Captions != nil {
		bar.Aside = b.Captions[series][place]
	}
	if b.Remarks != nil {
		bar.Text = joined([]string{bar.Text, b.Remarks[series][place]})
	}
	bar.Text = cmp.Or(bar.Text, "unknown")
	return bar
}

func textAt(texts []string, i int) string {
	if texts == nil {
		return ""
	}
	return texts[i]
}
