// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { Nat } from '../../lab/nat.js';
import { Cluster } from '../cluster.js';
import { MarkedPages } from '../marked-pages.js';

test('cloud NAT: init warns, and after its advice a host elsewhere is a full node', async (t) => {
  const cluster = await Cluster.up(t, 2, 0);
  const { lab } = cluster;
  const nat = await Nat.before(lab, ['h1']);
  await Promise.all(['h1', 'h2'].map((host) => lab.startSwarmd(host)));
  // All addresses of a lab are private, so this stands for the session of a user on the internet.
  const session = `SSH_CONNECTION=198.51.100.1 50000 ${lab.address('h1')} 22`;
  const { stderr } = await lab.exec('h1', ['env', session, 'swarm', 'init']);
  assert.match(stderr, /behind NAT.*"swarm leave --force".*--advertise-addr.*TCP 2377 and UDP 4790/);

  await lab.swarm('h1', ['leave', '--force']);
  await nat.forward('tcp', 2377, 'h1');
  await nat.forward('udp', 4790, 'h1');
  await cluster.form(1, 1, ['--advertise-addr', nat.outerAddress]);
  await cluster.on('h2', 'join', '--token', await cluster.token(), `${nat.outerAddress}:2377`);
  await (await MarkedPages.create(cluster)).untilAllTalk(['h1', 'h2']);
});
