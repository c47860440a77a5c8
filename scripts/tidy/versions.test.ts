import assert from 'node:assert/strict';
import test from 'node:test';
import { FEATURE_LEVEL, LAST_RELEASE, VERSION } from '../../lib/version.js';
import { checkVersions } from './versions.js';

const count = (path: string, text: string): number => checkVersions([{ path, text }]).length;

test('versions: a gate or a row fails from the release of its level on', () => {
  for (const [level, findings] of [
    [LAST_RELEASE.level, 1],
    [FEATURE_LEVEL, 0],
  ] as const) {
    assert.equal(count('model/features/levels.ts', `export const NEW_LEVEL = ${level};`), findings);
    assert.equal(count('model/features/table.ts', `{ name: 'new', level: ${level}, indicators: [] },`), findings);
  }
});

test('versions: only migrations and tests name a version before the last release', () => {
  for (const text of [
    '// Agents of 0.12.1 get plain records.',
    '// not sent before 0.23',
    '// Managers of feature level 22 drop it.',
    "const build = '0.7.0+abc';",
  ]) {
    assert.deepEqual([count('agent/a.ts', text), count('proto/a.proto', text)], [1, 1], text);
    for (const path of ['manager/cluster/migrations/steps/a.ts', 'agent/a.test.ts', 'e2e/a.ts'])
      assert.equal(count(path, text), 0, path);
  }
});

test("versions: the last two releases, addresses, numbers and other programs' versions pass", () => {
  const texts = [LAST_RELEASE.version, VERSION, '0.0.0.0:2377', '10.0.0.1', 'within 0.25 s', 'restic since 0.18.0'];
  assert.equal(count('agent/a.ts', texts.join('\n')), 0);
});

test('versions: the upgrade notes name any version, the changelog the last release, and other pages only this one', () => {
  const text = `Since 0.17, it waits.\nWith ${LAST_RELEASE.version}, it fails.\nAll nodes run ${VERSION}, in less than 0.15 s.`;
  for (const path of ['README.md', 'docs/guides/a.md', 'sim/README.md']) assert.equal(count(path, text), 2, path);
  assert.equal(count('CHANGELOG.md', text), 1);
  assert.equal(count('docs/reference/upgrade-notes.md', text), 0);
});
