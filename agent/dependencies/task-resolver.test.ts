import assert from 'node:assert/strict';
import test from 'node:test';
import type { ContainerSpecInput } from '../../proto/gen/swarm/v1/ContainerSpec.js';
import { makeTask } from '../../proto/objects.js';
import { DEFAULT_NETWORKING, type TaskNetworking } from '../engine/config/networking.js';
import { buildResolvConf } from './task-resolver.js';

const OPEN: TaskNetworking = { ...DEFAULT_NETWORKING, nameservers: ['10.0.1.1', '10.0.1.53'] };
const INTERNAL: TaskNetworking = { ...OPEN, isInternal: true };
const build = (container_spec: ContainerSpecInput, networking = INTERNAL, version = '20.10.24+dfsg1') =>
  buildResolvConf(makeTask({ spec: { container_spec } }).spec.container_spec, networking, version)?.data.toString();

test('resolv.conf: names the gateway first, and keeps the search domains and options of the task', () => {
  const servers = 'nameserver 10.0.1.1\nnameserver 10.0.1.53\n';
  assert.equal(build({ dns_config: { search: ['.'] } }), `${servers}options ndots:0\n`);
  assert.equal(
    build({ dns_config: { search: ['a.test', 'b.test'], options: ['ndots:5', 'timeout:10'] } }),
    `${servers}search a.test b.test\noptions timeout:10 ndots:0\n`,
  );
});

test('resolv.conf: is only for internal networks on engines that may not forward their queries', () => {
  for (const version of ['20.10.24+dfsg1', '23.0.11', '25.0.5', '26.1.2']) assert.ok(build({}, INTERNAL, version));
  for (const version of ['26.1.3', '26.1.5+dfsg1', '26.10.0', '29.0.0-rc.1'])
    assert.equal(build({}, INTERNAL, version), undefined, version);
  assert.equal(build({}, OPEN), undefined);
});

test('resolv.conf: a file that the task mounts wins', () => {
  assert.equal(build({ mounts: [{ type: 'bind', source: '/srv/resolv', target: '/etc/resolv.conf' }] }), undefined);
  assert.equal(build({ configs: [{ config_id: 'c', file: { name: 'etc/resolv.conf' } }] }), undefined);
});
