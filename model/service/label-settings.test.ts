import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { convertLabelSettings } from '../../stackfiles/convert/label-settings.js';
import { formatVolumeLabel, VOLUME_SETTINGS, type VolumeSettingKey } from './field-labels.js';
import {
  formatSetting,
  formatVolumeSetting,
  SETTING_LABELS,
  toDockerSyntax,
  type SettingKey,
} from './label-settings.js';

const WHERE = '(in deploy.labels, or with --label-add)';

test('the label in advice is the one that its key is stored as', () => {
  const paths = ['/a', '/b'];
  const examples = {
    'x-alerts': false,
    'x-backup-exclude': paths,
    'x-backup-include': paths,
    'x-cache-volumes': paths,
    'x-converts-data': false,
    'x-exec': false,
    'x-folders-on-loss': 'wait',
    'x-last-lines': false,
    'x-multi-writer': paths,
    'x-rehearse': true,
    'x-shared-paths': paths,
  } as const;
  for (const key of Object.keys(SETTING_LABELS) as SettingKey[]) {
    const value = examples[key];
    const [stored] = Object.entries(convertLabelSettings({ [key]: value }));
    const advice = formatSetting(key, typeof value === 'boolean' ? String(value) : value);
    assert.equal(toDockerSyntax(advice), `the label ${stored?.join('=')} ${WHERE}`);
  }
});

test("Docker's syntax changes only the settings in a text, whatever follows them", () => {
  const [cache, shared] = [formatSetting('x-cache-volumes', ["/it's a"]), formatVolumeSetting('x-shared', 'true', 'v')];
  assert.equal(
    toDockerSyntax(`The image "x-ray: 1" fails. Add ${cache}, or set ${shared}. Then deploy`),
    `The image "x-ray: 1" fails. Add the label 'swarm.cache-volumes=/it'\\''s a' ${WHERE}, or set the service label swarm.volume.v.shared=true ${WHERE}. Then deploy`,
  );
});

test('the manual has a row for each key with its label', () => {
  const rows = readFileSync(new URL('../../../docs/reference/docker-api.md', import.meta.url), 'utf8').split('\n');
  const pairs = [
    ...Object.entries(SETTING_LABELS),
    ...(Object.keys(VOLUME_SETTINGS) as VolumeSettingKey[]).map((key) => [key, formatVolumeLabel(key, 'VOLUME')]),
  ];
  const isListed = ([key, label]: string[]): boolean =>
    rows.some((row) => row.startsWith(`| \`${key}`) && row.includes(`\`${label}=`));
  assert.deepEqual(
    pairs.filter((pair) => !isListed(pair)),
    [],
  );
});
