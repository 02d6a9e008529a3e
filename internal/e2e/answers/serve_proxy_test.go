//go:build !short

package answers_test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// nginx starts a reverse proxy at / and at /bench/, configured with only proxy_pass, and
// returns its port.
func nginx(t *testing.T, program, upstream string) int {
	t.Helper()
	ports, err := host.This.TakePorts(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { host.This.ReleasePorts(ports...) })
	address := fmt.Sprint("127.0.0.1:", ports[0])
	dir := t.TempDir()
	config := fmt.Sprintf(`daemon off; master_process off; pid pid; events {}
http {
	access_log off;
	client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
	server { listen %[1]s; server_name localhost; location / { proxy_pass %[2]s; } }
	server { listen %[1]s; server_name bench.test; location /bench/ { proxy_pass %[2]s/; } }
}`, address, strings.TrimSuffix(upstream, "/"))
	if err := os.WriteFile(filepath.Join(dir, "nginx.conf"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(program, "-p", dir, "-c", "nginx.conf", "-e", "stderr")
	cmd.Stderr = t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	clitest.Eventually(t, "nginx listens", func() bool { return clitest.Accepts(address) })
	return ports[0]
}

func TestBehindNginxInABrowser(t *testing.T) {
	t.Parallel()
	program := testenv.NeedProgram(t, testenv.Nginx, "/usr/sbin/nginx")
	ctx := browser(t, chromedp.Flag("host-resolver-rules", "MAP bench.test 127.0.0.1, MAP localhost 127.0.0.1"), chromedp.Flag("no-proxy-server", true))
	file := filepath.Join(t.TempDir(), "a.db")
	s := clitest.Start(t, file, "run", "latency-at-rate", "--store", "memory", "--nodes", "1", "--threads", "1", "--param", "rate=200", "--warmup", "10ms", "--duration", "4m30s")
	s.Measuring()
	port := nginx(t, program, clitest.Served(t, file))

	// The browser sends Sec-Fetch-Site to localhost, as it does over HTTPS, but not to bench.test.
	for name, root := range map[string]string{
		"secure context":         fmt.Sprintf("http://localhost:%d/", port),
		"plain HTTP with prefix": fmt.Sprintf("http://bench.test:%d/bench/", port),
	} {
		t.Run(name, func(t *testing.T) {
			if err := chromedp.Do(ctx, chromedp.Navigate(root+"live")); err != nil {
				t.Fatal(err)
			}
			clitest.Eventually(t, "charts of live events", func() bool {
				return evaluated[bool](ctx, t, `document.querySelectorAll("#live canvas").length > 0`)
			})
			if to := evaluated[string](ctx, t, `document.querySelector("#live .links a").href`); to != root+"runs/1" {
				t.Errorf("the link to the run is %s", to)
			}
			if err := chromedp.Do(ctx, chromedp.Navigate(root+"runs/1")); err != nil {
				t.Fatal(err)
			}
			if to := evaluated[string](ctx, t, `document.querySelector(".name a").href`); to != root {
				t.Errorf("the link to the first page is %s", to)
			}
			if err := chromedp.Do(ctx, chromedp.Navigate(root+"runs"), chromedp.Focus(".filters summary"), chromedp.KeyEvent(" "),
				chromedp.Focus("#select"), chromedp.KeyEvent("store:mem")); err != nil {
				t.Fatal(err)
			}
			clitest.Eventually(t, "a completion", func() bool {
				return evaluated[bool](ctx, t, `[...document.querySelectorAll("datalist option")].some(o => o.value === "store:memory")`)
			})
		})
	}
	t.Run("another site", func(t *testing.T) {
		request, _ := http.NewRequest(http.MethodGet, fmt.Sprintf("http://127.0.0.1:%d/sql", port), nil)
		request.Header = http.Header{"Origin": {"https://elsewhere.example"}, "Sec-Fetch-Site": {"cross-site"}, "Sec-Fetch-Mode": {"cors"}}
		response, err := http.DefaultTransport.RoundTrip(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusForbidden {
			t.Error(response.Status)
		}
	})
	if err := s.Cmd.Process.Signal(os.Interrupt); err != nil || s.Wait() != cmdenv.ExitInterrupted {
		t.Fatal(err, s.Stderr.String())
	}
}
