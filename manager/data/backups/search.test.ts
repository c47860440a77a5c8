import assert from 'node:assert/strict';
import test from 'node:test';
import { swarmError } from '../../../lib/errors.js';
import type { ArchivePart } from '../../../model/volume/calls/archive.js';
import type { StoredBackup } from '../../../model/volume/calls/backup.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { BackupChoiceInput } from '../../../proto/gen/swarm/v1/BackupChoice.js';
import { makeVolume } from '../../../proto/objects.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { searchBackup } from './search.js';
import { BackupWorld, NEVER } from './testing/backup-world.js';

const at = (hour: number): string => `2025-12-01T${String(hour).padStart(2, '0')}:00:00.000Z`;

function base(chain: string, hour: number, first: string): StoredBackup {
  const facts = { chain, first, version: '15', system: '1', folder: '/data', ended: at(hour) };
  return {
    snapshot: `${chain}-${hour}`,
    time: at(hour - 1),
    kind: 'base',
    bytes: 9,
    node: 'h1',
    generation: 1,
    base: facts,
  };
}
function part(chain: string, hour: number, first: string, last: string): ArchivePart {
  return {
    snapshot: `${chain}:${first}-${last}`,
    time: at(hour),
    chain,
    first,
    last,
    until: at(hour),
    position: '',
    fingerprint: '',
  };
}

/** A database that was restored between 8 and 10 o'clock. Its receiver on h2 has more than the target. */
async function archive() {
  const { cluster } = await BackupWorld.open();
  const target = {
    backups: [base('old', 2, '1'), base('old', 5, '3'), base('new', 10, '4')],
    parts: [part('old', 3, '1', '2'), part('old', 6, '2', '4'), part('old', 8, '4', '6'), part('new', 12, '4', '5')],
    isFull: false,
    shipments: 0,
  };
  const answer = (name: string): object => {
    if (name !== 'archive-ship') return target;
    if (target.isFull) throw swarmError('UNREACHABLE', { addr: 'vault', detail: 'it is full' });
    if (target.shipments++ === 0) target.parts.push(part('new', 14, '5', '6'));
    return { next: '6' };
  };
  const callNode = ((_, name) => Promise.resolve(name).then(answer)) as CallNode;
  /** Returns the snapshots that a restore would read, and what it would say about the receiver. */
  const search = async (choice: BackupChoiceInput, { automatic = false, restore_failure = '' } = {}) => {
    const volume = makeVolume({
      id: 'data',
      name: 'data',
      policy: { backup: { target: 'vault', method: 'postgres' } },
      backup_status: {
        repository: '/backups/c/data',
        archive: { target: 'vault', node_id: 'h2', chain: 'new', stored_until: at(13) },
        restore_failure,
      },
    });
    const request = { kind: 'restore', automatic, node_id: 'h3', backup: makeBackupChoice(choice) } as const;
    const caller = { view: cluster.view, clock: cluster.clock, callNode, signal: NEVER };
    const { backup, log } = await searchBackup(caller, volume, request);
    return [backup.snapshot, ...(log?.replay.parts ?? []), log?.unflushed ?? ''].join(' ').trim();
  };
  return { cluster, target, search, callNode };
}

test('search: a moment gets the last base backup that has ended before it, and the log of that chain', async () => {
  const { target, search } = await archive();
  assert.equal(await search({ at: at(4) }), 'old-2 old:1-2 old:2-4');
  assert.equal(await search({ at: at(7) }), 'old-5 old:2-4 old:4-6');
  assert.equal(await search({ at: at(13) }), 'new-10 new:4-5');
  assert.equal(await search({ snapshot: 'old-5' }), 'old-5');
  assert.equal(target.shipments, 0);
  assert.equal(await search({ at: at(14) }), 'new-10 new:4-5 new:5-6');
});

test('search: a moment before, between or after the spans is refused with them', async () => {
  const { search } = await archive();
  const spans =
    /cover the time from \S+T02:00:00Z to \S+T08:00:00Z, and from \S+T10:00:00Z to \S+T14:00:00Z($|\. .*--allow-partial$)/;
  for (const hour of [1, 9, 15]) await assert.rejects(search({ at: at(hour) }), { message: spans });
});

test('search: without a moment, it takes all that the receiver has, or says why not', async () => {
  const { cluster, target, search } = await archive();
  target.isFull = true;
  const refusal = /h2 may have later commits, but cannot store them: .*full.*--allow-partial/;
  await assert.rejects(search({}), refusal);
  await assert.rejects(search({}, { automatic: true }), refusal);
  assert.match(await search({}, { automatic: true, restore_failure: 'full' }), /^new-10 new:4-5 The rec/);
  await cluster.setNode('h2', 'down');
  assert.match(await search({}), /^new-10 new:4-5 The receiver on h2 may have later commits, but its node is down$/);
  await cluster.setNode('h2', 'ready');
  target.isFull = false;
  assert.equal(await search({}), 'new-10 new:4-5 new:5-6');
});

test('search: a suspect base backup needs a choice only if it is of another database', async () => {
  const { target, search } = await archive();
  target.backups.push({ ...base('new', 11, '5'), suspect: true });
  assert.match(await search({}), /^new-10 /);
  target.backups.push({ ...base('empty', 15, '1'), suspect: true });
  await assert.rejects(search({}), /is suspect.*give a time with --at/);
});

test('search: a chain was left at the failover, also if the next chain has begun later or not at all', async () => {
  const { cluster, callNode } = await archive();
  const caller = { view: cluster.view, clock: cluster.clock, callNode, signal: NEVER };
  for (const chain of ['next', 'new']) {
    const volume = makeVolume({
      id: 'data',
      generation: 2,
      policy: { backup: { target: 'vault', method: 'postgres' } },
      history: [9, 13].map((hour) => ({ promotion: 'failover', state: 'succeeded', ended_at: at(hour) })),
      backup_status: { repository: '/backups/c/data', archive: { chain, generation: 1, began_at: at(14) } },
    });
    const request = { kind: 'restore', automatic: false, node_id: 'h3', backup: makeBackupChoice() } as const;
    assert.equal((await searchBackup(caller, volume, request)).log?.leftAt, at(13));
  }
});
