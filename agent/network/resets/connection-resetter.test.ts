import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { silentLog } from '../../../lib/log.js';
import { ConnectionResetter } from './connection-resetter.js';
import { RESETS_REMOVAL_SCRIPT } from '../../../host/network/resets-table.js';

const GONE = '10.0.1.12';
const flow = (client: string, server: string, port = 1000): string =>
  `tcp 6 300 ESTABLISHED src=${client} dst=10.0.1.2 sport=${port} dport=80 src=${server} dst=${client} sport=80 dport=${port} mark=0`;

/** Runs one pass, which the agent's stop hurries. Returns the inputs of nft, and the number of tickles. */
async function pass(flows: readonly string[], { isReusedMeanwhile = false, nftCode = 0 } = {}) {
  const done = { tables: [] as string[], tickles: 0 };
  let isEnded = true;
  const run = ([program]: readonly string[], input = '') => {
    if (program === 'nft') done.tables.push(input);
    else if (isReusedMeanwhile) isEnded = false;
    return Promise.resolve({ code: program === 'nft' ? nftCode : 0, stdout: flows.join('\n'), stderr: '' });
  };
  const sendSyn = () => Promise.resolve(void done.tickles++);
  const resets = new ConnectionResetter({
    commands: { run },
    sendSyn,
    isEnded: () => isEnded,
    clock: new SimClock(),
    log: silentLog,
  });
  await Promise.all([resets.reset([GONE]), resets.stop()]);
  return done;
}

test('resets: connections of other tasks, and of a new owner of the address, cause no work', async () => {
  const nothing = { tables: [], tickles: 0 };
  assert.deepEqual(await pass([flow('10.0.1.9', `${GONE}0`)]), nothing);
  assert.deepEqual(await pass([flow('10.0.1.9', GONE)], { isReusedMeanwhile: true }), nothing);
});

test('resets: each connection is tickled twice, also beyond the size of one table', async () => {
  const clients = Array.from({ length: limits.network_resets_max }, (_, i) => flow('10.0.1.9', GONE, 1024 + i));
  const { tables, tickles } = await pass([...clients, flow(GONE, '10.0.1.9')]);
  assert.equal(tickles, 2 * (clients.length + 1));
  assert.deepEqual(tables.slice(4), [RESETS_REMOVAL_SCRIPT]);
});

test('resets: nothing is sent if the kernel refuses the table', async () => {
  assert.equal((await pass([flow('10.0.1.9', GONE)], { nftCode: 1 })).tickles, 0);
});
