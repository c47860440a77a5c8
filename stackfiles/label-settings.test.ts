import assert from 'node:assert/strict';
import test from 'node:test';
import { parseAlertSettings } from '../model/health/labels.js';
import { DERIVED_LABELS_LABEL } from '../model/labels.js';
import { formatSetting } from '../model/service/label-settings.js';
import { renderConfig } from './render.js';
import { loadFiles, refusal, serviceSpec, web } from './testing/files.js';

const load = (keys: string) => loadFiles({ 'a.yml': web(`restart: always, ${keys}`) }, { toDeploy: true });
const convert = (keys: string) => serviceSpec(load(keys));

const LABELS_BY_KEY = {
  'x-alerts: false': 'swarm.alerts=off',
  'x-alerts: {after: 0s, min_tasks: 2}': 'swarm.alerts.after=0s, swarm.alerts.min-tasks=2',
  'x-alerts: {after: 1m30s, channels: [a, b]}': 'swarm.alerts.after=1m30s, "swarm.alerts.channel=a,b"',
  'x-cache-volumes: [/a, /b]': '"swarm.cache-volumes=/a,/b"',
  'x-exec: false': 'swarm.exec=off',
  'x-folders-on-loss: wait': 'swarm.on-loss=wait',
  'x-last-lines: off': 'swarm.last-lines=off',
  'x-multi-writer: /data': 'swarm.multi-writer=/data',
  'x-shared-paths: [/srv]': 'swarm.shared-paths=/srv',
};

test('a key gives the same service as its label, also after "stack config"', () => {
  for (const [key, labels] of Object.entries(LABELS_BY_KEY)) {
    const byLabel = convert(`deploy: {labels: [${labels}]}`);
    const derived = Object.keys(byLabel.labels).filter((name) => name.startsWith('swarm.'));
    const expected = { ...byLabel, labels: { ...byLabel.labels, [DERIVED_LABELS_LABEL]: derived.sort().join(',') } };
    assert.deepEqual(convert(key), expected, key);
    assert.deepEqual(serviceSpec(loadFiles({ 'a.yml': renderConfig(load(key).project) })), expected, key);
    assert.deepEqual(load(key).warnings, [], key);
  }
  assert.deepEqual(parseAlertSettings(convert('x-alerts: {after: 10m}')), { after: 600_000 });
});

test('a key with its default value adds no label', () => {
  assert.deepEqual(convert('x-exec: true, x-alerts: true, x-last-lines: true, x-shared-paths: []'), convert(''));
});

test('a key beside its label is refused, and so is a wrong value', () => {
  const refusals = {
    'x-exec: true, deploy: {labels: [swarm.exec=off]}': /web\.x-exec replaces the label swarm\.exec: keep one/,
    'x-alerts: {after: 1m}, deploy: {labels: [swarm.alerts.channel=a]}': /the label swarm\.alerts\.channel/,
    'x-cache-volumes: [data]': /"data" is not an absolute path/,
    'x-multi-writer: "/a,/b"': /without commas/,
    'x-alerts: {min_tasks: 0}': /from 1 up/,
    'x-alerts: {min-tasks: 1}': /unknown key "min-tasks".*min_tasks/,
    'x-folders-on-loss: restore': /not one of wait, empty/,
  };
  for (const [keys, message] of Object.entries(refusals))
    assert.match(
      refusal(() => load(keys)),
      message,
    );
});

test('the key in a piece of advice can be pasted into a stack file', () => {
  const [, key = ''] =
    /^"(.*)" or the label swarm\.shared-paths=\/a,\/b$/.exec(formatSetting('x-shared-paths', ['/a', '/b'])) ?? [];
  assert.equal(convert(key).labels['swarm.shared-paths'], '/a,/b');
});
