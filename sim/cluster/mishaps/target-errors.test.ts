// Tier: promises
/** After each failure of a backup target, the role `view` reads all that it may, and finds no part of the address. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { ResticErrorCollector } from '../../../agent/backups/output.js';
import { must } from '../../../lib/assert.js';
import { swarmError } from '../../../lib/errors.js';
import { collectItems, type LazyList } from '../../../lib/listing.js';
import { callAs, whole } from '../../../manager/testing/roles.js';
import { CLUSTER_CALL_ROLES } from '../../../model/access/table.js';
import type { AnyMethod, ClusterMethod } from '../../../model/cluster-api.js';
import type { ResticRepository } from '../../../model/volume/calls/backup.js';
import { Holders } from '../host/holders.js';
import { Shop, VOLUME } from './shop.js';

/** The folder of the shop's target, and what only the tools' own errors have. */
const PRIVATE = /\/vault|hideout|10\.9\.8\.7/;

function failRestic(exitCode: number, line: string): Error {
  const errors = new ResticErrorCollector('backup', '/vault/c/shop_data');
  errors.handleLine(line, 0, Infinity);
  return errors.createExitError(exitCode);
}

const FAILURES: [Error, RegExp][] = [
  [
    failRestic(1, 'Fatal: Get "https://s3.example/hideout/?location=": dial tcp 10.9.8.7:443: connection refused'),
    /cannot reach the backup target vault/,
  ],
  [failRestic(1, 'me@hideout.example: Permission denied (publickey).'), /the backup target vault refuses access/],
  [failRestic(1, 'Fatal: the bucket hideout is in another region'), /restic has failed with the backup target vault/],
  [failRestic(12, ''), /wrong password for the backup target vault/],
  [
    swarmError('ENGINE_REFUSED', { action: 'cannot start', detail: 'mount 10.9.8.7:/hideout: stale file handle' }),
    /the engine of h2 has refused/,
  ],
];

/** These follow the cluster without an end, and send only what other calls return too. */
const ENDLESS = ['watch', 'serviceLogs'];
const STREAMS = ['timeline', 'searchLogs'];

async function readEverything(shop: Shop): Promise<string> {
  const { api } = must(shop.cluster.managers[0], 'the manager');
  const seen: unknown[] = [];
  const sink = { write: (message: unknown) => seen.push(message) > 0, onDrain: () => undefined };
  const read = async (method: string, request: object): Promise<void> => {
    const call = api[method as ClusterMethod] as AnyMethod;
    const response = await call(whole(method, request), callAs('view'), STREAMS.includes(method) ? sink : undefined);
    seen.push(response);
    if (method === 'listTasks') seen.push(await collectItems((response as { tasks: LazyList<object> }).tasks));
  };
  const reads = Object.entries(CLUSTER_CALL_ROLES)
    .filter(([method, role]) => role === 'view' && !ENDLESS.includes(method))
    .flatMap(([method]) => [{}, { ref: VOLUME }, { stack: 'shop', target: 'vault' }].map((each) => read(method, each)))
    .map((reading) => reading.catch((error: Error) => seen.push(error.message)));
  await shop.pass(5_000);
  await Promise.all(reads);
  return JSON.stringify(seen);
}

test("a target's failures: view gets our own words, and only admin the error of the tool", async (t) => {
  const shop = new Shop();
  t.after(() => shop.close());
  await shop.open();
  for (const [failure, words] of FAILURES) {
    const open = t.mock.method(Holders.prototype, 'open', ({ held }: ResticRepository) => {
      if (!held) throw failure;
    });
    await shop.attempt(`swarm volume backup ${VOLUME}`);
    const seen = await readEverything(shop);
    const leaks = seen.split('"').filter((text) => PRIVATE.test(text));
    assert.deepEqual(leaks, []);
    assert.match(seen, words);
    open.mock.restore();
  }
  const { out } = await shop.attempt('swarm timeline vault');
  assert.match(out.replaceAll(/\s+/g, ' '), /dial tcp 10\.9\.8\.7.*me@hideout.*another region.*stale file handle/);
});
