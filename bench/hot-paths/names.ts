/** The name server, from the bytes of a query to those of its answer. */
import assert from 'node:assert/strict';
import { decode, encode } from 'dns-packet';
import { decide } from '../../agent/network/dns/answer.js';
import { readQuery } from '../../agent/network/dns/message.js';
import { NameTable } from '../../agent/network/dns/names.js';
import { SeededRandom } from '../../lib/random.js';
import { recordsFor } from '../../manager/cluster/sessions/networks/node-networks.js';
import { NetworkProjection } from '../../manager/cluster/sessions/networks/projection.js';
import { times, trialOf, type Case, type Trial } from './case.js';
import { GATEWAY, REPLICAS, runningCluster, taskAddress } from './cluster.js';

const QUESTION = encode({ type: 'query', id: 1, questions: [{ name: 'tasks.service0', type: 'A' }] });
const asked = { source: taskAddress(0), gateway: GATEWAY, overTcp: false };
const random = new SeededRandom(1);

function answer(table: NameTable): Buffer {
  const query = readQuery(QUESTION);
  assert.ok(query && !('reply' in query));
  const decision = decide(query, { table, asked, random });
  assert.ok('reply' in decision);
  return decision.reply;
}

function check(reply: Buffer): void {
  const addresses = decode(reply).answers?.map((record) => record.type === 'A' && record.data);
  assert.deepEqual(new Set(addresses), new Set(times(REPLICAS, taskAddress)));
}

async function answering(size: number, { isFirst }: { isFirst: boolean }): Promise<Trial> {
  const records = recordsFor(new NetworkProjection((await runningCluster(size)).view), 'node0');
  const used = new NameTable(records, 'node0');
  answer(used);
  return trialOf(() => answer(isFirst ? new NameTable(records, 'node0') : used), check);
}

export const nameCases: Case[] = [
  {
    name: 'names: an answer among n tasks',
    size: 1000,
    job: 'constant',
    setUp: (size) => answering(size, { isFirst: false }),
  },
  {
    name: 'names: index n tasks for the first answer',
    size: 1000,
    job: 'linear',
    setUp: (size) => answering(size, { isFirst: true }),
  },
];
