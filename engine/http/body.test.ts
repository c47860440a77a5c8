import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, IncomingMessage, request } from 'node:http';
import { Socket, type AddressInfo } from 'node:net';
import test, { type TestContext } from 'node:test';
import { limits } from '../../lib/limits.js';
import { readRequestBody } from './body.js';

/** Starts a server that answers with the length of the body, or why it could not read it. */
async function reader(t: TestContext) {
  const outcomes: Promise<string>[] = [];
  const server = createServer((asked, response) => {
    const read = readRequestBody(asked).then(
      (bytes) => String(bytes.length),
      (error: unknown) => (error as NodeJS.ErrnoException).code ?? '',
    );
    outcomes.push(read);
    void read.then((text) => response.end(text));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  return { outcomes, post: (headers = {}) => request({ port, method: 'POST', headers }) };
}

test('body: one that is too large is refused with an answer that the client can read', async (t) => {
  const { post } = await reader(t);
  const answers: string[] = [];
  for (const bytes of [0, limits.message_bytes_max, limits.message_bytes_max + 1]) {
    const call = post();
    call.end(Buffer.alloc(bytes));
    const [answer] = (await once(call, 'response')) as [IncomingMessage];
    answers.push((await answer.toArray()).join(''));
  }
  assert.deepEqual(answers, ['0', String(limits.message_bytes_max), 'BODY_TOO_LARGE']);
});

test('body: nothing waits for the rest of a body whose client has disconnected, before or during the call', async (t) => {
  const { outcomes, post } = await reader(t);
  const call = post({ 'Content-Length': 100 });
  call.on('error', () => undefined);
  call.write('half');
  while (outcomes.length === 0) await new Promise((resolve) => setImmediate(resolve));
  call.destroy();
  assert.equal(await outcomes[0], 'CANCELLED');

  const late = new IncomingMessage(new Socket());
  late.destroy();
  await assert.rejects(readRequestBody(late), { code: 'CANCELLED' });
});
