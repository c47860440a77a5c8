import assert from 'node:assert/strict';
import { test } from 'node:test';
import { convertProject } from '../convert/convert.js';
import type { LoadedStack } from '../load.js';
import { renderConfig } from '../render.js';
import { loadFiles, refusal, serviceSpec } from '../testing/files.js';

const load = (services: string, top = ''): LoadedStack => loadFiles({ 'a.yml': `services:\n${services}\n${top}` });
const mountsOf = (stack: LoadedStack, key: string): string[] =>
  serviceSpec(stack, key).task_template.container_spec.mounts.map(
    ({ source, target, read_only }) => `${source}:${target}${read_only ? ':ro' : ''}`,
  );

test('volumes_from: a service gets the mounts of the source, and waits for it', () => {
  const app = '  app: {image: a, volumes: ["html:/var/www", "/etc/ssl:/ssl:ro"]}';
  const taking = (source: string): LoadedStack =>
    load(`${app}\n  web: {image: b, volumes_from: ["${source}"]}`, 'volumes: {html: }');
  for (const source of ['app', 'app:rw', 'service:app', 'service:app:rw'])
    assert.deepEqual(mountsOf(taking(source), 'web'), ['st_html:/var/www', '/etc/ssl:/ssl:ro'], source);
  const stack = taking('app:ro');
  assert.deepEqual(mountsOf(stack, 'web'), ['st_html:/var/www:ro', '/etc/ssl:/ssl:ro']);
  assert.deepEqual(serviceSpec(stack).depends_on, [{ service: 'st_app', condition: 'started', required: true }]);
  const copies = (key: string): boolean =>
    !serviceSpec(stack, key).task_template.container_spec.mounts[0]?.volume_options?.no_copy;
  assert.deepEqual([copies('app'), copies('web')], [true, false]);
  assert.deepEqual(stack.warnings, [
    'a.yml:3:19: services.web.volumes_from shares /var/www, /ssl of app. If its image has another VOLUME, add its path to "volumes" of app to share it too',
  ]);
});

test('volumes_from: own mounts and conditions win, then later sources, and chains pass mounts on', () => {
  const stack = load(`
  web: {image: w, volumes_from: [a, b], volumes: [/own:/1/], tmpfs: /2, depends_on: {a: {condition: service_healthy}}}
  a: {image: a, volumes: [/a:/1, /a:/2, /a:/3, /a:/4]}
  b: {image: b, volumes_from: ["c:ro"], volumes: [/b:/3]}
  c: {image: c, volumes: [/c:/5]}`);
  const targets = mountsOf(stack, 'web').map((mount) => mount.replace(/\/$/, ''));
  assert.deepEqual(targets, ['/own:/1', '/b:/3', '/a:/4', '/c:/5:ro', ':/2']);
  assert.deepEqual(
    serviceSpec(stack).depends_on.map(({ service, condition }) => `${service} ${condition}`),
    ['st_a healthy', 'st_b started'],
  );
});

test('volumes_from: an anonymous volume of the source gets a name, and stack config deploys the same', () => {
  const stack = load(`
  app: {image: a, volumes: [/var/www, /var-www]}
  web: {image: b, volumes_from: [app], volumes: [/cache]}
  cron: {image: a, volumes_from: [app]}`);
  const shared = ['st_app.var.www:/var/www', 'st_app.var-www:/var-www'];
  assert.deepEqual(mountsOf(stack, 'app'), shared);
  assert.deepEqual(mountsOf(stack, 'cron'), shared);
  assert.deepEqual(mountsOf(stack, 'web'), [':/cache', ...shared]);
  const again = loadFiles({ 'a.yml': renderConfig(stack.project) });
  assert.deepEqual(convertProject(again.project, 'st'), convertProject(stack.project, 'st'));
});

test('volumes_from: what cannot be shared is refused with its place', () => {
  const refused = (source: string, app = 'volumes: [/data]'): string =>
    refusal(() => load(`  web: {image: b, volumes_from: ["${source}"]}\n  app: {image: a, ${app}}`));
  assert.match(
    refused('container:old'),
    /^a.yml:2:34: .*"container:old" is unsupported: a container outside the stack/,
  );
  assert.match(refused('app:z'), /^a.yml:2:34: .*"app:z" is not SERVICE, SERVICE:ro or SERVICE:rw$/);
  assert.match(refused('apps'), /^a.yml:2:19: .*"apps" cannot be used: there is no such service.*"app"/);
  assert.match(refused('app', 'profiles: [debug]'), /its profiles are not active/);
  assert.match(refused('app', 'tty: true'), /app lists no volumes, and a VOLUME of its image cannot be shared/);
  assert.match(refused('app', 'volumes_from: [web]'), /^a.yml:2:19: .*from each other: app > web > app$/);
});
