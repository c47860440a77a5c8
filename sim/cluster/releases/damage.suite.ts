/** Holds each kind of bad release to the damage that it did on 38317acd, which had no quick checks. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { damageOf, KINDS, SETUPS, type Damage } from './kinds.js';

export type SetupName = keyof typeof SETUPS;

/** What record.ts has printed on that commit. */
const RECORDED = new URL('../../../../sim/cluster/releases/testdata/38317acd.tsv', import.meta.url);

const CORRECTED: Partial<Record<`${SetupName}: ${keyof typeof KINDS}`, Partial<Damage>>> = {
  // The update completes in both, but that commit's deploy never ended.
  'x-ready: crashes after 13 s': { revision: 'faulty' },
  // That commit missed the failures of tasks that were deleted at once, so its deploy never ended.
  'monitor: 20s: crashes after 33 s': { command: 'failed', revision: 'failed' },
  // That commit rolled nothing back after the deploy's end.
  '--rollback-on-failure: crashes after 50 s': { update: 'rollback_started', left: 2 },
};
/** With these, the command's result is the same for every release. Otherwise only if it breaks in its first 5 s. */
const WRITTEN: readonly SetupName[] = ['monitor: 20s', '--rollback-on-failure'];

function recorded(setup: string, kind: string): Damage {
  const rows = readFileSync(RECORDED, 'utf8').split('\n');
  const row = must(
    rows.find((one) => one.startsWith(`${setup}\t${kind}\t`)),
    'a recorded row',
  );
  const [command = '', state = '', update = '', replaced, left, failed] = row.split('\t').slice(2);
  // That commit saw no later crashes if the task history was short.
  const revision = state === 'succeeded' && kind.startsWith('crashes') ? 'faulty' : state;
  return { command, revision, update, replaced: Number(replaced), left: Number(left), failed: Number(failed) };
}

export function testDamage(setup: SetupName): void {
  for (const kind of Object.keys(KINDS) as (keyof typeof KINDS)[]) {
    test(`bad releases: ${setup}: ${kind}`, async () => {
      const most = { ...recorded(setup, kind), ...CORRECTED[`${setup}: ${kind}`] };
      const damage = await damageOf(SETUPS[setup], KINDS[kind]);
      const both = JSON.stringify({ damage, most });
      assert.deepEqual([damage.revision, damage.update, damage.left], [most.revision, most.update, most.left], both);
      assert.ok(damage.replaced <= most.replaced && damage.failed <= most.failed, both);
      if (KINDS[kind].after <= 5_000 || WRITTEN.includes(setup)) assert.equal(damage.command, most.command, both);
    });
  }
}
