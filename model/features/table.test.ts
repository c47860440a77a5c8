/**
 * Compares the .proto files with testdata/released.txt, which lists the kinds of object and the fields of
 * specifications in the last release. After a release, `REWRITE=1 npm run unit -- model/features` writes it again.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { FEATURE_LEVEL, LAST_RELEASE } from '../../lib/version.js';
import { getMessageFields, findEnumValues } from '../../proto/messages.js';
import { resolveTypeName } from './features.js';
import { FEATURES, type Feature } from './table.js';

const FILE = join(import.meta.dirname, '../../../model/features/testdata/released.txt');

/** Returns the indicators of all kinds and specifications, except for those in `covered` and everything below them. */
function indicatorsBeside(covered: readonly string[]): string[] {
  const indicators = new Set<string>();
  const fieldsIn = (message: string) =>
    Object.entries(getMessageFields(message)).filter(([field]) => !covered.includes(`${message}.${field}`));
  const addAll = (message: string): void => {
    for (const [field, { type }] of fieldsIn(message)) {
      indicators.add(`${message}.${field}`);
      for (const word of findEnumValues(message, type) ?? []) indicators.add(`${message}.${field}=${word}`);
      addAll(resolveTypeName(message, type));
    }
  };
  for (const [kind, { type }] of fieldsIn('Change')) {
    indicators.add(`Change.${kind}`);
    addAll(getMessageFields(type)['spec']?.type ?? '');
  }
  return [...indicators].filter((indicator) => !covered.includes(indicator)).sort();
}

interface Release {
  level: number;
  indicators: readonly string[];
}

function released(): Release {
  if (process.env['REWRITE'] === '1')
    writeFileSync(FILE, `level ${FEATURE_LEVEL}\n${indicatorsBeside([]).join('\n')}\n`);
  const [head = '', ...indicators] = readFileSync(FILE, 'utf8').trimEnd().split('\n');
  return { level: Number(head.replace('level ', '')), indicators };
}

/** Returns what is new since the release, and has no row with a higher level than the release. */
function withoutRow(table: readonly Feature[], release: Release): string[] {
  const covered = table.filter(({ level }) => level > release.level).flatMap(({ indicators }) => indicators);
  return indicatorsBeside(covered).filter((indicator) => !release.indicators.includes(indicator));
}

test('feature table: every new kind, and every new field or value of a specification, has a row', () => {
  const release = released();
  if (process.env['REWRITE'] !== '1')
    assert.equal(release.level, LAST_RELEASE.level, 'see "After a release" in CONTRIBUTING.md');
  const advice = `add a row with level ${release.level + 1} to model/features/table.ts for`;
  const missing = withoutRow(FEATURES, release);
  assert.deepEqual(missing, [], `${advice} ${missing.join(', ')}`);
});

test('feature table: rows name what exists, and this version reports their level', () => {
  for (const { name, level, indicators } of FEATURES) {
    assert.ok(level <= FEATURE_LEVEL, `${name}: raise FEATURE_LEVEL in lib/version.ts to ${level}`);
    assert.ok(indicators.length > 0, `${name} has no indicators`);
    for (const indicator of indicators) {
      const [, message = '', field = '', word] = /^(.+)\.(\w+)(?:=(\w+))?$/.exec(indicator) ?? [];
      const type = getMessageFields(message)[field]?.type;
      const exists = type !== undefined && (word === undefined || findEnumValues(message, type)?.includes(word));
      assert.ok(exists, `${name}: the .proto files have no ${indicator}`);
    }
  }
});

test('feature table: a kind, a field and a value are noticed, and one row of the next level covers each', () => {
  const additions = [
    ['Change.config', /^(Change\.config|ConfigSpec\.)/],
    ['ServiceSpec.autoscale', /^(ServiceSpec\.autoscale|Autoscale\.)/],
    ['PortConfig.protocol=sctp', /=sctp$/],
  ] as const;
  for (const [indicator, added] of additions) {
    const release = { level: 1, indicators: indicatorsBeside([]).filter((each) => !added.test(each)) };
    const row = (level: number): Feature[] => [{ name: 'new', level, indicators: [indicator] }];
    assert.ok(withoutRow([], release).includes(indicator), indicator);
    assert.ok(withoutRow(row(1), release).includes(indicator), `${indicator} at the level of the release`);
    assert.deepEqual(withoutRow(row(2), release), []);
  }
});
