package app

import (
	"encoding/json"
	"testing"
)

// Results up to 0.11.0 lack the field crossed. Only the text in at says that both copies of the application were stopped.
func TestSavedComparisonKeepsItsCrossedStops(t *testing.T) {
	var c Comparison
	if err := json.Unmarshal([]byte(`{"stops": [{"at": "with both copies before UPDATE a"}, {"at": "before UPDATE a"}]}`), &c); err != nil {
		t.Fatal(err)
	}
	if !c.Stops[0].Crossed || c.Stops[1].Crossed {
		t.Errorf("%+v", c.Stops)
	}
}
