package remote

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestAgentOfFirstRelease(t *testing.T) {
	w := httptest.NewRecorder()
	w.WriteHeader(http.StatusBadRequest)
	w.WriteString(`{"error":"version \"2\" is spoken, and here \"1\": use one version of chaos on all machines"}`)
	if err := refusal(w.Result()); !strings.Contains(err.Error(), "upgrade them together") {
		t.Error(err)
	}
}
