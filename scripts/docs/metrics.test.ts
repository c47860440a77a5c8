import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { ROOT } from '../tidy/project.js';
import { ALL_METRICS } from './metrics.js';

const read = (file: string): string => readFileSync(join(ROOT, 'docs/prometheus', file), 'utf8');

test('metrics: the rules and the dashboard ask only for metrics and labels that exist', () => {
  const known = new Map(
    ALL_METRICS.flatMap(({ name, type, labels }): [string, readonly string[]][] =>
      type === 'histogram'
        ? [
            [`${name}_bucket`, ['le']],
            [`${name}_count`, []],
          ]
        : [[name, labels]],
    ),
  );
  const asked = [...(read('alerts.yml') + read('dashboard.json')).matchAll(/\b((?:swarm|process)_\w+)({.*?})?/g)];
  assert.ok(asked.length > 50);
  for (const [, name = '', selector = ''] of asked) {
    assert.ok(known.has(name), name);
    for (const label of selector.match(/\w+(?==)/g) ?? [])
      assert.ok(label === 'job' || known.get(name)?.includes(label), `${name} has no label ${label}`);
  }
});

test('metrics: each has one row, and each rule has a case in which it fires and one in which it does not', () => {
  assert.equal(new Set(ALL_METRICS.map(({ name }) => name)).size, ALL_METRICS.length);
  const rules = read('alerts.yml')
    .match(/(?<=- alert: )\w+/g)
    ?.sort();
  assert.deepEqual(
    read('alerts.test.yml')
      .match(/(?<=- alertname: )\w+/g)
      ?.sort(),
    rules,
  );
  assert.deepEqual(
    read('alerts.test.yml')
      .match(/\w+(?=, eval_time: \w+, exp_alerts: \[\])/g)
      ?.sort(),
    rules,
  );
});
