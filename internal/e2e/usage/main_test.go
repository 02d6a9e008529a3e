// These tests cover the command line itself: help, completion, errors, advice, and the commands in the manual.
package usage_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
)

func TestMain(m *testing.M) { clitest.Main(m) }

func TestScripts(t *testing.T) { clitest.RunScripts(t) }
