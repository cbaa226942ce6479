// Starts the program that the page sends. The program then answers all further messages.
onmessage = async (event) => {
  const go = new Go();
  try {
    await go.run(await WebAssembly.instantiate(event.data, go.importObject));
    throw new Error("it crashed. This is a bug in chaos. Please report it with these settings");
  } catch (error) {
    reportError(error);
  }
};
