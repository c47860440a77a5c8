/** The name server, from the bytes of a query to those of its answer. */
import assert from 'node:assert/strict';
import { decode, encode } from 'dns-packet';
import { resolveQuery } from '../../agent/network/dns/answer.js';
import { parseQuery } from '../../agent/network/dns/message.js';
import { DnsNameTable } from '../../agent/network/dns/names.js';
import { SeededRandom } from '../../lib/random.js';
import { computeNodeRecords } from '../../manager/cluster/sessions/networks/node-networks.js';
import { NetworkProjection } from '../../manager/cluster/sessions/networks/projection.js';
import { times, trialOf, type Case, type Trial } from './case.js';
import { GATEWAY, REPLICAS, runningCluster, STACK_SERVICES, taskAddress } from './cluster.js';

/** The first task of the first stack asks. */
const asked = { source: taskAddress(0), gateway: GATEWAY, overTcp: false };
const random = new SeededRandom(1);

function answer(table: DnsNameTable, question: Buffer): Buffer {
  const query = parseQuery(question);
  assert.ok(query && !('reply' in query));
  const decision = resolveQuery(query, { table, asked, random });
  assert.ok('reply' in decision);
  return decision.reply;
}

function check(reply: Buffer, service: number): void {
  const addresses = decode(reply).answers?.map((record) => record.type === 'A' && record.data);
  assert.deepEqual(new Set(addresses), new Set(times(REPLICAS, (slot) => taskAddress(service * REPLICAS + slot))));
}

async function answering(size: number, { service, isFirst }: { service: number; isFirst: boolean }): Promise<Trial> {
  const question = encode({ type: 'query', id: 1, questions: [{ name: `tasks.service${service}`, type: 'A' }] });
  const records = computeNodeRecords(new NetworkProjection((await runningCluster(size)).view), 'node0');
  const used = new DnsNameTable(records, 'node0');
  answer(used, question);
  return trialOf(
    () => answer(isFirst ? new DnsNameTable(records, 'node0') : used, question),
    (reply) => check(reply, service),
  );
}

export const nameCases: Case[] = [
  {
    name: 'names: an answer among n tasks',
    size: 1000,
    job: 'constant',
    setUp: (size) => answering(size, { service: 0, isFirst: false }),
  },
  {
    name: 'names: an answer about another stack among n tasks',
    size: 1000,
    job: 'constant',
    setUp: (size) => answering(size, { service: STACK_SERVICES, isFirst: false }),
  },
  {
    name: 'names: index n tasks for the first answer',
    size: 1000,
    job: 'linear',
    setUp: (size) => answering(size, { service: STACK_SERVICES, isFirst: true }),
  },
];
