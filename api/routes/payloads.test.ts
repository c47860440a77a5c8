import assert from 'node:assert/strict';
import test from 'node:test';
import { swarmError } from '../../lib/errors.js';
import { ask, stage } from '../testing/api.js';

test('create a secret or config: clients get the error text of Docker, without the data', async (t) => {
  const taken = (kind: string) => () => Promise.reject(swarmError('NAME_CONFLICT', { kind, name: 'key' }));
  const { socket } = await stage(t, { cluster: { createSecret: taken('secret'), createConfig: taken('config') } });
  for (const kind of ['secret', 'config']) {
    const create = async (Data: string): Promise<unknown> => {
      const { status, text } = await ask(socket, `POST /${kind}s/create`, {
        body: JSON.stringify({ Name: 'key', Data }),
      });
      return [status, (JSON.parse(text) as { message: string }).message];
    };
    assert.deepEqual(await create('aGk='), [409, `rpc error: code = AlreadyExists desc = ${kind} key already exists`]);
    assert.deepEqual(await create("I'm not"), [
      400,
      'illegal base64 data at input byte 1: Data in the request must be base64',
    ]);
  }
});
