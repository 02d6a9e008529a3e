// Package teststores has drivers with planted bugs or known performance, and wrappers that observe or change
// a real driver. Package clitest serves them as plugins.
package teststores
