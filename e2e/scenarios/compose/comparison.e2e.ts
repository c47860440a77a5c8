// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { prepareComparison } from '../../compose/comparison.js';
import { STEPS } from '../../compose/project.js';
import { NETWORK } from '../../compose/projects/network.js';
import { ORDER } from '../../compose/projects/order.js';
import { PROCESSES } from '../../compose/projects/process.js';
import { SHOP } from '../../compose/projects/shop.js';
import { STORAGE } from '../../compose/projects/storage.js';
import { composeIn } from '../../lab/compose.js';
import { LabSsh } from '../../lab/ssh.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

test('programs observe the same on three hosts as under Docker Compose, except as documented', async (t) => {
  const cluster = await Cluster.up(t, 4, 3);
  const compose = await available(t, composeIn(cluster.lab));
  if (!compose) return;
  await cluster.waitLongForNodes();
  // From a node, a deploy would upload no project files.
  const ssh = await LabSsh.of(cluster.lab);
  await ssh.serve('h1');
  const laptop = { host: 'h4', env: { ...(await ssh.client('h4')), SWARM_HOST: 'ssh://root@h1' } };
  const compare = await prepareComparison(cluster, compose, [SHOP, PROCESSES, STORAGE, NETWORK, ORDER], laptop);
  const chapter = chapters(t);
  // A difference does not end the run, so that one run shows them all.
  const faults: string[] = [];
  for (const step of STEPS) {
    await chapter(`both sides report: ${step}`, async () => {
      const found = await compare(step);
      for (const fault of found) console.log(fault);
      faults.push(...found);
    });
  }
  assert.deepEqual(faults, []);
});
