import assert from 'node:assert/strict';
import test from 'node:test';
import { loadFiles, web } from './testing/files.js';

const VALUES = {
  'x-alerts': '{after: 10m}',
  'x-auto-update': '"@daily"',
  'x-autoscale': '{max: 3, cpu: 70%}',
  'x-canary': '{tasks: 1}',
  'x-exec': 'false',
  'x-multi-writer': '[/data]',
  'x-pre-deploy': 'migrate',
  'x-quorum': 'mongo',
  'x-ready': '{path: /up, port: 80}',
  'x-rebalance': 'on-join',
  'x-route': 'a.example.com:80',
  'x-schedule': '"@daily"',
  'x-sticky': 'true',
};
const beside = (keys: string): string => web(keys);
const under = (keys: string): string => web(`deploy: {${keys}}`);

function serviceOf(...texts: string[]) {
  const files = Object.fromEntries(texts.map((text, index) => [`${index}.yml`, text]));
  const { deploy = {}, ...rest } = loadFiles(files, { names: Object.keys(files) }).project.services['web'] ?? {};
  return { ...rest, deploy };
}

for (const [key, value] of Object.entries(VALUES)) {
  test(`own keys: ${key} means the same beside image, under deploy, and in both`, () => {
    const pair = `${key}: ${value}`;
    const service = serviceOf(beside(pair));
    assert.notDeepEqual(service, serviceOf(web('')));
    assert.deepEqual(serviceOf(under(pair)), service);
    assert.deepEqual(serviceOf(web(`${pair}, deploy: {${pair}}`)), service);
  });
}

test('own keys: two different values are refused, also in an override file', () => {
  const twice = web('x-route: a.example.com:80, deploy: {x-route: b.example.com:80}');
  const message = /services\.web\.x-route and services\.web\.deploy\.x-route have different values: keep one/;
  assert.throws(() => serviceOf(twice), message);
  assert.throws(() => serviceOf(beside('x-route: c.example.com:80'), twice), message);
});

test('own keys: a wrong value is reported where it stands', () => {
  assert.throws(() => serviceOf(beside('x-rebalance: often')), /services\.web\.x-rebalance/);
  const toDeploy = (text: string) => () => loadFiles({ 'a.yml': text }, { toDeploy: true });
  assert.throws(toDeploy(beside('x-route: a.example.com')), /2:27: services\.web\.x-route: give the port/);
  assert.throws(toDeploy(under('x-route: a.example.com')), /2:36: services\.web\.deploy\.x-route: give the port/);
  assert.throws(toDeploy(under('x-ready: /up')), /services\.web\.deploy\.x-ready: /);
  assert.throws(toDeploy(under('x-pre-deploy: a, x-auto-update: "@daily"')), /services\.web\.deploy\.x-pre-deploy: /);
  assert.throws(() => serviceOf(web('x-sticky: true, deploy: 3')), /services\.web\.deploy must be a mapping/);
});

test('own keys: a later file changes a key, whichever place each file has it in', () => {
  const cases = [
    ['x-route: [a.example.com:80]', 'x-route: [b.example.com:80]', 'x-route: b.example.com:80'],
    ['x-pre-deploy: [a]', 'x-pre-deploy: [b]', 'x-pre-deploy: b'],
    ['x-ready: {path: /a, port: 81}', 'x-ready: /b', 'x-ready: {path: /b, port: 81}'],
    ['x-autoscale: {max: 2, cpu: 70%}', 'x-autoscale: {max: 3}', 'x-autoscale: {max: 3, cpu: 70%}'],
    ['x-canary: {tasks: 1}', 'x-canary: !reset null', ''],
  ] as const;
  for (const [base, override, merged] of cases)
    for (const first of [beside, under])
      for (const second of [beside, under])
        assert.deepEqual(serviceOf(first(base), second(override)), serviceOf(web(merged)), override);
});

test('own keys: a service changes a key that it extends from the other place', () => {
  const file = 'services: {a: {image: b, deploy: {x-sticky: false}}, web: {extends: a, x-sticky: true}}';
  assert.deepEqual(serviceOf(file).deploy, { 'x-sticky': true });
});

test('own keys: replacing deploy drops only what was written under it', () => {
  const replaced = web('deploy: !override {replicas: 2}');
  assert.deepEqual(serviceOf(beside('x-sticky: true'), replaced).deploy, { replicas: 2, 'x-sticky': true });
  assert.deepEqual(serviceOf(under('x-sticky: true'), replaced).deploy, { replicas: 2 });
});
