import assert from 'node:assert/strict';
import test from 'node:test';
import { makeReadyCheck } from '../proto/blank.js';
import { renderConfig } from './render.js';
import { loadFiles, refusal, serviceSpec, web } from './testing/files.js';

function load(...files: string[]) {
  const names = files.map((_, i) => `${i}.yml`);
  return loadFiles(Object.fromEntries(files.map((text, i) => [`${i}.yml`, text])), { names, toDeploy: true });
}
const checkOf = (...files: string[]) => serviceSpec(load(...files)).task_template.ready;
const withKey = (value: string): string => web(`ports: ['80:8000'], x-ready: ${value}`);

test('x-ready: each form reaches the specification, and `stack config` prints the same stack', () => {
  const times = { interval: 1e9, timeout: 2e9, retries: 4, start_period: 60e9 };
  for (const [value, expected] of [
    ['/healthz', { path: '/healthz' }],
    [
      '{path: /up, port: "81", interval: 1s, timeout: 2s, retries: 4, start_period: 1m}',
      { path: '/up', port: 81, ...times },
    ],
    ['{command: test -f /a}', { command: ['sh', '-c', 'test -f /a'] }],
    ['{command: [check, 1]}', { command: ['check', '1'] }],
  ] as const) {
    const check = checkOf(withKey(value));
    assert.deepEqual({ ...check }, { ...makeReadyCheck(), ...expected });
    assert.deepEqual(checkOf(renderConfig(load(withKey(value)).project)), check);
  }
  assert.equal(checkOf(withKey('""')), null);
});

test('x-ready: a mistake is refused with its place and the cause', () => {
  for (const [file, cause] of [
    [
      web('x-ready: /up'),
      /^0\.yml:2:\d+: .*give the port on which the task answers \/up, since the service publishes no TCP port/,
    ],
    [web('ports: [80, 81], x-ready: /up'), /has the target ports 80, 81/],
    [web('network_mode: none, x-ready: {path: /up, port: 80}'), /no request reaches/],
    [web('deploy: {mode: replicated-job}, x-ready: {command: "true"}'), /a job has no readiness check/],
    [web('healthcheck: {x-ready: /up}'), /write it beside "healthcheck"/],
    [web('deploy: {update_config: {x-canary: {tasks: 1}}}'), /write it directly under "deploy"/],
    [withKey('"http://localhost/up"'), /is not a path such as \/healthz/],
    [withKey('"/a b"'), /must encode/],
    [withKey('true'), /must be a path such as \/healthz, or a mapping/],
    [withKey('{}'), /give a path or a command$/],
    [withKey('{path: /up, command: "true"}'), /not both/],
    [withKey('{command: "true", port: 80}'), /a command has no port/],
    [withKey('{path: /up, port: 70000}'), /70000 is not a port/],
    [withKey('{path: /up, interval: 1ms}'), /the interval must be from 100ms/],
    [withKey('{pat: /up}'), /unknown key "pat".*path/],
  ] as const) {
    assert.match(
      refusal(() => load(file)),
      cause,
    );
  }
});

test('x-ready: an override file changes single settings, and a path and a command replace each other', () => {
  const merged = (base: string, override: string) => ({ ...checkOf(withKey(base), withKey(override)) });
  const check = (settings: object) => ({ ...makeReadyCheck(settings) });
  assert.deepEqual(merged('/up', '{retries: 5}'), check({ path: '/up', retries: 5 }));
  assert.deepEqual(merged('{command: [a], retries: 5}', '/up'), check({ path: '/up', retries: 5 }));
  assert.deepEqual(merged('{path: /up, port: 81}', '{command: [b]}'), check({ command: ['b'] }));
  assert.deepEqual(merged('{command: [a]}', '{command: [b]}'), check({ command: ['b'] }));
});
