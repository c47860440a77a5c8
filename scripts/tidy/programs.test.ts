import assert from 'node:assert/strict';
import test from 'node:test';
import { checkPrograms } from './programs.js';

const isRefused = (text: string, path = 'model/a.ts'): boolean => checkPrograms([{ path, text }]).length > 0;

test('programs: a rule may not know one by its name, image, executable, variable or file', () => {
  for (const code of [
    "kind.name === 'SQL Server'",
    String.raw`/\b(memcached|nats)$/.test(image)`,
    "words.includes('mongod')",
    "env['PGDATA']",
    String.raw`/^dump\.rdb$/`,
    "image === 'postgres'",
  ])
    assert.deepEqual([isRefused(code), isRefused(code, 'lib/programs.ts')], [true, false], code);
});

test('programs: a driver may name only its own, and a sentence any', () => {
  const driver = 'agent/backups/redis-save.ts';
  assert.deepEqual([isRefused("'valkey-server'", driver), isRefused("'mysqld'", driver)], [false, true]);
  for (const code of ["'such as postgres:16'", "policy.method === 'postgres'", "'redistribute' // Redis"])
    assert.ok(!isRefused(code), code);
});
