package local

import (
	"errors"
	"net/netip"
	"strings"
	"testing"

	"lockchaos/internal/cluster/local/links"
	"lockchaos/internal/cluster/local/process"
)

// On macOS, the user must add most addresses of 127.0.0.0/8. The error contains the command that
// adds them.
func TestAddressable(t *testing.T) {
	if err := addressable(links.ProbeSource); err != nil {
		t.Error(err)
	}
	var setting *process.SettingError
	err := addressable(netip.MustParseAddr("192.0.2.1"))
	if !errors.As(err, &setting) || !strings.Contains(err.Error(), "lo0 alias") {
		t.Errorf("expected the command that adds the address, got %v", err)
	}
}
