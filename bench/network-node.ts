import { createInterface } from 'node:readline';
import { DockerEngine } from '../agent/engine/docker.js';
import { SystemCommandRunner } from '../agent/network/commands.js';
import { NameServer } from '../agent/network/dns/server.js';
import { NodeNetworkController } from '../agent/network/network-controller.js';
import { NO_NETWORK_CALLBACKS } from '../agent/network/options.js';
import { createDirtyRecords, NetworkRecordIndex } from '../agent/network/records.js';
import { must } from '../lib/assert.js';
import { sleep, SystemClock } from '../lib/clock.js';
import { createLog } from '../lib/log.js';
import { SystemRandom } from '../lib/random.js';
import { computeNetworkFacts, getNetworkFactKey } from '../model/network/facts.js';
import type { NetworkChanges } from '../proto/gen/swarm/v1/NetworkChanges.js';
import { changeOf, newNetworks, recordsOf, SELF, type ChangeKind, type Size } from './network-records.js';

/*
 * Runs the networks of one lab host with simulated messages of a manager: node network-node.js ADDRESS SIZE, with the
 * size in JSON. Each line of the standard input is a request in JSON, and each line of the output its answer:
 * milliseconds from `update` to `waitUntilApplied` (for a full set, to `waitUntilSettled`), or the number of facts that
 * differ.
 */

export type Request =
  | { do: 'fill'; everything: boolean }
  /** `beside`: other work that starts just before the change and is awaited after it. Then new networks are removed. */
  | { do: 'change'; kind: ChangeKind; service: number; beside?: 'check' | 'new networks' }
  | { do: 'check' }
  | { do: 'differences' };

const [, , selfAddress = '', sizeText = ''] = process.argv;
const size = JSON.parse(must(sizeText, 'a size')) as Size;
/** Head start of the other work before a change, in milliseconds. */
const HEAD_START_MS = 10;

const clock = new SystemClock();
const random = new SystemRandom();
const log = createLog('warn');
const told = new NetworkRecordIndex();
const networks = new NodeNetworkController({
  nodeId: SELF,
  engine: new DockerEngine({ addr: 'unix:///run/docker.sock', clock }),
  commands: new SystemCommandRunner({ clock }),
  stateDir: '/var/lib/bench-network',
  selfAddr: () => selfAddress,
  sendSyn: undefined,
  sendProbe: undefined,
  ownPort: () => undefined,
  listeners: [],
  ...NO_NETWORK_CALLBACKS,
  nameServer: new NameServer({ clock, random, log }),
  clock,
  random,
  log,
});

async function timed(effect: () => Promise<{ err: string }>): Promise<number> {
  const begun = clock.monotonic();
  const { err } = await effect();
  if (err !== '') throw new Error(err);
  return clock.monotonic() - begun;
}

function tell(changes: NetworkChanges, kind: 'full' | 'increment'): void {
  told.apply(changes, kind, createDirtyRecords());
  networks.update(changes, kind);
}

/** Starts the other work. Returns a function that waits for it and cleans up. */
function begin(beside: 'check' | 'new networks'): () => Promise<unknown> {
  if (beside === 'check') {
    const checked = networks.check();
    return () => checked;
  }
  const { made, gone } = newNetworks();
  tell(made, 'increment');
  return async () => {
    await networks.waitUntilSettled();
    tell(gone, 'increment');
    await networks.waitUntilSettled();
  };
}

async function answer(request: Request): Promise<number> {
  switch (request.do) {
    case 'fill':
      return timed(() => {
        tell(recordsOf(size, selfAddress, request.everything), 'full');
        return networks.waitUntilSettled();
      });
    case 'change': {
      const end = request.beside && begin(request.beside);
      if (end) await sleep(clock, HEAD_START_MS);
      const ms = await timed(() => {
        tell(changeOf(request.kind, request.service, size), 'increment');
        return networks.waitUntilApplied();
      });
      await end?.();
      return ms;
    }
    case 'check':
      return timed(() => networks.check());
    case 'differences': {
      const [have, want] = [
        new Set((await networks.readAppliedFacts()).map(getNetworkFactKey)),
        new Set(computeNetworkFacts(told, SELF).map(getNetworkFactKey)),
      ];
      return [...have].filter((line) => !want.has(line)).length + [...want].filter((line) => !have.has(line)).length;
    }
  }
}

await networks.open();
for await (const line of createInterface({ input: process.stdin })) {
  console.log(await answer(JSON.parse(line) as Request));
}
process.exit(0);
