// Runs simulations in a Web Worker, for a page without a server.
"use strict";
(() => {
  const file = "simulation.bin";
  let worker = null; // a promise of the running worker

  // Returns the compressed program. A page that was opened from a disk cannot read files, but
  // it can run scripts. So there is also a script with the program.
  async function program() {
    if (location.protocol !== "file:") {
      const answer = await fetch(file);
      if (!answer.ok) {
        throw new Error(file + ": " + answer.status + " " + answer.statusText);
      }
      return answer.body;
    }
    const script = document.createElement("script");
    script.src = file + ".js";
    await new Promise((resolve, reject) => {
      script.onload = resolve;
      script.onerror = () => reject(new Error(script.src + " is missing"));
      document.head.append(script);
    });
    return new Blob([Uint8Array.from(atob(window.simulation), (c) => c.charCodeAt(0))]).stream();
  }

  // Sends a message to the worker and returns its answer. Send the next message only after the answer.
  function send(w, message) {
    return new Promise((resolve, reject) => {
      w.onmessage = (event) => resolve(event.data);
      w.onerror = (event) => {
        worker = null; // the next choice starts another worker
        reject(new Error(event.message));
      };
      w.postMessage(message);
    });
  }

  async function start() {
    const plain = (await program()).pipeThrough(new DecompressionStream("gzip"));
    const wasm = new Response(plain, { headers: { "Content-Type": "application/wasm" } });
    const source = document.getElementById("worker").textContent;
    const w = new Worker(URL.createObjectURL(new Blob([source])));
    await send(w, await WebAssembly.compileStreaming(wasm));
    return w;
  }

  window.simulate = async (query) => {
    worker ??= start().catch((error) => {
      worker = null;
      throw error;
    });
    return send(await worker, query);
  };
})();
