import assert from 'node:assert/strict';
import test from 'node:test';
import { resolveTypeName } from '../../model/features/features.js';
import { getMessageFields, findEnumValues } from '../../proto/messages.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { loadFiles, serviceSpec } from '../testing/files.js';
import { describeDifference, diffServiceSpecs } from '../../model/words/differences.js';

const load = (text: string) => loadFiles({ 'a.yml': text });
const lines = (old: ServiceSpec | null, next: ServiceSpec): string[] =>
  diffServiceSpecs(old, next).map(describeDifference);
const web = (keys: string): ServiceSpec =>
  serviceSpec(
    load(`services: {web: {image: a, ${keys}}, db: {image: a}}\nvolumes: {data: }\nsecrets: {key: {external: true}}`),
    'web',
  );
const container = (container_spec: object): ServiceSpec => makeServiceSpec({ task_template: { container_spec } });

test('other sources of the same environment are named without internal fields', () => {
  const withRecipe = (local_variables: string[]) => makeServiceSpec({ environment_recipe: { local_variables } });
  assert.deepEqual(lines(withRecipe(['A']), withRecipe([])), [
    'environment: its values -> the same values, from other sources',
  ]);
});

test('differences have the keys and units of the stack file', () => {
  const cases: [old: string, next: string, ...lines: string[]][] = [
    ['', 'healthcheck: {interval: 3s}', 'healthcheck.interval: unset -> 3s'],
    ['mem_limit: 512M', 'mem_limit: 128M', 'deploy.resources.limits.memory: 512M -> 128M'],
    [
      'ports: ["80-81:90-91", "82:93"]',
      'ports: ["10000-10999:20000-20999/udp", 7-9]',
      'ports: [80-81:90-91, 82:93] -> [7-9, 10000-10999:20000-20999/udp]',
    ],
    ['cpus: 0.5', 'cpus: 10', 'deploy.resources.limits.cpus: 0.5 -> 10'],
    ['mem_limit: 1G', 'mem_limit: 1G, memswap_limit: 2G', 'memswap_limit: unset -> 2G'],
    ['secrets: [key]', 'secrets: [{source: key, mode: 0400}]', 'secrets.key.mode: 0444 -> 0400'],
    ['', 'secrets: [key]', 'secrets.key: unset -> key'],
    [
      'environment: {V: 1}',
      'environment: {V: unset, W: ""}',
      'environment.V: 1 -> "unset"',
      'environment.W: unset -> ""',
    ],
    ['command: a', 'command: [sh, -c, "a, b"]', 'command: [a] -> [sh, -c, "a, b"]'],
    [
      'ports: [80]',
      'ports: ["53:53/udp", {target: 80, published: 81, mode: host}]',
      'ports: [80] -> [53:53/udp, 81:80 {mode: host}]',
    ],
    [
      '',
      'volumes: ["data:/data:ro"]',
      'volumes[/data].source: unset -> st_data',
      'volumes[/data].read_only: unset -> true',
    ],
    ['volumes: [/tmp]', '', 'volumes[/tmp]: anonymous -> unset'],
    ['', 'depends_on: [db]', 'depends_on.st_db: unset -> service_started'],
    ['', 'deploy: {labels: {a.b: c}}', 'deploy.labels[a.b]: unset -> c'],
    ['', 'deploy: {update_config: {order: start-first}}', 'deploy.update_config.order: unset -> start-first'],
    [
      '',
      'x-ready: {path: /up, port: 80, interval: 1s}',
      'x-ready.interval: unset -> 1s',
      'x-ready.path: unset -> /up',
      'x-ready.port: unset -> 80',
    ],
    [
      'deploy: {x-canary: {tasks: 1}}',
      'deploy: {x-canary: {tasks: 2, promote: 5m}}',
      'deploy.x-canary.tasks: 1 -> 2',
      'deploy.x-canary.promote: manual -> 5m0s',
    ],
    ['deploy: {replicas: 2}', 'deploy: {replicas: 0}', 'deploy.replicas: 2 -> 0'],
    ['', 'stop_grace_period: 0s, init: false', 'stop_grace_period: unset -> 0s', 'init: unset -> false'],
  ];
  for (const [old, next, ...expected] of cases)
    assert.deepEqual(lines(web(`restart: always, ${old}`), web(`restart: always, ${next}`)), expected);
});

test('digests are short and ids are left out, unless only they differ', () => {
  const image = (digest: string) => container({ image: `a:1@sha256:${digest.padEnd(64, '0')}` });
  assert.deepEqual(lines(image('1'), image('2')), ['image: a:1@sha256:100000000000 -> a:1@sha256:200000000000']);
  assert.match(lines(image('0'), image('0000000000001')).join(), /:0{64} -> .*:0{12}10{51}$/);
  const secret = (secret_name: string, secret_id: string) =>
    container({ secrets: [{ file: { name: 'key' }, secret_name, secret_id }] });
  assert.deepEqual(lines(secret('s', '1'), secret('s.v2', '2')), ['secrets.key: s -> s.v2']);
  assert.deepEqual(lines(secret('s', '1'), secret('s', '2')), ['secrets.key: s (id 1) -> s (id 2)']);
});

test('our labels and the login for the registry do not show', () => {
  const withImage = (image: string) => serviceSpec(load(`services: {web: {image: '${image}'}}`), 'web');
  assert.deepEqual(lines(withImage('a:1'), withImage('a:2')), ['image: a:1 -> a:2']);
  assert.doesNotMatch(lines(null, withImage('a:1')).join(), /com\.docker/);
  assert.deepEqual(lines(container({}), container({ pull_options: { registry_auth: 'hush' } })), []);
});

test('a change without words shows under the names of inspect, if nothing else explains the new tasks', () => {
  const next = { ...container({ env: ['B=2', 'A=1'] }), labels: { a: 'b' } };
  assert.deepEqual(lines(container({ env: ['A=1', 'B=2'] }), next), [
    'TaskTemplate.ContainerSpec.Env: ["A=1","B=2"] -> ["B=2","A=1"]',
    'deploy.labels.a: unset -> b',
  ]);
});

/** Returns, for each field at any depth, two inputs of the message that differ only in that field. */
function pairsOf(message: string): [path: string, one: object, other: object][] {
  return Object.entries(getMessageFields(message)).flatMap(([field, { type, rule, keyType }]) => {
    const wrap = (value: unknown): object => ({
      [field]: keyType ? { key: value } : rule === 'repeated' ? [value] : value,
    });
    const scalars: Record<string, unknown[]> = {
      string: ['a', 'b'],
      bool: [false, true],
      bytes: [Buffer.from('a'), Buffer.from('b')],
    };
    const values =
      findEnumValues(message, type) ?? scalars[type] ?? (/^(u?int\d+|double)$/.test(type) ? [1, 2] : undefined);
    if (values) return values.slice(1).map((value): [string, object, object] => [field, wrap(values[0]), wrap(value)]);
    const inner = pairsOf(resolveTypeName(message, type));
    if (inner.length === 0) return [[field, {}, wrap({})]];
    return inner.map(([path, one, other]): [string, object, object] => [`${field}.${path}`, wrap(one), wrap(other)]);
  });
}

test('a change of any field of a specification shows in words', () => {
  const pairs = pairsOf('ServiceSpec');
  assert.ok(pairs.length > 150);
  const silent = pairs.filter(([, one, other]) => {
    const found = diffServiceSpecs(makeServiceSpec(one), makeServiceSpec(other));
    return !found.some(({ key, old, new: next }) => /^[a-z]/.test(key) && old !== next);
  });
  assert.deepEqual(
    // A recipe is no setting of a stack file. If only it changes, it shows under the names of `inspect`.
    silent.map(([path]) => path).filter((path) => !path.startsWith('environment_recipe')),
    // The last one names a policy, and the test's policy says nothing.
    ['name', 'task_template.container_spec.pull_options.registry_auth', 'volumes.source'],
  );
});
