package node

import "strings"

// Secret returns the random secret for the nodes' passwords and keys (see driver.Setup).
func (c *Cluster) Secret() string { return c.secret }

// hide redacts the secret from node output, because the output is archived.
func (c *Cluster) hide(text string) string {
	if c.secret == "" {
		return text
	}
	return strings.ReplaceAll(text, c.secret, "(secret)")
}
