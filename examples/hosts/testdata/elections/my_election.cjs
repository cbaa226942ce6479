// Elections without a server. The name chooses the shape.
require('./hostkit_election.cjs').serve((c) => {
  async function fail() {
    await c.elected();
    throw new Error('no server');
  }
  return { work: { run: c.work }, tick: { tick: () => true, release: c.lost }, error: { run: fail } }[c.name];
});
