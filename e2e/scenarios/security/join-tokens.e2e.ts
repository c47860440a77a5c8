// Tier: promises
// Promise: Secure by default
// Failure: a host comes with wrong, old and foreign tokens
import assert from 'node:assert/strict';
import test from 'node:test';
import { asUser } from '../../lab/host.js';
import { Cluster } from '../cluster.js';

/** Returns the token with a different last character. */
function altered(token: string): string {
  return token.slice(0, -1) + (token.endsWith('a') ? 'b' : 'a');
}

test('join: wrong, old, malformed and foreign tokens are refused with a reason; the right one works', async (t) => {
  const cluster = await Cluster.up(t, 3, 1);
  const { lab } = cluster;
  const { stderr } = await lab.exec('h2', asUser(['swarm', 'init']));
  assert.match(stderr, /only root can start swarmd: run this command with sudo/);
  await Promise.all(['h2', 'h3'].map((host) => lab.startSwarmd(host)));
  const token = await cluster.token();
  // h3 gets another cluster.
  await lab.swarm('h3', ['init', '--advertise-addr', cluster.address('h3')]);
  const foreign = (await lab.swarm('h3', ['join-token', '-q', 'worker'])).trim();

  const refusals: [string, string, RegExp][] = [
    ['a wrong secret', altered(token), /A valid join token is necessary to join this cluster/],
    ['no token at all', 'SWMTKN-1-short', /invalid join token/],
    ["another cluster's token", foreign, /remote CA does not match fingerprint/],
  ];
  const check = async (what: string, bad: string, reason: RegExp): Promise<void> => {
    const { code, stdout, stderr } = await cluster.tryJoin('h2', bad);
    assert.deepEqual([what, code, stdout], [what, 1, '']);
    assert.match(stderr, reason, what);
    assert.ok(!stderr.includes(bad), `${what}: a token is repeated to nobody`);
    assert.equal(cluster.nodes.length, 1, what);
    assert.equal((await lab.exec('h2', ['swarm', 'node', 'ls'])).code, 1, what);
  };
  for (const refusal of refusals) await check(...refusal);

  await cluster.swarm('join-token', '--rotate', '-q', 'worker');
  await check('a rotated token', token, /A valid join token is necessary/);

  await cluster.join('h2', await cluster.token());
  await cluster.until('h2 is ready', () => cluster.nodes.filter((node) => node.status.state === 'ready').length === 2);
});
