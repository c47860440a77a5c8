import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { fromApiJson } from './api-json-read.js';
import { toApiJson } from './api-json.js';
import { getCodec } from './messages.js';
import { anyMessage } from './testing/arbitrary.js';

const SEED = 20;

for (const message of ['ServiceSpec', 'NodeSpec', 'SecretSpec', 'ConfigSpec', 'NetworkSpec']) {
  test(`api json: a ${message} is read back as it was written`, async () => {
    const messages = getCodec<object, object>(message);
    const check = (input: object): void => {
      const before = messages.canonical(input);
      const sent = JSON.parse(JSON.stringify(toApiJson(before))) as unknown;
      assert.deepEqual(messages.canonical(fromApiJson(message, sent)), before);
    };
    await fc.assert(fc.property(anyMessage(message), check), { seed: SEED, numRuns: 100 });
  });
}

test('api json: data may contain line breaks, as the program base64 writes them', () => {
  const read = (Data: string) => fromApiJson<{ data: Buffer }>('SecretSpec', { Data }).data.toString();
  assert.equal(read('c2Vj\ncmV0\r\n'), 'secret');
  assert.throws(() => read('c2Vj cmV0'), {
    code: 'BASE64_UNFIT',
    message: /^illegal base64 data at input byte 4: Data /,
  });
});

test('api json: letter case does not matter in enumeration values, as in the engine', () => {
  assert.deepEqual(fromApiJson('NodeSpec', { Role: 'Manager', Availability: 'ACTIVE' }), {
    role: 'manager',
    availability: 'active',
  });
  assert.throws(() => fromApiJson('NodeSpec', { Role: 'boss' }), { code: 'REQUEST_UNFIT' });
});

test('api json: a number that its field cannot hold is refused, not cut', () => {
  const read = (TargetPort: number) => fromApiJson('PortConfig', { TargetPort });
  assert.deepEqual(read(2 ** 32 - 1), { target_port: 2 ** 32 - 1 });
  for (const port of [2 ** 32 + 80, -1, 80.5]) assert.throws(() => read(port), { code: 'REQUEST_UNFIT' });
});

test('api json: a number beyond 64 bits is refused, since it would be stored as another one', () => {
  const read = (text: string) => fromApiJson('Ulimit', JSON.parse(`{"Hard":${text}}`));
  assert.deepEqual(read('4611686018427387904'), { hard: 2 ** 62 });
  for (const text of ['9223372036854775807', '1e300', '-1e19'])
    assert.throws(() => read(text), { code: 'REQUEST_UNFIT', message: /fits into 64 bits$/ });
  assert.throws(() => fromApiJson('UpdateConfig', { MaxFailureRatio: Infinity }), { code: 'REQUEST_UNFIT' });
});

test('api json: has_driver of a volume has the name Shared, which scripts read', () => {
  const volume = getCodec<object, object>('Volume').canonical({ has_driver: true });
  assert.match(JSON.stringify(toApiJson(volume)), /"Shared":true/);
});
