import assert from 'node:assert/strict';
import test from 'node:test';
import { HolderClient, type LinkToHolder } from './link.js';

test("a holder's answer is read only up to a limit", async () => {
  const fetchBody = (bytes: number): Promise<Buffer> => {
    const link: LinkToHolder = (_grant, stream) =>
      void stream.once('data', () => {
        stream.write(`HTTP/1.1 200 OK\r\nContent-Length: ${bytes}\r\n\r\n`);
        stream.write(Buffer.alloc(bytes));
      });
    return new HolderClient(link, { id: 'g', holderName: 'h2' }, new AbortController().signal).send('GET', '/keys/');
  };
  assert.equal((await fetchBody(2 ** 20)).length, 2 ** 20);
  await assert.rejects(fetchBody(2 ** 24), { code: 'HOLDER_AWAY', message: /too long/ });
});
