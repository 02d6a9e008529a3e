// These tests cover the archive commands, imports and exports, and the compatibility with earlier releases.
package archives_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
)

func TestMain(m *testing.M) { clitest.Main(m) }

func TestScripts(t *testing.T) { clitest.RunScripts(t) }
