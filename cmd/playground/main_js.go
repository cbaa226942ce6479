package main

import (
	"context"
	"net/url"
	"syscall/js"

	"lockchaos/internal/cluster/sim/vtime"
)

// main is the program of the Web Worker. Each message from the page is a query, and the worker
// answers with the result as HTML. When it is ready for queries, the worker sends one message.
func main() {
	vtime.Main(func(bubble func(func())) int {
		p := player(bubble)
		queries := make(chan string, 1)
		worker := js.Global()
		worker.Set("onmessage", js.FuncOf(func(_ js.Value, args []js.Value) any {
			queries <- args[0].Get("data").String()
			return nil
		}))
		worker.Call("postMessage", "ready")
		for text := range queries {
			u := url.URL{RawQuery: text}
			html, _ := p.Result(context.Background(), u.Query()) // the result shows the error
			worker.Call("postMessage", string(html))
		}
		return 0
	})
}
