import assert from 'node:assert/strict';
import test from 'node:test';
import { compareTagVersions } from './tag-version.js';

test('tag versions: are compared number by number', () => {
  for (const [lower, higher] of [
    ['app:1', 'app:2'],
    ['gitea/gitea:1.9.6', 'docker.io/gitea/gitea:1.25.4@sha256:a'],
    ['registry.test:5000/app:v2.1-alpine', 'registry.test:5000/app:3'],
    ['app:2026.12.1', 'app:2027.1'],
  ] as const)
    assert.deepEqual([compareTagVersions(lower, higher) < 0, compareTagVersions(higher, lower) > 0], [true, true]);
});

test('tag versions: other repositories, names, hashes and prefixes have no order', () => {
  for (const [a, b] of [
    ['mysql:8', 'mariadb:11'],
    ['app:1', 'app:latest'],
    ['app:1234567', 'app:7654321'],
    ['app:1a2b3c4', 'app:2'],
    ['app:1.25', 'app:1.25.4'],
    ['registry.test:5000/app', 'registry.test:6000/app'],
  ] as const)
    assert.equal(compareTagVersions(a, b), 0, `${a} and ${b}`);
});
