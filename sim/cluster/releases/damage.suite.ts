/**
 * Holds each kind of bad release to the damage that it did on 38317acd, which had no quick checks, and started no task
 * ahead.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { damageOf, KINDS, SETUPS, type Damage } from './kinds.js';
import type { Setup } from './rollout.js';

export type SetupName = keyof typeof SETUPS;
type KindName = keyof typeof KINDS;

/** What record.ts has printed on that commit. */
const RECORDED = new URL('../../../../sim/cluster/releases/testdata/38317acd.tsv', import.meta.url);
/**
 * The releases that do more damage by default, as record.ts prints them. They break after the trial, so the task that
 * has started ahead breaks together with the first. With a written `parallelism`, they are held to that commit too.
 */
const START_AHEAD = new URL('../../../../sim/cluster/releases/testdata/start-ahead.tsv', import.meta.url);

const CORRECTED: Partial<Record<`${SetupName}: ${KindName}`, Partial<Damage>>> = {
  // The update completes in both, but that commit's deploy never ended.
  'x-ready: crashes after 13 s': { revision: 'faulty' },
  // That commit missed the failures of tasks that were deleted at once, so its deploy never ended.
  'monitor: 20s: crashes after 33 s': { command: 'failed', revision: 'failed' },
  // That commit rolled nothing back after the deploy's end.
  '--rollback-on-failure: crashes after 50 s': { update: 'rollback_started', left: 2 },
};
/** With these, the command's result is the same for every release. Otherwise only if it breaks in its first 5 s. */
const WRITTEN: readonly SetupName[] = ['monitor: 20s', '--rollback-on-failure'];

function findRow(table: URL, setup: SetupName, kind: KindName): Damage | undefined {
  const rows = readFileSync(table, 'utf8').split('\n');
  const row = rows.find((one) => one.startsWith(`${setup}\t${kind}\t`));
  if (row === undefined) return undefined;
  const [command = '', revision = '', update = '', replaced, left, failed] = row.split('\t').slice(2);
  return { command, revision, update, replaced: Number(replaced), left: Number(left), failed: Number(failed) };
}

function readRecorded(setup: SetupName, kind: KindName): Damage {
  const row = must(findRow(RECORDED, setup, kind), 'a recorded row');
  // That commit saw no later crashes if the task history was short.
  const revision = row.revision === 'succeeded' && kind.startsWith('crashes') ? 'faulty' : row.revision;
  return { ...row, revision, ...CORRECTED[`${setup}: ${kind}`] };
}

function withWrittenParallelism(name: SetupName): Setup {
  const setup: Setup = SETUPS[name];
  const { deploy } = setup.service as { deploy: { update_config: object } };
  const update_config = { ...deploy.update_config, parallelism: 1 };
  return { ...setup, service: { ...setup.service, deploy: { ...deploy, update_config } } };
}

export function testDamage(name: SetupName): void {
  for (const kind of Object.keys(KINDS) as KindName[]) {
    const assertAtMost = async (setup: Setup, most: Damage): Promise<void> => {
      const damage = await damageOf(setup, KINDS[kind]);
      const both = JSON.stringify({ damage, most });
      assert.deepEqual([damage.revision, damage.update, damage.left], [most.revision, most.update, most.left], both);
      assert.ok(damage.replaced <= most.replaced && damage.failed <= most.failed, both);
      if (KINDS[kind].after <= 5_000 || WRITTEN.includes(name)) assert.equal(damage.command, most.command, both);
    };
    const [recorded, ahead] = [readRecorded(name, kind), findRow(START_AHEAD, name, kind)];
    test(`bad releases: ${name}: ${kind}`, () => assertAtMost(SETUPS[name], ahead ?? recorded));
    if (ahead)
      test(`bad releases: ${name}: ${kind}, with parallelism: 1`, () =>
        assertAtMost(withWrittenParallelism(name), recorded));
  }
}
