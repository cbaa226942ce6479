package apps

import (
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/sys/subprocess"
	"lockchaos/internal/testkit/testtier"
)

func TestBilling(t *testing.T) {
	testtier.In(t, testtier.Spring)
	const billing = "java -jar billing/target/billing.jar"
	for _, form := range []string{"job", "request"} {
		for _, lock := range []string{"redisson", "shedlock"} {
			for _, c := range []struct {
				variant string
				exit    int
				says    string
			}{{"Unfenced", 1, "overlapped: 1005"}, {"Fenced", 0, "No damage"}, {"Unique", 0, "No damage"}} {
				t.Run(form+"/"+lock+"/"+c.variant, func(t *testing.T) {
					args := append([]string{"--"}, strings.Fields(billing+" "+lock+" "+c.variant)...)
					if form == "request" {
						port, err := process.ReservePort(0)
						if err != nil {
							t.Fatal(err)
						}
						defer port.Free()
						args = []string{"--serve", billing + " serve --server.port=" + strconv.Itoa(port.Number),
							"--", "curl", "-sf", "--noproxy", "*", "-X", "POST", port.Addr() + "/" + lock + "/" + c.variant}
					}
					cmd := exec.CommandContext(t.Context(), testtier.Program(t), append([]string{"app", "--twice", "--results", t.TempDir(), "--setup", billing + " setup"}, args...)...)
					cmd.SysProcAttr = subprocess.Attributes()
					out, err := cmd.CombinedOutput()
					if cmd.ProcessState.ExitCode() != c.exit || !strings.Contains(strings.Join(strings.Fields(string(out)), " "), c.says) {
						t.Errorf("%s: %v, want exit code %d and %q:\n%s", cmd, err, c.exit, c.says, out)
					}
				})
			}
		}
	}
}

// BenchmarkBilling reports the time to a verdict, as a part of the time of an earlier release.
func BenchmarkBilling(b *testing.B) {
	earlier := testtier.Spring.Required(b, "EARLIER")
	// The earlier release does not set the variables of Spring Boot.
	const billing = `SPRING_DATASOURCE_URL=jdbc:postgresql://$PGHOST:$PGPORT/app SPRING_DATASOURCE_USERNAME=$PGUSER SPRING_DATASOURCE_PASSWORD=$PGPASSWORD ` +
		`SPRING_DATA_REDIS_HOST=$REDIS_HOST SPRING_DATA_REDIS_PORT=$REDIS_PORT exec java -jar billing/target/billing.jar `
	port, err := process.ReservePort(0)
	if err != nil {
		b.Fatal(err)
	}
	defer port.Free()
	for name, args := range map[string][]string{
		"unsafe job":   {"--", "sh", "-c", billing + "shedlock Unfenced"},
		"safe job":     {"--", "sh", "-c", billing + "shedlock Fenced"},
		"safe request": {"--serve", billing + "serve --server.port=" + strconv.Itoa(port.Number), "--", "curl", "-sf", "--noproxy", "*", "-X", "POST", port.Addr() + "/shedlock/Fenced"},
	} {
		b.Run(name, func(b *testing.B) {
			var seconds [2]float64
			for i, program := range []string{earlier, testtier.Program(b)} {
				cmd := exec.CommandContext(b.Context(), program, append([]string{"app", "--twice", "--results", b.TempDir(), "--setup", billing + "setup"}, args...)...)
				cmd.SysProcAttr = subprocess.Attributes()
				start := time.Now()
				if out, err := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != strings.Count(name, "unsafe") {
					b.Fatalf("%s: %v\n%s", program, err, out)
				}
				seconds[i] = time.Since(start).Seconds()
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(seconds[1], "s")
			b.ReportMetric(seconds[1]/seconds[0], "of-earlier")
		})
	}
}
