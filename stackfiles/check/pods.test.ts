import assert from 'node:assert/strict';
import { test } from 'node:test';
import { convertProject } from '../convert/convert.js';
import type { LoadedStack } from '../load.js';
import { renderConfig } from '../render.js';
import { loadFiles, refusal, serviceSpec } from '../testing/files.js';

/** The keys of app start at line 2, column 46. */
const load = (app: string, vpn = '', more = ''): LoadedStack =>
  loadFiles({
    'a.yml': `services:\n app: {image: a, network_mode: "service:vpn", ${app}}\n vpn: {image: v, ${vpn}}\n${more}`,
  });
const dependenciesOf = (stack: LoadedStack, key: string): string[] =>
  serviceSpec(stack, key).depends_on.map(({ service, condition }) => `${service} ${condition}`);

test('network_mode: service names the owner, joins no network, and implies depends_on', () => {
  const stack = load('x-pre-deploy: migrate', 'ports: ["8080:80"]');
  for (const key of ['app', 'app-pre-deploy']) {
    const { network_owner, networks } = serviceSpec(stack, key).task_template;
    assert.deepEqual([network_owner, networks], ['st_vpn', []], key);
    assert.ok(dependenciesOf(stack, key).includes('st_vpn started'), key);
  }
  assert.deepEqual(stack.warnings, []);
});

test('network_mode: a chain leads to its last service, with the condition for that, also in stack config', () => {
  const stack = load(
    'depends_on: {vpn: {condition: service_healthy}}',
    '',
    ' ui: {image: u, network_mode: "service:app"}',
  );
  assert.equal(serviceSpec(stack, 'ui').task_template.network_owner, 'st_vpn');
  assert.deepEqual(dependenciesOf(stack, 'ui'), ['st_app started', 'st_vpn healthy']);
  const again = loadFiles({ 'a.yml': renderConfig(stack.project) });
  assert.deepEqual(convertProject(again.project, 'st'), convertProject(stack.project, 'st'));
});

test('network_mode: a global member runs only where its owner does', () => {
  const stack = load('deploy: {mode: global}', 'deploy: {mode: global, placement: {constraints: [node.role==worker]}}');
  assert.deepEqual(serviceSpec(stack, 'app').task_template.placement?.constraints, ['node.role==worker']);
});

test('network_mode: keys that belong to the namespace are refused, or get a warning, at their place', () => {
  const why = 'app shares the network of vpn: move it to that service';
  for (const keys of [
    'ports: ["80:80"]',
    'hostname: a',
    'dns: 10.0.0.1',
    'extra_hosts: ["a:10.0.0.1"]',
    'x-route: "a.example:80"',
  ])
    assert.equal(
      refusal(() => load(keys)),
      `a.yml:2:47: services.app.${keys.split(':')[0]}: ${why}`,
    );
  assert.match(
    refusal(() => load('networks: [default]')),
    /^a.yml:2:18: .*exclude each other$/,
  );
  assert.deepEqual(load('dns_search: lan').warnings, [
    `a.yml:2:47: services.app.dns_search: it has no effect, since ${why}`,
  ]);
});

test('network_mode: tasks that cannot be paired are refused with the reason', () => {
  const refusals: [app: string, vpn: string, why: RegExp][] = [
    ['scale: 2', '', /both need the same replica count, not 2 and 1$/],
    ['', 'deploy: {replicas: 3}', /both need the same replica count, not 1 and 3$/],
    ['', 'deploy: {mode: global}', /only if both services are global$/],
    ['', 'deploy: {mode: replicated-job}', /vpn is a job/],
    ['', 'profiles: [vpn]', /its profiles are not active/],
    ['', 'network_mode: "service:app"', /it leads to no service with a network of its own/],
    ['', 'x-canary: {tasks: 1}', /^a.yml:3:18: services.vpn.x-canary: services that share a network cannot have it/],
    ['x-autoscale: {min: 1, max: 3, cpu: 70}', '', /services.app.x-autoscale: services that share a network/],
  ];
  for (const [app, vpn, why] of refusals)
    assert.match(
      refusal(() => load(app, vpn)),
      why,
    );
  load('scale: 2', 'deploy: {replicas: 2}');
  load('deploy: {mode: replicated-job}', 'deploy: {mode: global}');
});
