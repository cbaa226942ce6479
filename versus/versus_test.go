package versus

import (
	"encoding/json"
	"testing"
)

func TestBrokenJSONIsRefused(t *testing.T) {
	for _, text := range []string{`{}`, `{"locks":[null],"guards":[{}]}`, `{"locks":[{}],"guards":[{}],"rows":[{"cells":[]}]}`} {
		if err := json.Unmarshal([]byte(text), new(Comparison)); err == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}
