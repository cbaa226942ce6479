package host

import (
	"strings"
	"testing"

	"lockchaos/internal/testkit/testtier"
)

var _ = testtier.Race

func TestWrongAbilities(t *testing.T) {
	for can, want := range map[string]string{
		`{"permit":2}`: `unknown field "permit"`, `{"permits":-1}`: "permits is -1", `{"poll_ms":1e99}`: "poll_ms is 1e+99",
		`{"read":true,"permits":2}`: "both read and 2 permits", `{"wait":"yes"}`: "cannot unmarshal string",
	} {
		err := new(Client).line([]byte(`{"id":1,"ok":true,"can":` + can + `}`))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", can, err)
		}
	}
}
