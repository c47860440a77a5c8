import assert from 'node:assert/strict';
import test from 'node:test';
import { createCopyMasker } from './password-copies.js';

test('copies of passwords: what a plan masks is found by its value, in any text', () => {
  const mask = createCopyMasker([
    ['env.DATABASE_URL', 'postgres://postgres:p@ss-word1@db'],
    ['env.CACHE_URL', 'redis://:abc@cache'],
    ['env.API_TOKEN', 'tok"en-12345'],
    ['env.PASSWORD', 'xy1'],
    ['command', 'app --password first-one --token second-one --port 80'],
  ]);
  const lines = {
    'connecting to postgres://postgres:p@ss-word1@db': 'connecting to postgres://postgres:(hidden)@db',
    'wrong: p%40ss-word1': 'wrong: (hidden)',
    'redis://:abc@cache has no abc': 'redis://:(hidden)@cache has no abc',
    '{"t":"tok\\"en-12345"}': '{"t":"(hidden)"}',
    'PASSWORD=xy1': 'PASSWORD=(hidden)',
    'second-one, first-one, 80': '(hidden), (hidden), 80',
  };
  assert.deepEqual(Object.keys(lines).map(mask), Object.values(lines));
});

test('copies of passwords: other settings, and what only looks like a password, stay', () => {
  const mask = createCopyMasker([
    ['env.DB_PASSWORD', '${stored:DB_PASSWORD}'],
    ['env.AUTH_ENABLED', 'always'],
    ['env.DATABASE_URL', 'postgres://postgres:hunter22@database'],
  ]);
  const line = 'postgres at database: duplicate key: always, token: expired, ${stored:DB_PASSWORD}';
  assert.equal(mask(line), line);
});
