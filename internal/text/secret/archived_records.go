package secret

import (
	"encoding/json"
	"slices"
	"strings"
)

// Cache masks the records of an archive. Many runs share their settings, so it caches the
// result for each setting. It is not safe for concurrent use.
type Cache struct {
	Set     *Set // remembers the secrets; may be nil
	values  map[[2]string]string
	labels  map[[2]string]string
	texts   map[string]string
	secrets int // the size of Set for which the texts were masked
}

// Value is like [Set.Value].
func (c *Cache) Value(name, value string) string { return cached(&c.values, c.Set.Value, name, value) }

// Label is like [Set.Label].
func (c *Cache) Label(name, value string) string { return cached(&c.labels, c.Set.Label, name, value) }

// Labels is like [Set.Labels].
func (c *Cache) Labels(labels map[string]string) map[string]string { return replaced(labels, c.Label) }

func cached(results *map[[2]string]string, mask func(name, value string) string, name, value string) string {
	masked, ok := (*results)[[2]string{name, value}]
	if !ok {
		const maxResults = 1 << 16 // an import can have millions of different values
		if *results == nil || len(*results) >= maxResults {
			*results = map[[2]string]string{}
		}
		masked = mask(name, value)
		(*results)[[2]string{name, value}] = masked
	}
	return masked
}

// Values is like [Set.Values].
func (c *Cache) Values(values map[string]string) map[string]string { return replaced(values, c.Value) }

// Hide is like [Set.Hide].
func (c *Cache) Hide(text string) string {
	if n := c.Set.size(); c.texts == nil || n != c.secrets {
		c.texts, c.secrets = map[string]string{}, n
	}
	masked, ok := c.texts[text]
	if !ok {
		masked = c.Set.Hide(text)
		c.texts[text] = masked
	}
	return masked
}

// Texts returns a copy of the texts, each masked by [Cache.Hide].
func (c *Cache) Texts(texts []string) []string {
	texts = slices.Clone(texts)
	for i, text := range texts {
		texts[i] = c.Hide(text)
	}
	return texts
}

// JSON masks a plan, a setup or a run's guarantees, and leaves all other bytes as they are.
// It returns the same slice if there is no secret.
func (c *Cache) JSON(document json.RawMessage) json.RawMessage {
	text := rewrite(string(document), func(parent, name string) bool {
		return parent == "options" || parent == "env" || parent == "labels" || name == "endpoints"
	}, func(parent, name, value string) string {
		if parent == "labels" {
			return c.Set.maskLabel(name, value)
		}
		return c.Value(name, value)
	})
	// Free text comes second, because it may repeat the secrets of the settings.
	text = rewrite(text, func(parent, name string) bool {
		isOwnText := parent == "" && (name == "source" || name == "summary")
		isSkipReason := parent == "skipped" && name == "reason"
		return isOwnText || isSkipReason || parent == "notes"
	}, func(_, name, value string) string {
		if name == "source" {
			return c.Set.YAML(value)
		}
		return c.Hide(value)
	})
	if text == string(document) {
		return document
	}
	return json.RawMessage(text)
}

// rewrite applies `mask` to the strings that `selects` chooses by the names of their member
// and of the enclosing object or array. An array's elements have the array's name. It scans
// the text instead of decoding it, because a plan can have 100,000 runs.
func rewrite(text string, selects func(parent, name string) bool, mask func(parent, name, value string) string) string {
	var out strings.Builder
	parents := []string{""}
	name := ""
	copied := 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '{', '[':
			parents = append(parents, name)
		case '}', ']':
			if last := len(parents) - 1; last > 0 {
				parents, name = parents[:last], parents[last]
			}
		case '"':
			begin := i
			for i++; i < len(text) && text[i] != '"'; i++ {
				if text[i] == '\\' {
					i++
				}
			}
			if i >= len(text) {
				break
			}
			quoted := text[begin : i+1]
			if isName(text[i+1:]) {
				name = decoded(quoted)
			} else if selects(parents[len(parents)-1], name) {
				value := decoded(quoted)
				if masked := mask(parents[len(parents)-1], name, value); masked != value {
					out.WriteString(text[copied:begin] + inJSON(masked))
					copied = i + 1
				}
			}
		}
	}
	if copied == 0 {
		return text
	}
	return out.String() + text[copied:]
}

// isName reports whether the JSON string before `rest` is the name of a member.
func isName(rest string) bool {
	for i := range len(rest) {
		if rest[i] > ' ' {
			return rest[i] == ':'
		}
	}
	return false
}

func decoded(quoted string) string {
	if strings.IndexByte(quoted, '\\') >= 0 {
		var text string
		if json.Unmarshal([]byte(quoted), &text) == nil {
			return text
		}
	}
	return quoted[1 : len(quoted)-1]
}
