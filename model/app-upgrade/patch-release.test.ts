import assert from 'node:assert/strict';
import test from 'node:test';
import { makeServiceSpec } from '../../proto/objects.js';
import { CONVERTS_DATA_LABEL } from '../labels.js';
import { isPatchRelease } from './patch-release.js';

const isPatch = (former: string, image: string, labels = {}): boolean =>
  isPatchRelease(makeServiceSpec({ labels, task_template: { container_spec: { image } } }), former);

test('patch release: a known database stays within its series', () => {
  for (const [former, next] of [
    ['postgres:16.3', 'postgres:16.4'],
    ['postgres:16-alpine', 'postgres:16.4-alpine'],
    ['postgres:9.6.1', 'postgres:9.6.24'],
    ['mariadb:11.4.2', 'mariadb:11.4.3'],
    ['mysql:8.4@sha256:a', 'mysql:8.4@sha256:b'],
  ] as const)
    assert.ok(isPatch(former, next), next);
});

test('patch release: another series, variant or program is none, and neither is a tag without a version', () => {
  for (const [former, next] of [
    ['postgres:16.4', 'postgres:17.0'],
    ['postgres:9.5', 'postgres:9.6'],
    ['postgres:16.3', 'postgres:16.4-alpine'],
    ['postgres:latest@sha256:a', 'postgres:latest@sha256:b'],
    ['mariadb:11.4.2', 'mariadb:11.8.1'],
    ['mysql:8.0.1', 'percona:8.0.2'],
    ['gitea/gitea:1.25.1', 'gitea/gitea:1.25.2'],
  ] as const)
    assert.ok(!isPatch(former, next), next);
  assert.ok(!isPatch('postgres:16.3', 'postgres:16.4', { [CONVERTS_DATA_LABEL]: 'true' }));
});
