import assert from 'node:assert/strict';
import test from 'node:test';
import { makeTask } from '../../proto/objects.js';
import { isStorePath } from './stores.js';

const isStore = (image: string, target: string, env: string[] = []) =>
  isStorePath(makeTask({ spec: { container_spec: { image, env } } }).spec.container_spec, target);

test('stores: a path like /data is one, whatever the image', () => {
  for (const target of ['/data', '/data/', '/rails/storage', '/var/lib/grafana', '/bitnami/postgresql'])
    assert.equal(isStore('app', target), true, target);
});

test('stores: code, uploads, logs, caches and sessions are none', () => {
  for (const target of ['/var/www/html', '/app/uploads', '/tmp', '/var/log/app', '/var/lib/php/sessions', '/tmp/data'])
    assert.equal(isStore('app', target), false, target);
});

test("stores: a known program's data is one at any path", () => {
  assert.equal(isStore('postgres:17', '/tmp', ['PGDATA=/tmp/pg']), true);
  assert.equal(isStore('postgres:17', '/tmp'), false);
});
