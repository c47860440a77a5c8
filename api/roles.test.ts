import assert from 'node:assert/strict';
import test from 'node:test';
import { resolveAuthor } from '../proto/rpc/author.js';
import { sanitizeExecBody } from './routing/confine.js';

const holder = { id: 'g1', name: 'ci', role: 'deploy', stacks: ['shop'], shared: [] } as const;

test('role deploy: the engine gets no privileged command, in any spelling', () => {
  const confined = (body: string): string => sanitizeExecBody(holder, Buffer.from(body)).toString();
  assert.throws(() => confined('{"Cmd":["sh"],"Privileged":true}'), { code: 'ACCESS_REFUSED' });
  assert.equal(confined('{"Cmd":["sh"],"privileged":true,"Privileged":false}'), '{"Cmd":["sh"]}');
  assert.throws(() => confined('null'), { code: 'BODY_UNREADABLE' });
});

test('holders: no claim replaces the verified name', () => {
  const caller = { kind: 'user', holder } as const;
  assert.equal(resolveAuthor(caller, 'ana'), 'ci (ana)');
  assert.match(resolveAuthor(caller, 'a'.repeat(1_000)), /^ci \(a/);
  assert.equal(resolveAuthor({ kind: 'local' }, 'ana'), 'ana');
});
